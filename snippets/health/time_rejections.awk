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
    State[$3] = $2
    Selections++
    if ($3 ~ /^ID#/ && !Reported[Name[Selections]]++) print "unresolved", Name[Selections]
}

# The last valid reply. NTP tests 6 and 7 fail if the server says that it has no time (process_response in ntp_core.c).
$1 == "reply" && $34 > 0 {
    Distance[$2] = $15 / 2 + $16
    IsUnsynchronized[$2] = $26 !~ /11$/
}

$1 == "source" { print_rejection($4, ($4 in State) ? State[$4] : $3, $7) }

# The state "s" (unsynchronised) cannot be trusted: chrony 4.3 also gives it to a server that has never answered.
function print_rejection(server, state, reach) {
    if (IsUnsynchronized[server]) print "unsynchronized", server
    else if (reach == 0) print "silent", server
    else if (state == "d") printf "distance %s %.1f\n", server, Distance[server]
    else print "other", server, ((state in Reason) ? Reason[state] : state)
}
