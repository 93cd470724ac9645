# --- Determining what a rollback undoes and what it keeps
#
# In $state_dir, first/PATH is the original of a file. "paths" has lines "STEP SERVICE SHA-256 PATH", and "units" has
# "UNIT ENABLED ACTIVE STEP VERB": the state before a systemctl command, and its verb. The verb "tell" is a reload.

# On a cluster member, a rollback undoes only the files and the units of the steps that the node's own part names, and
# of these steps, which an earlier script may have had.
earlier_file_steps='copy mirror packages rrdcached time time-service watch web'
earlier_unit_steps='copy time time-service watch'

# has_list paths|index: returns whether the store has that list. A valid list starts with a heading.
has_list() {
    grep -q -s '^#' "$state_dir/$1"
}

# list_rollback_steps: prints the steps in reverse order, followed by those that only the store still lists. The steps
# with an undo function come first. "bridge" comes before "names", because /etc/hosts must match the network that the
# node ends up with.
list_rollback_steps() {
    {
        awk '!/^#/ { print (FILENAME ~ /units$/ ? $4 : $1) }' "$state_dir/paths" "$state_dir/units"
        printf '%s\n' "$step_names" | tr ' ' '\n'
        for recorded_step in $recorded_steps; do printf '%s\n' "$recorded_step"; done | tac
    } | tac | awk '
        seen[$0]++ { next }
        $0 != "names" { print }
        $0 == "bridge" { print "names" }
        END { if (("names" in seen) && !("bridge" in seen)) print "names" }'
}

# list_unit_undos STEP: prints UNIT:VERB for each systemctl command that undoes the step's changes to units, or reloads
# restored files.
list_unit_undos() {
    {
        cat "$state_dir/units"
        # That list lacks services that a killed run did not reload, and those whose file an earlier rollback had to
        # keep.
        awk '!/^#/ && $2 != "-" && $2 != "network" { print $2, "- active", $1, "tell" }' "$state_dir/paths"
    } | awk -v step="$1" '
        { unit = $1; verb = $5 }
        # Only the state before our first change matters.
        !(unit in enabled) { enabled[unit] = $2; active[unit] = $3 }
        $4 != step { next }
        # Postfix reads a restored /etc/resolv.conf only when it starts.
        verb == "tell" && active[unit] == "active" { undo(unit == "postfix" ? "try-restart" : "reload-or-try-restart") }
        verb ~ /^(start|tell)$/ && active[unit] !~ /^(active|reloading)$/ { undo("stop") }
        verb == "stop" && active[unit] ~ /^(active|reloading|activating)$/ { undo("start") }
        verb == "enable" && enabled[unit] !~ /^enabled/ { undo("disable") }
        verb == "disable" && enabled[unit] == "enabled" { undo("enable") }
        verb == "mask" && enabled[unit] !~ /^masked/ { undo("unmask") }
        function undo(inverse) { if (!seen[unit, inverse]++) print unit ":" inverse }' | tac
}

# list_for_rollback STEP paths|units|kept: prints the step's paths to restore (a directory after its contents), its unit
# commands, or the paths and units that are kept because the cluster needs them. A kept unit may still reload restored
# files.
list_for_rollback() {
    list_for_paths=paths list_for_units=units list_for_reloads=units # the list that each kind of record goes into
    # A corosync key without a cluster was left by an interrupted create or join.
    if ! is_word "$1" "$undo_steps" && { is_member || [ -e /etc/corosync/authkey ]; }; then
        if ! is_word "$1" "$member_undoes_units $earlier_unit_steps"; then list_for_units=kept; fi
        if ! is_word "$1" "$member_undoes_files $earlier_file_steps"; then
            list_for_paths=kept list_for_reloads=nothing
        fi
    fi
    if [ "$2" = "$list_for_paths" ]; then sed -n "s/^$1 [^ ]* [^ ]* //p" "$state_dir/paths" | sort -r -u; fi
    list_unit_undos "$1" | awk -v asked="$2" -v unit="$list_for_units" -v reload="$list_for_reloads" '
        { list = (/try-restart$/ ? reload : unit) }
        list == asked { print }'
}

# for_each_line FUNCTION TEXT: calls FUNCTION with each line of TEXT. Lines may contain spaces.
for_each_line() {
    IFS=$line_break
    for each_line in $2; do
        unset IFS
        "$1" "$each_line"
    done
    unset IFS
}

