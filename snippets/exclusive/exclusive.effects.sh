# --- The effect of a removal in words. objects/removal_summary.awk explains the ranks

# print_removal_effect: prints the detail "effect RANK TEXT" of the current object, for a plan.
print_removal_effect() {
    case $removal_name in
        job/*) with_words "$removal_guest_counts" print_backup_effect ;;
        replication.cfg/*) print_effect 1 {{ m("effect.replication") }} ;;
        user/*) print_effect 3 {{ m("effect.user") }} ;;
        token/*) print_effect 3 {{ m("effect.token") }} ;;
        realm/*) print_effect 3 {{ m("effect.realm") }} ;;
        storage/*) print_effect 3 {{ m("effect.storage") }} ;;
        ha/resources.cfg/*) print_effect 3 {{ m("effect.ha_resource") }} ;;
        notifications.cfg/*) print_effect 3 {{ m("effect.notifications") }} ;;
        status.cfg/*) print_effect 3 {{ m("effect.metrics") }} ;;
        sync/*) print_effect 3 {{ m("effect.sync") }} ;;
        group/*) print_effect 4 {{ m("effect.group") }} ;;
        member/*) print_effect 4 {{ m("effect.member") }} ;;
        acl/*) print_effect 4 {{ m("effect.acl") }} ;;
        ha/*) print_effect 4 {{ m("effect.ha_rule") }} ;;
        sdn/*) print_effect 4 {{ m("effect.sdn") }} ;;
        *) print_effect 5 {{ m("effect.unused") }} ;;
    esac
}

# print_backup_effect COUNT ONLY: does that for a backup job with COUNT guests, of which ONLY have no other job.
print_backup_effect() {
    case $1:$2 in
        0:0) print_effect 5 {{ m("effect.idle_job") }} ;;
        1:0) print_effect 3 {{ m("effect.job_one") }} ;;
        *:0) print_effect 3 {{ m("effect.job", count=v("$1")) }} ;;
        *:1) print_effect 1 {{ m("effect.only_job_one") }} ;;
        *) print_effect 1 {{ m("effect.only_job", count=v("$2")) }} ;;
    esac
}

# warn_of_lost_recipient: warns of each notification target that has no recipient without the current user.
warn_of_lost_recipient() {
    for abandoned_target in $removal_targets; do
        note_warning {{ m("effect.recipient", user=v("$removal_name"), target=v("${abandoned_target#*/}")) }}
    done
}
