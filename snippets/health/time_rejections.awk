# Prints why chronyd does not use each of its sources, as "KIND SERVER [DETAIL]". The input is chronyc's CSV reports,
# each line after the name of its kind. See process_cmd_selectdata and process_cmd_ntpdata in chrony's client.c.
# chrony 3 has neither names nor selections.

BEGIN {
    # The legend of "chronyc selectdata -v".
    Reason["N"] = "noselect"
    Reason["M"] = "missing samples"
    Reason["~"] = "jittery"
    Reason["w"] = Reason["W"] = "waits for others"
    Reason["S"] = "stale"
    Reason["O"] = "orphan"
    Reason["T"] = "not trusted"
    Reason["x"] = "falseticker"
    # chronyd keeps a source selected whose replies fail its tests, such as the one for a loop.
    Reason["*"] = "no usable replies"
}

# Both reports list all sources in the same order.
$1 == "name" { Name[++Names] = $4 }
$1 == "selection" {
    Address = $3 # "ID#..." while the name is unresolved
    State[Address] = $2
    Selections++
    if (Address ~ /^ID#/ && !Reported[Name[Selections]]++) print "unresolved", Name[Selections]
}

# The last valid reply. NTP tests 6 and 7 fail if the server says that it has no time (process_response in ntp_core.c).
$1 == "reply" { Address = $2; RootDelay = $15; RootDispersion = $16; Tests5To7 = $26; ValidReplies = $34 }
$1 == "reply" && ValidReplies > 0 {
    Distance[Address] = RootDelay / 2 + RootDispersion
    IsUnsynchronized[Address] = Tests5To7 !~ /11$/
}

$1 == "source" {
    SourceState = $3; Address = $4; Reach = $7
    print_rejection(Address, (Address in State) ? State[Address] : SourceState, Reach)
}

# The state "s" (unsynchronised) cannot be trusted: chrony 4.3 also gives it to a server that has never answered.
function print_rejection(server, state, reach) {
    if (IsUnsynchronized[server]) print "unsynchronized", server
    else if (reach == 0) print "silent", server
    else if (state == "d") printf "distance %s %.1f\n", server, Distance[server]
    else print "other", server, ((state in Reason) ? Reason[state] : state)
}
