# ---------------------------------------------------------------------------
# The firewall of the cluster and its nodes. The described lines are merged into cluster.fw and host.fw, and all files
# are replaced together: Proxmox VE's commands would pass through states that nobody has described.
# merge_firewall computes the new files in memory, and list_firewall_records reads its result. The shared state:
#   $enabled      the present value of the option "enable": 1, 0, or empty if it is unset
#   $new_enable   the value that the merge gives that option; empty if it stays as it is
#   $is_removing  1 if the merge also removes undescribed objects. Only $maker, the first node, does that, by a plan
# CHAPTER firewall {{ digest }}
{!# A "trial" is a change that is reverted unless it is confirmed. The line "@complete" says that a section may
    have only described entries. #!}

# The described lines that want_firewall applies. See firewall/model.awk below.
firewall_lines=''

# want_firewall_lines TEXT...: describes lines of the firewall's files, for the next want_firewall.
want_firewall_lines() {
    firewall_lines=$firewall_lines$(printf '%s\n' '@file cluster' "$@")$line_break
}

# want_let_in NETWORK...: allows these networks to use SSH, the web interface and consoles. Existing entries are kept.
want_let_in() {
    want_firewall_lines '[IPSET management]' "$@"
}

# want_ports RULE...: ensures that the security group "pvegen" has these rules. They are in Proxmox VE's format: "IN
# ACCEPT -source NETWORK -p PROTOCOL -dport PORTS".
want_ports() {
    want_firewall_lines '[group pvegen]' "$@"
}

# want_last_ports RULE...: ensures that the security group "pvegen-allow" has only described rules. It follows the
# cluster's rules.
want_last_ports() {
    want_firewall_lines '[group pvegen-allow]' "$@" @complete
}

# want_only_ports RULE...: ensures that the security group "pvegen" has exactly these rules, and "pvegen-allow" has only
# described ones.
want_only_ports() {
    want_firewall_lines '[group pvegen-allow]' @complete
    if [ "$#" != 0 ] || [ -n "$(print_section firewall/cluster.fw '[group pvegen]')" ]; then
        want_ports "$@" @complete
    fi
}

# want_firewall 0|1 [unless-off]: applies the described lines, and disables or enables the firewall. A change that can
# lock somebody out is reverted unless it is confirmed. With unless-off, a firewall that was disabled manually
# stays disabled.
want_firewall() {
    if [ "$phase" = need ]; then
        need_no_firewall_trial
        if [ "$1" = 1 ]; then need_guests_not_cut_off "${2:-}"; fi
    elif in_its_cluster firewall; then
        reconcile_firewall "$@"
        if [ "$call" = apply ]; then record_firewall_objects; fi
        report_firewall_findings
        if [ "$call" = verify ] && [ "$1" = 1 ]; then verify_firewall_is_effective; fi
        read_firewall_state
        if [ "$enabled" = 1 ] && [ -n "$firewall_lines" ]; then report_enabled_firewall; fi
    else
        plan_own_firewall
    fi
    firewall_lines=''
}

# report_enabled_firewall: reports the state of the firewall that is in effect on this node.
report_enabled_firewall() {
    if [ "$call" != check ] && ! can_leave_test_to_verify; then report_loaded_rules; fi
    if [ "$call" != verify ]; then return 0; fi
    for_each_line note "$(print_management_access present | sed 's/^/also: /')"
    verify_open_traffic
    verify_allowed_ports
    verify_guest_bridges
}

# reconcile_firewall 0|1 [unless-off]: handles the differences of all files as one change.
reconcile_firewall() {
    read_firewall_state
    thing=firewall new_enable=$1 is_removing=''
    if [ "${enabled:-0}" = "$1" ]; then
        new_enable=''
    elif [ "${2:-}" = unless-off ] && [ "$enabled" = 0 ]; then
        new_enable=''
        if [ "$call" != verify ]; then point ok "$thing" {{ m("firewall.left") }}; fi
    fi
    if may_remove_firewall_objects; then is_removing=1; fi
    merge_firewall
    if [ -z "$(list_firewall_records change)" ]; then
        same "$thing"
    elif ! is_firewall_changed_here; then
        is_removing=''
    elif [ "$call" = apply ] && [ -z "$only" ] && needs_firewall_trial && ! can_confirm_firewall; then
        postpone_firewall_trial
    else
        request_firewall_change
    fi
}

# may_remove_firewall_objects: returns whether this run plans or makes the removal of exclusive and deleted objects.
may_remove_firewall_objects() {
    [ "$node" = "$maker" ] && uses_plan && ! is_step_deferred
}

# is_firewall_changed_here: returns whether this run handles the differences. Any node may change its own host.fw, but
# only if cluster.fw is as described, because its rules refer to that.
is_firewall_changed_here() {
    if [ "$(list_changed_firewall_files)" != "node/$node" ]; then
        is_made_here
    elif defer_for_upgrade "$thing"; then
        return 1
    elif [ "$call" = apply ]; then
        stop_without_quorum
    fi
}

# postpone_firewall_trial: leaves a change that nobody could confirm to the administrator, because the remaining steps
# must not wait. While the firewall is disabled, everything else is safe to write.
postpone_firewall_trial() {
    if [ "$enabled" = 1 ]; then
        is_removing=''
    else
        new_enable=''
        merge_firewall
        if [ -n "$(list_firewall_records change)" ]; then request_firewall_change; fi
    fi
    point 'not ok' "$thing" {{ m("firewall.todo", command=v("sh $again apply --only $step")) }}
}

# request_firewall_change: handles the merged files as a change. A plan names each removal separately.
request_firewall_change() {
    if [ -n "$is_removing" ]; then for_each_line request_firewall_removal "$(list_firewall_records undescribed)"; fi
    warn_of_rule_order
    warn_of_firewall_trial
    firewall_action={{ m("firewall.to_write") }}
    if [ "$new_enable" = 1 ]; then firewall_action={{ m("firewall.to_try") }}; fi
    if [ -z "$new_enable" ] && needs_firewall_trial; then firewall_action={{ m("firewall.to_try_rules") }}; fi
    # "$@" is the failure that verify reports.
    case $new_enable in
        0) set -- {{ fault("firewall.enabled") }} ;;
        1) set -- {{ fault("firewall.disabled") }} ;;
        *) set -- {{ fault("firewall.differs") }} ;;
    esac
    differs "$@" "$thing" "$firewall_action" "$(print_firewall_difference)" change_firewall
}

