# --- Setting the subscription key

subscription_files='etc/subscription etc/apt/auth.conf.d/pve.conf etc/apt/auth.conf.d/ceph.conf'

# set_subscription_key: sets the key in $password. Unless it becomes active, the run stops and restores the previous
# files. Those are kept only in memory, because no backup may contain a key. pvesh succeeds for a rejected key too.
set_subscription_key() {
    # shellcheck disable=SC2086 # split into words
    previous_subscription=$(tar -c -f - -C / --ignore-failed-read $subscription_files 2>/dev/null | base64)
    if [ -z "$previous_subscription" ]; then return 1; fi
    undo=restore_subscription
    run subscription with_subscription_key pvesh set "/nodes/$node/subscription"
    read_subscription
    if ! is_given_key_active; then
        note 'id: subscription.rejected'
        stop {{ m("subscription.rejected") }} {{ m("subscription.rejected_do") }} "${run_output:-$subscription_fields}"
    fi
    undo=''
}

# with_subscription_key pvesh CALL PATH: runs pvesh through with_option, and filters its output.
with_subscription_key() {
    shift
    with_password with_option key "$@" 2>&1 | hide_subscription_secrets
}

# restore_subscription: returns the files to their state before set_subscription_key.
restore_subscription() {
    undo=''
    for subscription_file in $subscription_files; do rm -f "/$subscription_file"; done
    if printf '%s\n' "$previous_subscription" 2>/dev/null | base64 -d | tar -x -p -f - -C /; then
        remark {{ m("subscription.restored") }}
    fi
}
