# Prints what the receipts of several nodes show together, although each may pass alone. `pvegen receipts` has the same
# rules (summarize_receipts). It follows awk_members. The environment has the name of the cluster.

BEGIN { ClockTolerance = 5000 } # milliseconds

$1 == "node" { Node = Nodes[++NodeCount] = $2 }
$1 == "pve" && NF > 1 { add_value("pve version", $2) }
$1 == "steps" { PlannedSteps[Node] = $0 }
$1 == "step" { HasResult[Node, $2] = 1 }
$1 == "began" { Began[Node] = $2 }
$1 == "ended" { Ended[Node] = $2 }
$1 == "name" { for (Field = 3; Field <= NF; Field++) if ($Field !~ /[.]/) add_value($Field, $2) }
$1 == "members" { read_member_list() }
$1 == "reach" && $4 != "answers" && !((Node, $2) in SeesOnline) { print $2 " cannot be reached from " Node "." }
$1 == "clock" && ($3 > ClockTolerance || $3 < -ClockTolerance) {
    printf "The clocks of %s and %s differ by %.0f s.\n", Node, $2, ($3 < 0 ? -$3 : $3) / 1000
}
END {
    if (ValueCount["pve version"] > 1)
        print "The nodes run different versions of Proxmox VE: " format_values("pve version")
    for (Number = 1; Number <= NodeCount; Number++) judge_node(Nodes[Number])
}

function add_value(subject, value) {
    if (!((subject, value) in NodesWith)) Values[subject, ++ValueCount[subject]] = value
    NodesWith[subject, value] = NodesWith[subject, value] ", " Node
}

function format_values(subject,    i, value, text) {
    for (i = 1; i <= ValueCount[subject]; i++) {
        value = Values[subject, i]
        text = text "; " value " (" substr(NodesWith[subject, value], 3) ")"
    }
    return substr(text, 3) "."
}

function read_member_list(    records, count, i, fields) {
    count = split(format_members(substr($0, length("members ") + 1)), records, "\n")
    for (i = 1; i <= count; i++) {
        split(records[i], fields, " ")
        if (fields[1] == "cluster") judge_cluster(fields[2], fields[3])
        if (fields[1] == "node") judge_member(fields[2], fields[4])
    }
}

function judge_cluster(name, is_quorate) {
    IsInCluster[Node] = 1
    if (name "" != ENVIRON["cluster"]) print Node " is in the cluster " name "."
    if (is_quorate != 1) print Node " has no quorum."
}

function judge_member(name, is_online) {
    Lists[Node, name] = 1
    if (is_online == 1) SeesOnline[Node, name] = 1
    else print Node " sees " name " as offline."
}

function judge_node(node,    i, other) {
    if (ValueCount[node] > 1) print node " resolves to different addresses: " format_values(node)
    if (Ended[node] + 0 < Began[node] + 0) print "The clock of " node " was set back while its script ran."
    judge_steps(node)
    if (!(node in IsInCluster)) return
    # A node's list may lack the members that have joined since its script ran.
    for (i = 1; i <= NodeCount; i++) {
        other = Nodes[i]
        if (other in IsInCluster && Ended[other] + 0 <= Ended[node] + 0 && !((node, other) in Lists))
            print "The member list of " node " lacks " other "."
    }
}

# The step "host" has only requirements.
function judge_steps(node,    steps, count, i) {
    count = split(PlannedSteps[node], steps, " ")
    for (i = 2; i <= count; i++)
        if (steps[i] != "host" && !((node, steps[i]) in HasResult))
            print node " has no result for the step " steps[i] "."
}
