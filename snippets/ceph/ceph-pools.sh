# ---------------------------------------------------------------------------
# Ceph pools with described settings. Settings that are not described are left unchanged.
# All functions work on $ceph_pool. $old_ values are its present ones, $new_ values the described ones or empty, and
# $final_ values those after the change. Its CRUSH rule has $rule_name, $rule_kind (standard, erasure or custom) and
# $rule_class ("-" for any). The commands are collected in $pool_commands, which change_ceph_pool runs.
# CHAPTER ceph-pools {{ digest }}
{!# To "handle" a change is to make it in apply, and to report it otherwise. $maker is the node in charge of the pools.
    A failed capacity test leaves its advice in $pool_obstacle. #!}

# want_ceph_pool_settings NAME rbd|cephfs|mgr KEY=VALUE...: ensures that the pool has these settings. The keys are
# those of [[ceph.pool]]. A missing rbd pool is created; want_cephfs and Ceph create the others.
want_ceph_pool_settings() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_pool=$1 pool_application=$2 thing={{ m("ceph.pool", pool=v("$1")) }}
    shift 2
    read_described_pool "$@"
    if ! in_its_cluster "$thing"; then
        conditionally plan_unknown_pool "$@"
        return 0
    fi
    can_use_ceph || return 0
    if [ "$pool_application" = mgr ]; then wait_for_manager_pool; fi
    if ! has_ceph_pool; then
        conditionally plan_unknown_pool "$@"
        want_new_pool "$@" || return 0
    fi
    if [ "$(get_pool_setting "$ceph_pool" type)" = replicated ]; then
        expect_stated_pool_sizes "$@"
        want_existing_pool
    else
        report_manual_task {{ fault("ceph.erasure", pool=v("$ceph_pool")) }} {{ m("ceph.erasure_do") }}
    fi
}

# wait_for_manager_pool: waits for the pool .mgr if this run may have added what it needs. A manager creates it within
# seconds once there are three OSDs (open_db and have_enough_osds in Ceph's mgr_module.py).
wait_for_manager_pool() {
    if [ "$call" != apply ] || [ "$changes" = 0 ] || ! read_usable_osds; then return 0; fi
    if [ "$(printf '%s\n' "$usable_osds" | wc -l)" -lt 3 ]; then return 0; fi
    wait_for "$thing" "$limit_unit" has_pool_appeared
}

# has_pool_appeared: returns whether Ceph now lists $ceph_pool.
has_pool_appeared() {
    read_osd_map && has_ceph_pool
}

# read_described_pool KEY=VALUE...: sets $new_size, $new_min_size, $new_autoscale and $new_class; empty if not described.
# $new_tuning gets the settings of the autoscaler under Ceph's names, and $first_pg_num the number for a new pool.
read_described_pool() {
    new_size='' new_min_size='' new_autoscale='' new_class='' new_tuning='' first_pg_num=''
    for pool_word in "$@"; do
        case $pool_word in
            size=*) new_size=${pool_word#*=} ;;
            min_size=*) new_min_size=${pool_word#*=} ;;
            pg_autoscale_mode=*) new_autoscale=${pool_word#*=} ;;
            device_class=*) new_class=${pool_word#*=} ;;
            pg_num=*) first_pg_num=${pool_word#*=} ;;
            target_size=*) new_tuning="$new_tuning target_size_bytes=${pool_word#*=}" ;;
            *) new_tuning="$new_tuning $pool_word" ;;
        esac
    done
    # Otherwise the autoscaler may own pg_num.
    case $new_autoscale in off | warn) new_tuning="$new_tuning${first_pg_num:+ pg_num=$first_pg_num}" ;; esac
    for pool_word in $new_tuning; do
        if [ "${pool_word%=*}" = pg_num_min ] && [ "${pool_word#*=}" -gt "${first_pg_num:-32}" ]; then first_pg_num=${pool_word#*=}; fi
    done
}

# plan_unknown_pool KEY=VALUE...: plans the described values for a pool that another node or change has yet to create.
plan_unknown_pool() {
    pool_commands='' has_unknown_values=yes
    differs "$thing" {{ m("ceph.pool_later") }} "$(printf '+%s\n' "application=$pool_application" "$@")" change_ceph_pool
}