# print_firewall_difference: prints the changed lines, and their side effects.
print_firewall_difference() {
    list_firewall_records change | cut -d ' ' -f 2-
    list_firewall_records shadowed | while read -r shadowed_rule; do
        printf '%s\n' {{ m("firewall.shadowed", rule=v("$shadowed_rule")) }}
    done
    if [ "$call" = verify ] || ! is_merged_firewall_enabled; then return 0; fi
    print_management_access merged
    if [ "$new_enable" = 1 ]; then print_dormant_guests; fi
}

# request_firewall_removal NAME: handles the removal of an undescribed object as a change. It is not irreversible: the
# object consists only of the lines that the plan shows.
request_firewall_removal() {
    differs "$1" {{ m("exclusive.remove") }} '' log_firewall_removal "$1"
}

{!# The number is the rank of the effect in the plan's heading. #!}
# describe_log_firewall_removal NAME: describes a removal, for a plan.
describe_log_firewall_removal() {
    printf 'removal %s\n' "$1"
    if list_firewall_records grants | grep -q -x -F -e "$1"; then
        printf 'mark grants-access\n'
        print_effect 2 {{ m("effect.firewall_opens") }}
    else
        print_effect 3 {{ m("effect.firewall_closes") }}
    fi
}

# describe_change_firewall: describes the change of the firewall's files, for a plan.
describe_change_firewall() {
    printf '%s\n' 'object firewall'
    if is_cluster_state_unknown; then printf 'mark unknown\n'; fi
    print_change_difference
    if needs_firewall_trial; then printf 'mark on-trial\ninfo %s\n' {{ m("plan.firewall_trial") }}; fi
}

# plan_own_firewall: adds this node's host.fw to the plan of a node that has yet to join.
plan_own_firewall() {
    is_making_plan || return 0
    thing=firewall new_enable='' is_removing=''
    merge_firewall
    firewall_records=$(printf '%s\n' "$firewall_records" | grep -e "^change node/$node " -e '^risky' -e '^text ')
    if [ -n "$(list_firewall_records change)" ]; then conditionally request_firewall_change; fi
}
