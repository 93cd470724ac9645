# --- A scheduled check. Each finding is one line with these fields, separated by tabs:
#   SINCE STATE STEP TEXT DIFF FOUND HELP KIND ID
# STEP, ID and DIFF identify a finding; its text does not. Findings stored by pvegen 0.3.0 have no ID. STATE is one of:
#   new       not reported yet
#   shared    not reported yet, and other nodes see it too
#   told      reported by this node
#   left      left to another node, which reports it
#   accepted  accepted by an administrator
# KIND is "aborted" if verify did not finish, and otherwise empty.
# $watch_found has the findings of this check, $watch_had those of the last, and $watch_first those that a repeated
# check must confirm. Descriptor 7 holds the lock of the checks.

# shellcheck disable=SC2016 # for awk
awk_finding_fields='
    BEGIN { SINCE = 1; STATE = 2; STEP = 3; TEXT = 4; DIFF = 5; FOUND = 6; HELP = 7; KIND = 8; ID = 9 }
    function get_finding_id() { return $ID == "" ? $TEXT : $ID }
'

# run_watch_check: runs a check, and reports what has changed. Exits with 1 while a reported finding is unresolved.
run_watch_check() {
    wait_for_other_runs
    pause_during_upgrade
    watch_last=$(get_last_check_time)
    collect_findings
    watch_first=$(list_findings new shared)
    # Wait and check again, so that a reboot or an update raises no alert. A manual check reports at once.
    if [ -n "$watch_first" ] && is_scheduled_check; then
        say {{ m("watch.again", minutes=v("$watch_minutes")) }}
        exec 7>&-
        sleep "${watch_minutes}m"
        wait_for_other_runs
        pause_during_upgrade
        collect_findings
    fi
    if [ -n "$(list_findings shared)" ]; then
        if begin_sharing; then
            assign_shared_findings new told
        elif does_peer_report; then
            assign_shared_findings left left
        else
            assign_shared_findings new left
        fi
    fi
    report_findings "$watch_last"
    save_findings
    save_watch_receipt
    if [ -n "$(list_findings told)$(read_watch_state error)" ]; then exit 1; fi
    exit 0
}

# collect_findings [STEP]: runs verify, for all steps or for one, and sets $watch_found to the findings.
collect_findings() {
    watch_had=$(read_watch_state found)
    # The time limit turns a hang into a finding.
    watch_found=$(
        printf '%s\n' "${watch_first:-}" "$watch_had"
        watching=yes timeout -k 60 30m /bin/sh "$script_file" verify --tap ${1:+--only "$1"} \
            --receipt "/run/pvegen/watch.receipt${1:+.$1}" 7>&-
    )
    watch_found=$(printf '%s\n' "$watch_found" | parse_findings)
    # While /etc/pve hangs, the node cannot coordinate with the others.
    if pve_answers 10 7>&-; then assign_shared_findings shared shared; else other_nodes=''; fi
}

# read_watch_state NAME: prints the text that an earlier check has stored under this name.
read_watch_state() {
    if [ -e "/run/pvegen/watch.$1" ]; then cat "/run/pvegen/watch.$1"; else cat "$(existing "$state_dir/watch/$1")"; fi
}

# list_findings STATE...: prints the findings in $watch_found that have one of these states.
list_findings() {
    printf '%s\n' "$watch_found" | awk -F '\t' -v states=" $* " "$awk_finding_fields"'index(states, " " $STATE " ")'
}

