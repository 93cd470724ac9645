# ---------------------------------------------------------------------------
# Undescribed users and groups that a realm creates, by a sync or at a login. While one is missing, Proxmox VE rejects
# its permissions, tokens and members (update_acl in PVE::API2::ACL, update_user in PVE::API2::User).
# CHAPTER realm-subjects {{ digest }}

# await_realm_subject user/NAME|group/NAME [SYNC-COMMAND]: reports a manual task if the user or group is missing. It is
# added to $missing_subjects, so that the rest of the step leaves out whatever needs it.
await_realm_subject() {
    if [ "$phase" = need ]; then return 0; fi
    # The command "secret" also sets the groups of its user, but reports nothing else.
    case ${secret:-}:$1 in user/*:group/*) value_of "$1" type || missing_subjects="${missing_subjects:-} $1" ;; esac
    in_its_cluster "$1" || return 0
    described="$described$1 "
    # A plan must have all changes if the subject may exist by the time of the apply.
    if is_cluster_state_unknown || will_provide site-change || value_of "$1" type; then return 0; fi
    missing_subjects="${missing_subjects:-} $1" thing=$(decode_escapes "$1") actual=''
    is_made_here || return 0
    if [ -n "${2:-}" ]; then
        set -- {{ m("subject.sync_task", command=v("$2")) }} {{ m("subject.sync_do", command=v("$2")) }}
    else
        set -- {{ m("subject.describe_task", table=v("${1%%/*}")) }} {{ m("subject.describe_do", table=v("${1%%/*}")) }}
    fi
    leave_to_people {{ fault("subject.missing", thing=v("$thing")) }} "$thing" "$1" "$2" false
}
