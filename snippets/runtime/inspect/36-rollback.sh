# --- What a rollback has to undo, and what it leaves

# On a member of a cluster only this is undone: files of the first list's steps, units of the second's.
member_undoes_files={{ steps | selectattr("member_undoes") | map(attribute="name") | join(" ") | string }}
member_undoes_units={{ steps | selectattr("member_undoes", "eq", ("files", "units")) | map(attribute="name") | join(" ") | string }}

# has_list paths|index: tells whether the store has that list, which begins with a heading.
has_list() {
    grep -q -s '^#' "$state_dir/$1"
}

# paths_of_index: prints the list of scripts up to 0.2.0, if there is one, as "paths" has it. Its lines are:
# STEP:BLOCK,... SERVICE KIND MODE OWNER SHA-256-OF-FIRST SHA-256-OF-OURS PART-OF-OTHERS PATH; "-" is none.
paths_of_index() {
    awk '
        BEGIN { print "# STEP SERVICE SHA-256 PATH" }
        !/^#/ && / \// {
            path = substr($0, index($0, " /"))
            sum = $8 == "-" ? $7 : "-"
            gsub(/:[^,]*/, "", $1)
            for (i = split($1, step, ","); i; i--) print step[i], $2, sum path
        }' "$(existing "$state_dir/index")"
}

# steps_backwards: prints all steps, the last one first; at the end those that only the store has still. The network
# comes before the names, which are to be right for the one that the node has then.
steps_backwards() {
    {
        awk '!/^#/ { print (FILENAME ~ /units$/ ? $4 : $1) }' "$state_dir/paths" "$state_dir/units"
        printf '%s\n' "$step_names" | tr ' ' '\n'
    } | tac | awk '
        seen[$0]++ { next }
        $0 != "names" { print }
        $0 == "bridge" { print "names" }
        END { if (("names" in seen) && !("bridge" in seen)) print "names" }'
}

# undoing_units STEP: prints, as UNIT:VERB, what undoes what it did to units, or has them read the restored files.
undoing_units() {
    {
        cat "$state_dir/units"
        # That list lacks a service that a killed run has not told, and one whose file an earlier rollback had to leave.
        awk '!/^#/ && $2 != "-" && $2 != "network" { print $2, "- active", $1, "tell" }' "$state_dir/paths"
    } | awk -v step="$1" '
        # What counts is how it was before our first change of it.
        !($1 in file) { file[$1] = $2; active[$1] = $3 }
        $4 != step { next }
        $5 == "tell" && active[$1] == "active" { undo("reload-or-try-restart") }
        $5 ~ /^(start|tell)$/ && active[$1] !~ /^(active|reloading)$/ { undo("stop") }
        $5 == "stop" && active[$1] ~ /^(active|reloading|activating)$/ { undo("start") }
        $5 == "enable" && file[$1] !~ /^enabled/ { undo("disable") }
        $5 == "disable" && file[$1] == "enabled" { undo("enable") }
        $5 == "mask" && file[$1] !~ /^masked/ { undo("unmask") }
        function undo(verb) { if (!seen[$1, verb]++) print $1 ":" verb }' | tac
}

# list_for_rollback STEP paths|units|kept: prints the paths that it restores, what is in a folder before the folder; or
# what it does to units; or what it keeps of both, for the cluster needs it. Units may still read restored files.
list_for_rollback() {
    path_is=paths unit_is=units reload_is=units
    # corosync's key without a cluster was left by a create or join that was broken off.
    if is_member || [ -e /etc/corosync/authkey ]; then
        if ! is_word "$1" "$member_undoes_units"; then unit_is=kept; fi
        if ! is_word "$1" "$member_undoes_files"; then path_is=kept reload_is=nothing; fi
    fi
    if [ "$2" = "$path_is" ]; then sed -n "s/^$1 [^ ]* [^ ]* //p" "$state_dir/paths" | sort -r -u; fi
    undoing_units "$1" | awk -v asked="$2" -v unit="$unit_is" -v reload="$reload_is" 'asked == (/:reload/ ? reload : unit)'
}

# for_each_line FUNCTION TEXT: calls it with each line, which may have blanks.
for_each_line() {
    IFS=$line_break
    for each_line in $2; do
        unset IFS
        "$1" "$each_line"
    done
    unset IFS
}

