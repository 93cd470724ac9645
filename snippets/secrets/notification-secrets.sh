# ---------------------------------------------------------------------------
# The secrets that Proxmox VE has for notification targets (SmtpPrivateConfig and WebhookPrivateConfig in
# proxmox-notify). Their values never leave this reader.
# CHAPTER notification-secrets {{ digest }}

# list_notification_secrets OBJECT: prints "password" if the target has one, and "secret=NAME" for each named secret.
list_notification_secrets() {
    read_sections /etc/pve/priv/notifications.cfg | awk -v object="$1" '
        "notifications.cfg/" $1 != object { next }
        $3 == "password" { print $3 }
        $3 == "secret" && match("," $4, /,name=[^,]+/) { print "secret=" substr($4, RSTART + 5, RLENGTH - 6) }'
}

# lacks_notification_secret OPTION OBJECT WORD...: returns whether a target with these words would fail to send for lack
# of this secret. Proxmox VE requires any other kind of secret when it creates the object.
lacks_notification_secret() {
    case $1 in password | secret=*) ;; *) return 1 ;; esac
    for target_word in "$@"; do
        if [ "$target_word" = disable=1 ]; then return 1; fi
    done
    ! list_notification_secrets "$2" | grep -q -x -F -e "$1"
}
