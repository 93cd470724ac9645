# The quorum options of corosync.conf. pvecm keeps them when it adds or removes a node, or sets up a QDevice
# (update_nodelist in PVE::Corosync; setup_qdevice in PVE::CLI::pvecm).
# The awk program keeps each option under its path: "two_node: 1" in the section "quorum" is value["/quorum/two_node"].

# list_quorum_conflicts [join VOTES | remove NODE | qdevice] <COROSYNC.CONF: prints "FILE:LINE: OPTION: VALUE (EFFECT)"
# for each option that does not fit the cluster, as it is or after that change. It follows votequorum_readconfig and
# calculate_quorum in corosync's votequorum.c.
list_quorum_conflicts() {
    awk -v change="${1:-}" -v subject="${2:-}" '
        { sub(/#.*/, ""); gsub(/[ \t\r]/, "") }
        sub(/[{]$/, "") { path = path "/" $0 }
        $0 == "}" {
            if (path == "/nodelist/node") count_node()
            sub(/\/[^\/]*$/, "", path)
        }
        split($0, part, ":") == 2 {
            value[path "/" part[1]] = part[2]
            line[path "/" part[1]] = NR
        }
        END {
            if (change == "join") add_node(subject)
            has_qdevice = ("/quorum/device/model" in line)
            qdevice_votes = value["/quorum/device/votes"]
            if (change == "qdevice") {
                has_qdevice = 1
                qdevice_votes = nodes % 2 ? "" : 1
            }
            if (has_qdevice) report_qdevice_conflicts()
            else report_size_conflicts()
            report_expected_votes()
        }

        function add_node(node_votes) {
            nodes++
            votes += node_votes
        }
        function count_node(    node_votes) {
            node_votes = value[path "/quorum_votes"]
            if (node_votes == "") node_votes = 1
            if (change != "remove" || value[path "/name"] "" != subject) {
                add_node(node_votes)
                if (node_votes != 1) weighted_nodes[++weighted_count] = line[path "/quorum_votes"] " " node_votes
            }
            value[path "/quorum_votes"] = value[path "/name"] = ""
        }
        function is_set(option) {
            return value["/quorum/" option] + 0 != 0
        }
        function print_conflict(number, option, text, effect) {
            print "/etc/pve/corosync.conf:" number ": " option ": " text " (" effect ")"
        }
        function report(option, effect) {
            if (is_set(option)) print_conflict(line["/quorum/" option], option, value["/quorum/" option], effect)
            # The printed edit deletes the option, so the remaining ones are judged without it.
            value["/quorum/" option] = 0
        }
        function report_qdevice_conflicts(    effect, i, weighted) {
            effect = "with a QDevice, corosync does not start"
            report("two_node", effect)
            report("last_man_standing", effect)
            report("auto_tie_breaker", effect)
            report("allow_downscale", effect)
            if (qdevice_votes == "" || qdevice_votes > 0 && value["/quorum/expected_votes"] - qdevice_votes < 2)
                report("expected_votes", effect)
            if (qdevice_votes != "" || votes == nodes) return
            for (i = 1; i <= weighted_count; i++) {
                split(weighted_nodes[i], weighted, " ")
                print_conflict(weighted[1], "quorum_votes", weighted[2], effect)
            }
        }
        # expected_votes overrides the node list, unless corosync tracks the votes itself. A removal also removes the
        # QDevice. It only reduces the harm of a low value, on which the remaining nodes may depend until then.
        function report_expected_votes(    expected, all_votes, quorum, needed_at_start) {
            if (is_set("expected_votes_tracking") || is_set("allow_downscale")) return
            expected = value["/quorum/expected_votes"] + 0
            all_votes = votes + (has_qdevice && change != "remove" ? qdevice_votes : 0)
            quorum = int(expected / 2) + 1
            needed_at_start = quorum
            if (is_set("two_node") && !is_set("auto_tie_breaker")) needed_at_start = 1
            if (waits_for_all()) needed_at_start = expected

            if (2 * quorum <= all_votes && change != "remove")
                report("expected_votes", "quorum needs only " quorum " of " all_votes " votes, which is no majority")
            else if (nodes && needed_at_start > all_votes)
                report("expected_votes", "quorum needs " needed_at_start " votes, but the cluster has " all_votes)
        }
        # auto_tie_breaker turns two_node off, but only after that has set the default of wait_for_all.
        function waits_for_all() {
            return is_set(("/quorum/wait_for_all" in line) ? "wait_for_all" : "two_node")
        }
        function report_size_conflicts() {
            if (!is_set("auto_tie_breaker")) {
                if (nodes > 2) report("two_node", "with " nodes " nodes, one that is cut off keeps quorum")
            } else if (votes % 2 && !waits_for_all()) {
                report("last_man_standing", "with auto_tie_breaker and an odd number of votes, corosync does not start")
            }
        }'
}

# print_quorum_option_edits CONFLICTS FILE: prints the commands that correct those options in a file.
print_quorum_option_edits() {
    printf '%s\n' "$1" | awk -F ': ' -v file="$2" '
        seen[$2]++ { next }
        $2 == "quorum_votes" { print "sed -i \047/quorum_votes:/s/:.*/: 1/\047", file; next }
        { print "sed -i \047/" $2 ":/d\047", file }'
}

# print_quorum_fix CONFLICTS: prints the commands that correct those options in the whole cluster. Each is short, so
# that no terminal wraps it.
print_quorum_fix() {
    echo 'cp /etc/pve/corosync.conf /root/corosync.new'
    print_quorum_option_edits "$1" /root/corosync.new
    printf '%s\n' "perl -pi -e 's/config_version: *\\K\\d+/\$&+1/e' /root/corosync.new"
    echo 'cp /root/corosync.new /etc/pve/corosync.conf.new'
    echo 'mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf'
    # corosync reads these options only when it starts.
    case $1 in
        *': last_man_standing: '* | *': auto_tie_breaker: '* | *': allow_downscale: '*)
            echo 'Then, on one online member at a time: systemctl restart corosync'
            ;;
        *) ;;
    esac
}