# list_possible_pool_commands: prints each command that a pool with unknown values may need to get the described ones.
list_possible_pool_commands() {
    read_crush_rules
    if [ -n "$new_class" ] && [ -z "$(find_class_rule)" ]; then print_rule_command; fi
    if [ "$pool_application" = rbd ] && [ -z "${is_erasure_coded:-}" ]; then printf '%s\n' "pveceph pool create $ceph_pool"; fi
    printf 'ceph -c /etc/pve/ceph.conf osd pool %s\n' "application enable $ceph_pool $pool_application"
    # A new size is followed by a min_size, which may be the old one.
    set -- ${new_min_size:+"min_size $new_min_size"}
    if [ -n "$new_size" ]; then set -- "size $new_size" 'min_size <NUMBER>'; fi
    for pool_setting in "$@" ${new_class:+'crush_rule <RULE>'} ${new_autoscale:+"pg_autoscale_mode $new_autoscale"}; do
        printf 'ceph -c /etc/pve/ceph.conf osd pool %s\n' "set $ceph_pool $pool_setting"
    done
    for pool_setting in $new_tuning; do
        printf 'ceph -c /etc/pve/ceph.conf osd pool %s\n' "set $ceph_pool ${pool_setting%=*} ${pool_setting#*=}"
    done
}

# want_new_pool KEY=VALUE...: handles a missing pool, and succeeds only if it has created it.
want_new_pool() {
    if [ "$pool_application" = cephfs ]; then
        # Otherwise want_cephfs has reported that the file system is missing.
        if is_word "${ceph_pool%_*}" "${existing_file_systems:-}"; then
            report_manual_task {{ fault("ceph.other_pools", pool=v("$ceph_pool")) }} {{ m("ceph.other_pools_do") }}
        fi
        return 1
    elif [ "$pool_application" = mgr ]; then
        report_waiting {{ fault("ceph.pool_missing", pool=v("$ceph_pool")) }} {{ m("ceph.manager_pool_do", maker=v("$maker")) }}
        return 1
    fi
    pool_commands='' pool_rule='' first_size=${new_size:-${ceph_size:-}} first_min_size=${new_min_size:-${ceph_min_size:-}}
    if [ -n "$new_class" ]; then
        # Ceph refuses a rule for a class without OSDs. With too few of them the pool would be inactive, which is
        # acceptable only while the cluster is being built.
        pool_hosts=1
        if have_all_nodes_joined; then pool_hosts=${first_size:-3}; fi
        if ! has_enough_hosts "$new_class" "$pool_hosts"; then
            report_waiting {{ fault("ceph.pool_waits", pool=v("$ceph_pool")) }} "$pool_obstacle"
            return 1
        fi
        choose_class_rule || return 1
    fi
    pool_options="${first_size:+ --size $first_size}${first_min_size:+ --min_size $first_min_size}${pool_rule:+ --crush_rule $pool_rule}"
    if ! package_older pve-manager 6.2-13; then pool_options="$pool_options --pg_autoscale_mode ${new_autoscale:-on}"; fi
    # For the number of placement groups, see want_ceph_pool.
    add_pool_command "pveceph pool create $ceph_pool$pool_options --pg_num ${first_pg_num:-32}"
    is_made_here || return 1
    differs {{ fault("ceph.pool_missing", pool=v("$ceph_pool")) }} "$thing" {{ m("ceph.pool_create") }} \
        "$(printf '+%s\n' application=rbd "$@")" change_ceph_pool
    [ "$call" = apply ] || return 1
    # pveceph reports no failure of its worker.
    report_outcome has_ceph_pool
    has_ceph_pool
}

# want_existing_pool: changes the settings that differ, if Ceph is ready for that.
want_existing_pool() {
    if ! read_pool_rule "$ceph_pool"; then
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
    elif [ "$rule_kind" = custom ] && is_class_changing; then
        report_manual_task {{ fault("ceph.custom_rule", pool=v("$ceph_pool"), rule=v("$rule_name"), class=v("$new_class")) }} \
            {{ m("ceph.custom_rule_do", pool=v("$ceph_pool")) }}
    elif is_pool_as_described; then
        same "$thing"
    elif ! is_pool_unused && is_only_completing; then
        # Without $makes, the change is left to the node that is in charge of the pools.
        makes=''
        want_pool_values
        makes=yes
    else
        want_pool_values
    fi
}

