# --- The present values of an object, and which of them may be shown

# Each line is "FILE OPTION,OPTION... [FORM]". Any other option, or a value of another form, may hold a credential.
harmless_options={{ harmless_options | lines }}

# The meaning of missing options. Each line is "FILE OPTION VALUE", or "FILE OPTION+ PARTS" for a property string.
option_defaults={{ option_defaults | lines }}

# shellcheck disable=SC2016 # awk text
awk_harmless={{ awk("shared/harmless") }}
# shellcheck disable=SC2016 # awk text
awk_present_values={{ awk("objects/present_values") }}

# list_present_values OBJECT: prints "shown|hidden KEY VALUE" for each option of the object. Only a value that is marked
# as shown may appear in output, a log or a plan.
list_present_values() {
    set_object_file "$1"
    cluster_values "$1" | declared=$harmless_options awk -v File="$object_file" "$awk_harmless$awk_present_values" |
        hide_undescribed_notes "$1"
}

# hide_undescribed_notes OBJECT <VALUES: hides the datacenter's notes, which may contain logins, until we have set them.
hide_undescribed_notes() {
    if [ "$1" = options ] && ! is_key_recorded description; then sed 's/^shown description /hidden description /'; else cat; fi
}

# set_object_file OBJECT: sets $object_file to the file in /etc/pve whose declarations apply to the object.
set_object_file() {
    case $1 in
        storage/*) object_file=storage.cfg ;;
        realm/*) object_file=domains.cfg ;;
        job/* | sync/* | cron/*) object_file=jobs.cfg ;;
        options) object_file=datacenter.cfg ;;
        *.cfg/*) object_file=${1%%.cfg/*}.cfg ;;
        *) object_file=user.cfg ;;
    esac
}

# list_default_values OBJECT: prints "default KEY VALUE" for each option that a built-in object has while it is missing
# from its file. Proxmox VE writes them there with the next change of any object in that file. They follow parse_config
# in PVE::Storage::Plugin and PVE::Auth::Plugin, userconfig_force_defaults, and DEFAULT_CONFIG of proxmox-notify.
list_default_values() {
    case $1 in
        storage/local)
            case ${pve_version:-} in
                4.* | 5.[0-3]*) set -- images,iso,rootdir,vztmpl ;;
                [56].*) set -- images,iso,rootdir,snippets,vztmpl ;;
                *) set -- backup,images,iso,rootdir,snippets,vztmpl ;;
            esac
            set -- "content $1" 'path /var/lib/vz' 'prune-backups keep-all=1' 'maxfiles 0'
            ;;
        user/root@pam) set -- 'enable 1' ;;
        realm/pam) set -- 'comment Linux PAM standard authentication' ;;
        realm/pve) set -- 'comment Proxmox VE authentication server' ;;
        notifications.cfg/mail-to-root) set -- "comment Send mails to root@pam's email address" 'mailto-user root@pam' ;;
        notifications.cfg/default-matcher)
            set -- 'comment Route all notifications to mail-to-root' 'mode all' 'target mail-to-root'
            ;;
        *) return 0 ;;
    esac
    printf 'default %s\n' "$@"
}