{!# TAP is the Test Anything Protocol, in which verify prints its results. $awk_tap parses each line, and sets
    TapKind:
      subtest  the step TapStep begins
      point    a result: TapIsOk, its text TapResult, its fault ID TapId, and TapDirective with TapReason if skipped
      detail   a line TapText of that result's diff, found value or help; TapKey says which
      plan     the final count of a complete run
      bail     the run was aborted, for the reason TapText
    $cluster_steps lists the steps for cluster-wide objects. with_old_failure_texts lets is_same_failure recognize
    the findings that older releases have stored. #!}
# parse_findings <FINDINGS-AND-TAP: prints a finding for each failure in the TAP. An earlier finding keeps its state,
# unless its diff has changed. A repeated check adds no findings, and an aborted one removes none. Neither does a step
# that has skipped a difference because of an upgrade.
parse_findings() {
    # shellcheck disable=SC2016 # for awk
    with_old_failure_texts \
        awk -F '\t' -v OFS='\t' -v now="$(date '+%Y-%m-%d %H:%M')" -v is_repeated="${watch_first:+yes}" \
        -v others="$(printf '%s\n' "$other_nodes" | sed 's/=[^ ]*//g; s/ /|/g')" \
        -v cluster_steps=" $cluster_steps " -v deferred={{ m("upgrade.deferred") }} \
        -v cut_off={{ m("watch.cut_off_failed") }} "$awk_finding_fields$awk_is_same_failure"'
        function begin_finding(its_step, its_text, its_id) {
            end_finding()
            step = its_step; what = its_text; state = "new"; kind = ""
            id = its_id == "" ? what : its_id
        }
        function end_finding(    diff, since, is_known, i) {
            # Each further dead link is a new fault. Other found values may change with every check.
            diff = text["diff"] (id == "links.work" ? text["found"] : "")
            since = now
            for (i = 1; what != "" && i <= count; i++) {
                if (old_step[i] != step || !is_same_failure(id, old_id[i])) continue
                is_replaced[i] = 1
                since = old_since[i]
                if (old_diff[i] == diff) { state = old_state[i]; is_known = 1 }
            }
            if (what != "" && !seen[step, id]++ && (is_known || !is_repeated))
                print since, state, step, what, diff, text["found"], text["help"], kind, id
            what = ""
            split("", text)
        }
        # Other nodes also see a fault of the cluster, and one that names another node.
        function is_shared() {
            if (id ~ /^(health[.]ha_(disarmed|maintenance)|ha[.]error|ceph[.]|backup[.]missing_guest|storage[.]missing_target)/) return 1
            return index(cluster_steps, " " step " ") || id ~ /^(cluster[.]in_quorum|watch[.]up|guest[.]orphaned)[|]/ ||
                id ~ /^(links[.](work|loaded)|peers[.](authkey|clock))$/ ||
                step ~ /^(manager|watch)$/ && others != "" && id ~ "(^|[ =])(" others ")([ |]|$)"
        }
        # An earlier finding starts with its date.
        /^[0-9]+-/ {
            old_line[++count] = $0
            old_since[count] = $SINCE; old_state[count] = $STATE; old_step[count] = $STEP; old_diff[count] = $DIFF
            old_id[count] = get_finding_id()
            next
        }
        { gsub(/\t/, " ") }
        '"$awk_tap"'
        TapKind == "subtest" { is_complete = 0 }
        TapKind == "plan" { is_complete = 1 }
        TapKind == "point" && TapIsOk { end_finding() }
        TapKind == "point" && (TapDirective " " TapReason) == deferred { has_deferred[TapStep] = 1 }
        TapKind == "point" && !TapIsOk {
            gsub(/\\/, "", TapResult)
            gsub(/\\/, "", TapId)
            # A requirement begins with the name of its step, and concerns only this node.
            colon = TapStep == "requirements" ? index(TapResult, ": ") : 0
            if (colon) begin_finding(substr(TapResult, 1, colon - 1), substr(TapResult, colon + 2), TapId)
            else begin_finding(TapStep, TapResult, TapId)
            if (!colon && is_shared()) state = "shared"
        }
        TapKind == "detail" { text[TapKey] = text[TapKey] (text[TapKey] == "" ? "" : "; ") TapText }
        TapKind == "bail" { begin_finding("watch", TapText, ""); kind = "aborted"; has_bailed_out = 1 }
        END {
            if (!is_complete && !has_bailed_out) {
                begin_finding("watch", cut_off, "watch.cut_off")
                kind = "aborted"
            }
            end_finding()
            for (i = count; i > 0; i--) {
                if (is_replaced[i] || is_complete && !has_deferred[old_step[i]]) continue
                if (!seen[old_step[i], old_id[i]]++ && old_state[i] !~ /^(new|shared)$/) print old_line[i]
            }
        }'
}

# assign_shared_findings UNREPORTED OFFLINE: sets the state of the shared findings from the lists in /etc/pve. A finding
# that another node has reported becomes "left", or OFFLINE if that node is offline. All others become UNREPORTED.
assign_shared_findings() {
    online_lists='' offline_lists=''
    for other in $other_nodes; do
        reported_list=$(existing "/etc/pve/nodes/${other%%=*}/pvegen-watch")
        if has_quorum && ! is_up "${other%%=*}"; then
            offline_lists="$offline_lists $reported_list"
        else
            online_lists="$online_lists $reported_list"
        fi
    done
    # shellcheck disable=SC2016,SC2086 # awk text, and lists of files
    watch_found=$(printf '%s\n' "$watch_found" | with_old_failure_texts \
        awk -F '\t' -v OFS='\t' -v unreported="$1" "$awk_finding_fields$awk_is_same_failure"'
        list_state != "" { reported[++count] = $0; state[count] = list_state; next }
        $STATE ~ /^(shared|left)$/ {
            $STATE = unreported
            for (i = 1; i <= count; i++) if (is_same_failure(get_finding_id(), reported[i])) $STATE = state[i]
        }
        { print }' list_state="$2" $offline_lists list_state=left $online_lists list_state= -)
}

{!# $watch_before lists the nodes that take precedence over this one in reporting. #!}
# does_peer_report: returns whether another node reports for this one, which has no quorum. That is a node with quorum
# or, if there is none, an earlier node of the description.
does_peer_report() {
    for other in $other_nodes; do
        peer_view=$(ssh_to "$other" timeout 9 cat /etc/pve/.members 2>/dev/null 7>&- | parse_members)
        if is_quorate_view "$peer_view"; then return 0; fi
        if [ -n "$peer_view" ] && is_word "${other%%=*}" "$watch_before"; then return 0; fi
    done
    return 1
}