# find_blocked_paths STEPS: names those of their paths whose originals cannot come back, and lists them in $blocked.
find_blocked_paths() {
    phase=need blocked=$line_break steps_kept=0
    for step in $1; do for_each_line need_restorable "$(list_for_rollback "$step" paths)"; done
    subtest_end
}

# need_restorable PATH: nothing keeps its original from coming back.
need_restorable() {
    if is_blocked "$1" || is_first "$1"; then return 0; fi
    if is_accepted "$state_dir/first$1" "$1"; then
        if need_replaceable "$1"; then return 0; fi
    else
        need_failed {{ fault("file.rejected", path=v("$1")) }} {{ m("file.rejected_do") }}
    fi
    blocked=$blocked$1$line_break
}

# is_blocked PATH: tells whether a rollback has said that it stays as it is.
is_blocked() {
    case $blocked in *"$line_break$1$line_break"*) ;; *) return 1 ;; esac
}

# leave_etc_hosts: has /etc/hosts stay as it is, for the network does.
leave_etc_hosts() {
    blocked=$blocked/etc/hosts$line_break
    point ok /etc/hosts {{ m("rollback.names") }}
}

# resolver_after_rollback: prints the file that /etc/resolv.conf is to be: the original, unless somebody has changed it
# since; then itself, for the switch would write over it. Nothing where a program has written it anew.
resolver_after_rollback() {
    if [ ! -e "$state_dir/resolv.first" ] || [ ! -f /etc/resolv.conf ]; then return 0; fi
    if cmp -s "$state_dir/resolv.last" /etc/resolv.conf; then
        printf '%s\n' "$state_dir/resolv.first"
    elif ! grep -q -i -e '^[#;].*generated by' /etc/resolv.conf; then
        echo /etc/resolv.conf
    fi
}

# is_of_other_steps PATH STEP: tells whether others than this one have written it, too.
is_of_other_steps() {
    sed "/^$2 /d" "$state_dir/paths" | grep -q -e "$(at_end "$1")"
}

# guests_need STEP: tells whether guests of this node need its services, and says so.
guests_need() {
    guests=$(find /etc/pve/local/[ql]* /run/qemu-server -name '*.conf' -o -name '*.pid' 2>/dev/null)
    if [ -z "$guests" ] || ! is_word "$1" 'services create join manager'; then return 1; fi
    failed {{ fault("rollback.guests", guests=v("$guests")) }} help {{ m("rollback.guests_do") }}
}

# tell_kept LINES: names the paths and units of a step that stay for the cluster, if there are any.
tell_kept() {
    if [ -z "$1" ]; then return 0; fi
    steps_kept=$((steps_kept + 1))
    point ok "$(printf '%s\n' "$1" | awk '{ sub(/:[a-z-]*$/, "") } !names[$0]++')" {{ m("rollback.needed") }}
}

# tell_left PATH: says that others have changed it since, and how it differs from the original.
tell_left() {
    failed {{ fault("rollback.left", path=v("$1")) }} diff "$(difference "$state_dir/first$1" "$(existing "$1")")" \
        help {{ m("rollback.first", copy=v("$state_dir/first$1")) }}
}

# finish_rollback: ends a rollback, and says what stays.
finish_rollback() {
    out "1..$top"
    if [ "$steps_kept" -gt 0 ]; then
        look_member
        remark {{ m("rollback.stays", count=v("$steps_kept"), cluster=v("$cluster"), node=v("$node")) }}
        if [ "$member_nodes" = "$node" ]; then
            remark {{ m("rollback.alone") }}
            out "$(printf '# %s\n' 'systemctl stop pve-cluster corosync' 'pmxcfs -l' 'rm /etc/pve/corosync.conf' \
                'rm /etc/corosync/corosync.conf /etc/corosync/authkey' 'killall pmxcfs' \
                'systemctl start pve-cluster')" lines
        fi
    fi
    if [ "$bad" -gt 0 ]; then end 1 {{ m("rollback.bad", count=v("$bad"), state=v("$state_dir")) }}; fi
    if [ "$top$only" = 0 ]; then end 0 {{ m("rollback.nothing") }}; fi
    end 0 {{ m("rollback.done", count=v("$changes")) }}
}
