# ---------------------------------------------------------------------------
# The firewall of the cluster and its nodes. The described lines are merged into cluster.fw and host.fw, and all files
# are replaced together: Proxmox VE's commands would pass through states that nobody has described.
# CHAPTER firewall {{ digest }}

# shellcheck disable=SC2016 # awk text
awk_pve_firewall={{ awk("common/words", "common/addresses", "pve_firewall/model", "pve_firewall/merge", "pve_firewall/effects") }}
# The described lines that want_firewall applies. See awk/pve_firewall/model.awk above.
firewall_lines=''
# This directory exists while a change is on trial. See print_firewall_guard.
firewall_trial=/etc/pve/pvegen-firewall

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

# want_only_ports RULE...: ensures that the security group "pvegen" has only described rules.
want_only_ports() {
    if [ "$#" != 0 ] || [ -n "$(print_section firewall/cluster.fw '[group pvegen]')" ]; then
        want_ports "$@" @complete
    fi
}

# want_firewall 0|1 [unless-off]: applies the described lines, and disables or enables the firewall. A change that can
# lock somebody out is reverted unless a new login confirms it. With unless-off, a firewall that was disabled manually
# stays disabled.
want_firewall() {
    if [ "$phase" = need ]; then
        need_no_firewall_trial
    elif in_its_cluster firewall; then
        reconcile_firewall "$@"
        report_firewall_findings
        if [ "$call $1" = 'verify 1' ]; then verify_firewall_is_effective; fi
    else
        plan_own_firewall
    fi
    firewall_lines=''
}

# read_firewall_state: sets $enabled to the cluster's option "enable", or to nothing if the option is unset.
read_firewall_state() {
    enabled=$(get_firewall_option cluster enable)
}

# get_firewall_option FILE OPTION: prints the present value of an option, in capitals.
get_firewall_option() {
    print_section "$(get_firewall_path "$1")" '[OPTIONS]' | sed -n "s/^$2: *//p" | tail -n 1 | awk '{ print toupper($0) }'
}

# get_firewall_path cluster|node/NAME: prints the path of that file, relative to /etc/pve.
get_firewall_path() {
    if [ "$1" = cluster ]; then echo firewall/cluster.fw; else echo "nodes/${1#node/}/host.fw"; fi
}

# keeps_no_ceph [unless-off]: returns whether the lines described so far cannot block a Ceph on these nodes. A trial
# would not detect that, because Ceph's established connections continue.
keeps_no_ceph() {
    if [ ! -s /etc/pve/ceph.conf ]; then return 0; fi
    if will_enable_firewall 1 "$@"; then return 1; fi
    if [ "$call" = verify ]; then return 0; fi
    new_enable='' is_removing=''
    if may_remove_firewall_objects; then is_removing=1; fi
    merge_firewall
    ! needs_firewall_trial
}

# will_enable_firewall 0|1 [unless-off]: returns whether this script will enable the firewall. See want_firewall.
will_enable_firewall() {
    read_firewall_state
    [ "$makes-$1" = yes-1 ] && [ "$enabled" != 1 ] && [ "${2:-}$enabled" != unless-off0 ]
}

# need_no_firewall_trial: requires that no earlier change is still on trial.
need_no_firewall_trial() {
    if is_firewall_trial_over; then return 0; fi
    need_failed {{ fault("firewall.on_trial") }} {{ m("firewall.on_trial_do", script=v("$again")) }}
}

# is_firewall_trial_over: returns whether no change waits for its confirmation or is being reverted.
is_firewall_trial_over() {
    [ ! -e "$firewall_trial/pending" ] && [ ! -e "$firewall_trial/reverting" ]
}

# reconcile_firewall 0|1 [unless-off]: handles the differences of all files as one change.
reconcile_firewall() {
    read_firewall_state
    thing=firewall new_enable=$1 is_removing=''
    if [ "${enabled:-0}" = "$1" ]; then
        new_enable=''
    elif [ "${2:-}$enabled" = unless-off0 ]; then
        new_enable=''
        if [ "$call" != verify ]; then point ok "$thing" {{ m("firewall.left") }}; fi
    fi
    if may_remove_firewall_objects; then is_removing=1; fi
    merge_firewall
    if [ -z "$(list_firewall_records change)" ]; then
        same "$thing"
    elif ! is_firewall_changed_here; then
        is_removing=''
    elif [ "$call-$only" = apply- ] && needs_firewall_trial && ! can_confirm_firewall; then
        postpone_firewall_trial
    else
        request_firewall_change
    fi
}

# may_remove_firewall_objects: returns whether this run plans or makes the removal of exclusive objects.
may_remove_firewall_objects() {
    [ "$node" = "$maker" ] && [ -n "$is_planning$plan_from" ] && ! is_step_deferred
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
    case $new_enable in
        0) set -- {{ fault("firewall.enabled") }} "$thing" {{ m("firewall.to_write") }} ;;
        1) set -- {{ fault("firewall.disabled") }} "$thing" {{ m("firewall.to_try") }} ;;
        *) set -- {{ fault("firewall.differs") }} "$thing" {{ m("firewall.to_write") }} ;;
    esac
    if [ -z "$new_enable" ] && needs_firewall_trial; then set -- "$1" "$2" "$3" "$4" {{ m("firewall.to_try_rules") }}; fi
    differs "$@" "$(print_firewall_difference)" change_firewall
}