# want_pool_values: handles the differing settings of a pool that may be changed.
want_pool_values() {
    # Ceph blocks data that has fewer than min_size copies, so the new copies must exist before min_size rises.
    later_min_size=''
    if [ -z "$pool_is_unused" ] && [ "$final_min_size" -gt "$old_size" ] && [ "$final_size" -gt "$old_size" ]; then
        later_min_size=$new_min_size new_min_size=''
        compare_pool
    fi

    if is_class_changing; then choose_class_rule || return 0; fi
    add_setting_commands
    if ! can_change_pool "$old_size" "$old_min_size" "$final_size" "$final_min_size" "${new_class:-$rule_class}"; then
        conditionally report_pool_difference
        report_waiting {{ fault("ceph.pool_kept", pool=v("$ceph_pool")) }} "$pool_obstacle"
    elif is_made_here; then
        report_pool_difference
        if [ "$call" = apply ]; then
            read_pool_rule "$ceph_pool"
            report_outcome is_pool_as_described
        fi
        if [ -n "$later_min_size" ]; then
            report_manual_task {{ fault("ceph.min_size_later", pool=v("$ceph_pool"), min_size=v("$later_min_size")) }} \
                {{ m("ceph.copies_must_exist", maker=v("$maker")) }}
        fi
    fi
}

# report_pool_difference: handles $pool_difference, and names its risks.
report_pool_difference() {
    differs {{ fault("ceph.pool_differs", pool=v("$ceph_pool")) }} "$thing" {{ m("ceph.pool_change") }}"$pool_risks" \
        "$pool_difference" change_ceph_pool
}

# is_class_changing: returns whether the pool has another device class than described.
is_class_changing() {
    [ -n "$new_class" ] && [ "$new_class" != "$rule_class" ]
}

# is_pool_as_described: compares the pool, and returns whether no setting differs.
is_pool_as_described() {
    compare_pool
    [ -z "$pool_difference" ]
}

# compare_pool: sets $pool_difference, $pool_risks, and the $old_ and $final_ values.
compare_pool() {
    old_size=$(get_pool_setting "$ceph_pool" size) old_min_size=$(get_pool_setting "$ceph_pool" min_size)
    old_autoscale=$(get_pool_setting "$ceph_pool" autoscale)
    pool_difference='' pool_risks='' pool_commands=''
    # A pool without an application is left by an interrupted "pveceph pool create".
    old_application=$(get_pool_setting "$ceph_pool" application)
    if [ -z "$old_application" ]; then compare_pool_setting application '' "$pool_application" ''; fi
    if [ "${new_size:-$old_size}" -lt "$old_size" ]; then
        compare_pool_setting size "$old_size" "$new_size" {{ m("ceph.risk_fewer_copies", old=v("$old_size"), new=v("$new_size")) }}
    else
        compare_pool_setting size "$old_size" "$new_size" {{ m("ceph.risk_more_copies") }}
    fi
    # Ceph resets min_size with each new size (OSDMonitor::prepare_command_pool_set), so the old value is set again.
    final_size=${new_size:-$old_size} final_min_size=${new_min_size:-$old_min_size}
    if [ -z "$new_min_size" ] && [ "$final_min_size" -gt "$final_size" ]; then final_min_size=$final_size; fi
    if [ "$final_min_size" -lt "$old_min_size" ]; then
        compare_pool_setting min_size "$old_min_size" "$final_min_size" {{ m("ceph.risk_lower_minimum") }}
    else
        compare_pool_setting min_size "$old_min_size" "$final_min_size" {{ m("ceph.risk_higher_minimum") }}
    fi
    pool_risk=''
    if [ "$new_autoscale" = on ]; then pool_risk={{ m("ceph.risk_autoscale") }}; fi
    compare_pool_setting pg_autoscale_mode "$old_autoscale" "$new_autoscale" "$pool_risk"
    compare_pool_setting device_class "${rule_class#-}" "$new_class" {{ m("ceph.risk_class", class=v("$new_class")) }}
    compare_pool_tuning
    thing_lacks=$pool_difference
}