# find_blocked_paths STEPS: reports the paths of these steps that cannot be restored, and lists them in $blocked.
find_blocked_paths() {
    phase=need blocked=$line_break steps_kept=0
    for step in $1; do for_each_line need_restorable "$(list_for_rollback "$step" paths)"; done
    subtest_end
}

# need_restorable PATH: requires that the original of PATH can be restored.
need_restorable() {
    if is_blocked "$1" || is_first "$1"; then return 0; fi
    if passes_sshd_test "$state_dir/first$1" "$1"; then
        if need_replaceable "$1"; then return 0; fi
    else
        need_failed --fault "file.rejected|path=$1" "the program that reads $1 rejects the new content; the file was not changed" 'Fix the file first: the error is shown above.'
    fi
    blocked=$blocked$1$line_break
}

# is_blocked PATH: returns whether the rollback has already reported that it leaves PATH unchanged.
is_blocked() {
    case $blocked in *"$line_break$1$line_break"*) ;; *) return 1 ;; esac
}

# keep_etc_hosts: excludes /etc/hosts from the rollback, because the network is not rolled back either.
keep_etc_hosts() {
    blocked=$blocked/etc/hosts$line_break
    point ok /etc/hosts 'SKIP kept: it belongs to the network configuration, which was not rolled back'
}

# is_created_directory PATH: returns whether we created PATH as a directory: the store lists it, but not as a file.
is_created_directory() {
    if [ -f "$state_dir/first$1" ] || [ -L "$state_dir/first$1" ] || [ -f "$state_dir/written$1" ]; then return 1; fi
    grep -q -e "$(print_path_pattern "$1")" "$state_dir/paths"
}

# is_written_by_other_step PATH STEP: returns whether any step other than STEP has also written PATH.
is_written_by_other_step() {
    sed "/^$2 /d" "$state_dir/paths" | grep -q -e "$(print_path_pattern "$1")"
}

# is_needed_by_guests STEP: returns whether this node's guests need the step's services, and reports that as a failure.
is_needed_by_guests() {
    is_word "$1" 'services create join manager' || return 1
    guests=$(list_guest_configs "$node" && query_tree /run/qemu-server -name '*.pid')
    if [ -z "$guests" ] && ! has_unanswered_query; then return 1; fi
    failed --fault "rollback.guests|guests=$guests" "the services were not stopped, because this node has guests: $guests" help 'Migrate or remove the guests of this node, then run rollback again.'
    return 0
}

# report_kept LINES: reports the paths and units of a step that are kept for the cluster, if any.
report_kept() {
    if [ -z "$1" ]; then return 0; fi
    steps_kept=$((steps_kept + 1))
    point ok "$(printf '%s\n' "$1" | awk '{ sub(/:[a-z-]*$/, "") } !names[$0]++')" 'SKIP the cluster needs it'
}

# tell_left PATH: reports that PATH is not restored because others have changed it, and shows how it differs from the
# original.
tell_left() {
    failed --fault "rollback.left|path=$1" "$1 was edited after this script wrote it, so it was not restored" diff "$(difference "$state_dir/first$1" "$1")" \
        help "The original is saved as $state_dir/first$1. If that copy is missing, the file did not exist originally."
}

# finish_rollback: prints the summary of a rollback, including what was kept, and exits.
finish_rollback() {
    out "1..$top"
    if [ "$steps_kept" -gt 0 ]; then
        look_member
        remark "Kept for the cluster: $steps_kept. rollback never removes a node from cluster $cluster. To remove it manually, run on another member: pvecm delnode $node; clean up this node as the Proxmox VE manual describes; then run rollback here again."
        if [ "$member_nodes" = "$node" ]; then
            remark 'This node is the only member. These commands dissolve the cluster, and keep the guests and /etc/pve.'
            out "$(printf '# %s\n' 'systemctl stop pve-cluster corosync' 'pmxcfs -l' 'rm /etc/pve/corosync.conf' \
                'rm /etc/corosync/corosync.conf /etc/corosync/authkey' 'killall pmxcfs' \
                'systemctl start pve-cluster')" lines
        fi
    fi
    if [ "$bad" -gt 0 ]; then end 1 "Not restored: $bad; see above. The original files are in $state_dir/first."; fi
    if [ "$top" = 0 ] && [ -z "$only" ]; then end 0 'Nothing to restore: no script of this cluster has changed this node.'; fi
    end 0 "Done. Restored: $changes."
}