# print_firewall_difference: prints the changed lines, and the undescribed rules that they may defeat.
print_firewall_difference() {
    list_firewall_records change | cut -d ' ' -f 2-
    list_firewall_records shadowed | while read -r shadowed_rule; do
        printf '%s\n' {{ m("firewall.shadowed", rule=v("$shadowed_rule")) }}
    done
}

# request_firewall_removal NAME: handles the removal of an undescribed object as a change.
request_firewall_removal() {
    irreversible differs "$1" {{ m("exclusive.remove") }} '' log_firewall_removal "$1"
}

# describe_log_firewall_removal NAME: describes a removal, for a plan.
describe_log_firewall_removal() {
    printf 'removal %s\n' "$1"
}

# describe_change_firewall: describes the change of the firewall's files, for a plan.
describe_change_firewall() {
    printf '%s\n' 'object firewall'
    if is_cluster_state_unknown; then printf 'mark unknown\n'; fi
    print_change_difference
    if needs_firewall_trial; then printf 'info %s\n' {{ m("plan.firewall_trial") }}; fi
}

# plan_own_firewall: adds this node's host.fw to the plan of a node that has yet to join.
plan_own_firewall() {
    if [ -z "$is_planning" ]; then return 0; fi
    thing=firewall new_enable='' is_removing=''
    merge_firewall
    firewall_records=$(printf '%s\n' "$firewall_records" | grep -e "^change node/$node " -e '^risky')
    if [ -n "$(list_firewall_records change)" ]; then conditionally request_firewall_change; fi
}

# merge_firewall: sets $firewall_records to the output of awk/pve_firewall/merge.awk, and $firewall_checksum to that of
# the files that it has read.
merge_firewall() {
    firewall_checksum=$(print_firewall_checksum)
    vital_ports="22 8006 $(print_login_connection | cut -d ' ' -f 4)"
    if [ -s /etc/pve/ceph.conf ]; then vital_ports="$vital_ports 3300 6789 6800"; fi
    firewall_records=$(print_firewall_input |
        awk -v IsRemoving="$is_removing" -v VitalPorts="$vital_ports" "$awk_pve_firewall") ||
        stop {{ m("firewall.unreadable") }}
}

# print_firewall_checksum: prints a checksum of the present files of the cluster and all nodes.
print_firewall_checksum() {
    sha256sum /etc/pve/firewall/cluster.fw /etc/pve/nodes/*/host.fw 2>/dev/null | sha256sum
}

# print_firewall_input: prints the described and the present lines. It runs in a subshell.
print_firewall_input() {
    printf '%s' "$firewall_lines"
    if [ -n "$new_enable" ]; then printf '%s\n' '@file cluster' '[OPTIONS]' "enable: $new_enable"; fi
    look_member
    case $firewall_lines in *'[IPSET pvegen]'*)
        printf '%s\n' '@file cluster' '[IPSET pvegen]'
        print_corosync_addresses
        ;;
    esac
    managed_files=cluster
    if [ -n "$firewall_lines" ]; then managed_files="cluster node/$node"; fi
    for other in ${firewall_lines:+${makes:+$other_nodes}}; do
        if is_word "${other%%=*}" "$member_nodes"; then managed_files="$managed_files node/${other%%=*}"; fi
    done
    for managed_file in $managed_files; do
        printf '%s\n' "@manage $managed_file" "@file $managed_file"
        awk '{ print ">" $0 }' "$(existing "/etc/pve/$(get_firewall_path "$managed_file")")"
    done
    case $firewall_lines in *@exclusive*) ;; *) return 0 ;; esac
    for other_file in /etc/pve/firewall/[0-9]*.fw /etc/pve/sdn/firewall/*.fw /etc/pve/nodes/*/host.fw; do
        managed_file=${other_file%/host.fw}
        if is_word "node/${managed_file##*/}" "$managed_files"; then continue; fi
        awk '{ print "?" $0 }' "$(existing "$other_file")"
    done
}

# print_corosync_addresses: prints the addresses in corosync.conf. They count as the cluster's even if the description
# lacks them, as it does while a node or link is being removed.
print_corosync_addresses() {
    printf '%s' "$corosync_links" | while read -r _ _ link_address; do
        case $link_address in
            *:*) echo "$link_address" ;;
            *[!0-9.]*) getent ahosts "$link_address" | awk '$2 == "STREAM" { print $1 }' ;;
            *) echo "$link_address" ;;
        esac
    done
}

# list_firewall_records KIND: prints the records of that kind, without it.
list_firewall_records() {
    printf '%s\n' "$firewall_records" | sed -n "s|^$1 ||p"
}

# list_changed_firewall_files: prints the files that differ, the cluster's first.
list_changed_firewall_files() {
    list_firewall_records change | cut -d ' ' -f 1 | sort -u
}

