# --- The effect of a removal in words. A plan sorts its removals by a rank, from 1 (most harmful) to 5 (harmless)

# print_removal_effect OBJECT 'COUNT ONLY': prints its detail "effect RANK TEXT". Only a backup job has the numbers.
print_removal_effect() {
    case $1 in
        job/*) with_words "$2" print_backup_effect ;;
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

# warn_of_lost_recipient USER TARGETS: warns that these notification targets have no recipient without the user.
warn_of_lost_recipient() {
    for abandoned_target in $2; do
        note_warning {{ m("effect.recipient", user=v("$1"), target=v("${abandoned_target#*/}")) }}
    done
}