# compare_pool_tuning: records the differences of $new_tuning, and sets $changed_tuning to the settings that differ.
compare_pool_tuning() {
    changed_tuning=''
    if [ -z "$new_tuning" ]; then return 0; fi
    # These are four words KEY=VALUE, of which pg_num is the first.
    old_tuning=$(list_pool_tuning | pool=$ceph_pool awk 'NF == 5 && $5 "" == ENVIRON["pool"] { print $1, $2, $3, $4 }')
    for tuning_word in $new_tuning; do
        if is_word "$tuning_word" "$old_tuning"; then continue; fi
        tuning_risk={{ m("ceph.risk_autoscale") }} tuning_key=${tuning_word%=*}
        if [ "$tuning_key" = pg_num ]; then tuning_risk={{ m("ceph.risk_pg_num") }}; fi
        case $pool_risks in *"$tuning_risk"*) tuning_risk='' ;; esac
        compare_pool_setting "$tuning_key" "$(printf '%s\n' "$old_tuning" | tr ' ' '\n' | sed -n "s/^$tuning_key=//p")" \
            "${tuning_word#*=}" "$tuning_risk"
        # Ceph keeps pg_num_min <= pg_num, so a higher pg_num comes first, and a lower one last.
        old_pg_num=${old_tuning%% *}
        if [ "$tuning_key" = pg_num ] && [ -n "$old_pg_num" ] && [ "${tuning_word#*=}" -gt "${old_pg_num#*=}" ]; then
            changed_tuning="$tuning_word $changed_tuning"
        else
            changed_tuning="$changed_tuning $tuning_word"
        fi
    done
}

# compare_pool_setting KEY OLD NEW RISK: records the difference and its risk, unless NEW is empty or equal to OLD.
compare_pool_setting() {
    if [ "${3:-$2}" = "$2" ]; then return 0; fi
    pool_difference="${pool_difference:+$pool_difference$line_break}-$1=$2$line_break+$1=$3"
    pool_risks=$pool_risks${4:+; $4}
}

# add_setting_commands: adds the commands for $pool_difference to $pool_commands. "pveceph pool set" is not used: after
# a new size it skips a min_size that it takes for unchanged (PVE::Ceph::Tools, set_pool).
add_setting_commands() {
    if [ -z "$old_application" ]; then
        add_pool_command "ceph -c /etc/pve/ceph.conf osd pool application enable $ceph_pool $pool_application"
    fi
    set_in_pool="ceph -c /etc/pve/ceph.conf osd pool set $ceph_pool"
    if [ "$final_size" != "$old_size" ]; then add_pool_command "$set_in_pool size $final_size"; fi
    if [ "$final_size" != "$old_size" ] || [ "$final_min_size" != "$old_min_size" ]; then
        add_pool_command "$set_in_pool min_size $final_min_size"
    fi
    if is_class_changing; then add_pool_command "$set_in_pool crush_rule $pool_rule"; fi
    if [ "${new_autoscale:-$old_autoscale}" != "$old_autoscale" ]; then
        add_pool_command "$set_in_pool pg_autoscale_mode $new_autoscale"
    fi
    for tuning_word in $changed_tuning; do add_pool_command "$set_in_pool ${tuning_word%=*} ${tuning_word#*=}"; done
}

# add_pool_command COMMAND: appends a line to $pool_commands. No word in it has a blank or a pattern character.
add_pool_command() {
    pool_commands=${pool_commands:+$pool_commands$line_break}$1
}

# choose_class_rule: sets $pool_rule to a standard rule for $new_class, and adds the command that creates it if there is
# none. Fails if another rule has its name, because Ceph would report success and keep that rule.
choose_class_rule() {
    if ! read_crush_rules; then
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
        return 1
    fi
    pool_rule=$(find_class_rule)
    if [ -n "$pool_rule" ]; then return 0; fi
    pool_rule=replicated_$new_class
    if is_word "$pool_rule" "$(printf '%s\n' "$crush_rules" | awk '{ printf "%s ", $2 }')"; then
        report_manual_task {{ fault("ceph.rule_taken", rule=v("$pool_rule"), class=v("$new_class")) }} \
            {{ m("ceph.rule_taken_do", class=v("$new_class")) }}
        return 1
    fi
    add_pool_command "$(print_rule_command)"
}

# find_class_rule: prints the name of the first standard rule for $new_class in $crush_rules, if there is one.
find_class_rule() {
    printf '%s\n' "$crush_rules" | awk -v class="$new_class" '$3 == "standard" && $4 == class { print $2; exit }'
}

# print_rule_command: prints the command that creates a standard rule for $new_class.
print_rule_command() {
    printf '%s\n' "ceph -c /etc/pve/ceph.conf osd crush rule create-replicated replicated_$new_class default host $new_class"
}

# describe_change_ceph_pool: describes the change of a pool by its values and commands, for a plan.
describe_change_ceph_pool() {
    printf 'object ceph-pool/%s\n' "$ceph_pool"
    if [ -n "${has_unknown_values:-}" ]; then
        printf 'mark unknown\n'
        list_possible_pool_commands | sed 's/^/may-run /'
    fi
    printf '%s\n' "$pool_commands" | sed -n 's/^./run &/p'
    print_change_difference
}