# needs_firewall_trial: returns whether the merged files can lock somebody out.
needs_firewall_trial() {
    [ "${new_enable:-${enabled:-}}" = 1 ] && printf '%s\n' "$firewall_records" | grep -q -x -e risky
}

# can_confirm_firewall: returns whether a person or "pvegen run" follows this run, and can open a new login.
can_confirm_firewall() {
    is_run_from_workstation || { true </dev/tty; } 2>/dev/null
}

# is_run_from_workstation: returns whether "pvegen run" has started this script, and reads its output.
is_run_from_workstation() {
    case $first_output in /run/pvegen/desk/*.lines) ;; *) return 1 ;; esac
}

# report_firewall_findings: reports the undescribed objects that are still there.
report_firewall_findings() {
    if [ -z "$is_removing" ]; then for_each_line report_firewall_removal "$(list_firewall_records undescribed)"; fi
    for_each_line report_used_firewall_object "$(list_firewall_records used)"
    for_each_line report_overriding_rule "$(list_firewall_records overrides)"
    if [ "$call" != verify ]; then return 0; fi
    for_each_line report_preceding_rule "$(list_firewall_records precedes)"
    others=$(list_firewall_records extra | tr '\n' ' ')
    if [ -n "$others" ]; then note "also: "{{ m("firewall.others", networks=v("${others% }")) }}; fi
}

# report_firewall_removal NAME: reports an object that only a plan of the first node removes.
report_firewall_removal() {
    if defer_for_upgrade "$1"; then return 0; fi
    set -- "$1" {{ m("exclusive.by_plan", maker=v("$maker")) }}
    if [ "$call" = verify ]; then
        failed {{ fault("exclusive.undescribed", thing=v("$1")) }} help {{ m("exclusive.undescribed_do", removal=v("$2")) }}
    elif [ "$node" != "$maker" ]; then
        point ok "$1" {{ m("exclusive.of_other", maker=v("$maker")) }}
        others_changes=$((others_changes + 1))
    elif [ "$call" = check ]; then
        request_firewall_removal "$1"
    else
        point 'not ok' "$1" "TODO by plan: "{{ m("exclusive.remove") }}
    fi
}

# report_used_firewall_object NAME: reports an undescribed object that cannot be removed.
report_used_firewall_object() {
    if [ "$call" = verify ]; then
        failed {{ fault("exclusive.undescribed", thing=v("$1")) }} help {{ m("firewall.used") }}
    elif [ "$node" = "$maker" ]; then
        point 'not ok' "$1" "TODO by hand: "{{ m("firewall.used") }}
    fi
}

# report_overriding_rule NAME: reports an undescribed rule that may defeat a described one.
report_overriding_rule() {
    if [ "$call" = verify ]; then
        failed {{ fault("firewall.overrides", rule=v("$1")) }} help {{ m("firewall.overrides_do") }}
    else
        report_preceding_rule "$1"
    fi
}

# report_preceding_rule NAME: names an undescribed rule that takes effect before a described one.
report_preceding_rule() {
    note "also: "{{ m("firewall.precedes", rule=v("$1")) }}
}

# verify_firewall_is_effective: fails if an option that the description omits leaves this node unfiltered.
verify_firewall_is_effective() {
    if [ "$enabled$new_enable" = 0 ]; then
        failed {{ fault("firewall.disabled") }} help {{ m("firewall.option_do", wanted="enable = true", found="enable = false", table="[firewall]") }}
    fi
    if is_undescribed_option cluster policy_in ACCEPT; then
        failed {{ fault("firewall.accepts") }} help {{ m("firewall.option_do", wanted='policy_in = "DROP"', found='policy_in = "ACCEPT"', table="[firewall]") }}
    fi
    if is_undescribed_option "node/$node" enable 0; then
        failed {{ fault("firewall.host_off", node=v("$node")) }} help {{ m("firewall.option_do", wanted="enable = true", found="enable = false", table="[node.firewall]") }}
    fi
}

# is_undescribed_option FILE OPTION VALUE: returns whether the option has that value, and the description omits it.
is_undescribed_option() {
    [ "$(get_firewall_option "$1" "$2")" = "$3" ] && printf '%s' "$firewall_lines" |
        awk -v file="$1" -v option="$2:" '$1 == "@file" { at = $2 } at == file && $1 == option { exit 1 }'
}

# get_login_age: prints the age of this login in seconds; without sshd, that of the session leader. A window of tmux or
# a similar program counts as old as that program, which outlives logins.
get_login_age() {
    ps -A -o pid= -o ppid= -o sid= -o etimes= -o comm= | awk -v pid=$$ '
        { above[$1] = $2; leader[$1] = $3; age[$1] = $4; is_login[$1] = $5 ~ /^(sshd|tmux|screen|zellij|dtach|mosh)/ }
        END {
            for (up = pid; up > 1 && !is_login[up];) up = above[up]
            if (up <= 1) up = leader[pid]
            print age[up] + 0
        }'
}
