# --- The output of a check: to the journal, by mail to root, and for node_exporter.
# $watch_found has the findings of this check, and $watch_had those of the last. A finding's STATE is new, told
# (reported), left (to another node) or accepted. "gone" marks a resolved one in a report.
{!# A finding is a failure of verify, with the tab-separated fields SINCE STATE STEP TEXT DIFF FOUND HELP KIND ID.
    $awk_finding_fields defines these column names. Descriptor 7 holds the lock of the checks. #!}

# report_findings LAST-CHECK-TIME: prints the findings. Root gets one mail about new ones, and one when all are gone.
report_findings() {
    watch_steps=$(list_findings new | mark_outages |
        awk -F '\t' "$awk_finding_fields"'$KIND != "outage" { print $STEP }' | sort -u | paste -s -d ' ' -)
    watch_outages=$(list_findings new | mark_outages | summarize_outages)
    watch_subject='' watch_remark='' watch_shown=$watch_found
    watch_title={{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call="watch") }}
    if [ -n "$watch_steps$watch_outages" ]; then
        set_alert_headings
        if [ -n "$1" ]; then watch_remark={{ m("watch.since", time=v("$1")) }}; fi
        watch_found=$(printf '%s\n' "$watch_found" | sed 's/\tnew\t/\ttold\t/')
        watch_shown=$(list_findings told)
    elif [ -z "$(list_findings told)" ] && printf '%s\n' "$watch_had" | cut -f 2 | grep -q -x told; then
        watch_subject={{ m("watch.subject_well", node=v("$node"), cluster=v("$cluster")) }}
        watch_title={{ m("watch.well", node=v("$node"), cluster=v("$cluster")) }}
        watch_shown=$(printf '%s\n' "$watch_had" | sed -n 's/\ttold\t/\tgone\t/p')
    fi
    watch_text=$(print_watch_report "$watch_title" "$watch_shown" "$watch_remark")
    printf '%s\n' "$watch_text"
    mail_root "$watch_subject" "$watch_text"
}

# set_alert_headings: sets the subject and the title of a mail about $watch_outages and the drift in $watch_steps.
set_alert_headings() {
    watch_title={{ m("watch.worse", node=v("$node"), cluster=v("$cluster")) }}
    if [ -z "$watch_outages" ]; then
        watch_subject={{ m("watch.subject", node=v("$node"), cluster=v("$cluster"), steps=v("$watch_steps")) }}
    elif [ -n "$watch_steps" ]; then
        watch_subject={{ m("watch.subject_both", node=v("$node"), cluster=v("$cluster"), faults=v("$watch_outages"), steps=v("$watch_steps")) }}
    else
        watch_subject={{ m("watch.subject_outage", node=v("$node"), cluster=v("$cluster"), faults=v("$watch_outages")) }}
        watch_title={{ m("watch.outage", node=v("$node"), cluster=v("$cluster")) }}
    fi
}

# can_apply_help: returns whether apply corrects a reported finding. All other findings carry their own advice. A
# script of another build must not be applied.
can_apply_help() {
    list_findings told | awk -F '\t' "$awk_finding_fields"'
        ($HELP == "" && $KIND == "") || $ID == "net.runs" { is_drift = 1 }
        $ID ~ /^build[.](other|unrecorded)/ { is_other_build = 1 }
        END { exit !is_drift || is_other_build }'
}

# get_last_check_time: prints when the last check ended; nothing if apply has run since.
get_last_check_time() {
    watch_ended=$(cat "/var/log/pvegen/$cluster.watch.receipt" /run/pvegen/watch.receipt 2>/dev/null |
        sed -n 's/^ended \([0-9]*\) .*/@\1/p' | head -n 1)
    if [ -n "$watch_ended" ]; then date -d "$watch_ended" '+%Y-%m-%d %H:%M'; fi
}

{!# The report is built as TAP (Test Anything Protocol), so that verify's formatter can print it. $call, $text and
    $quiet are the settings of that formatter. #!}
# print_watch_report TITLE FINDINGS [REMARK]: prints the findings and the commands to run, formatted for a terminal.
print_watch_report() {
    call=verify text=screen quiet=yes
    {
        printf 'TAP version 14\n# %s\n' "$1"
        printf '%s\n' "$2" | mark_outages | format_findings_as_tap
        if [ -n "${3:-}" ]; then printf '# %s\n' "$3"; fi
        if can_apply_help; then
            printf '# %s\n' {{ m("watch.differs", again=v("$again")) }} {{ m("watch.mend", again=v("$again")) }}
        fi
        if [ -n "$(list_findings told)" ]; then
            printf '# %s\n' {{ m("watch.accept", again=v("$again")) }} {{ m("watch.once") }}
        elif [ -n "$watch_found" ]; then
            printf '# %s\n' {{ m("watch.else") }}
        else
            printf '# %s\n' {{ m("end.verify") }}
        fi
    } | hide_secrets text | convert_tap_to_text
}

# format_findings_as_tap <FINDINGS: prints the findings as TAP. Diffs are left out, because they contain file contents.
format_findings_as_tap() {
    awk -F '\t' -v accepted={{ m("watch.accepted") }} -v left={{ m("watch.left") }} \
        -v resolved={{ m("watch.resolved") }} "$awk_finding_fields"'
        function detail(key, text) { if (text != "") print "      " key ": |2\n        " text }
        NF { print "# Subtest: " $STEP }
        $STATE == "accepted" { print "    ok 1 - " $TEXT " # SKIP " accepted " (" $SINCE ")" }
        $STATE == "left" { print "    ok 1 - " $TEXT " # SKIP " left " (" $SINCE ")" }
        $STATE == "gone" { print "    ok 1 - changed: " resolved ": " $TEXT " (" $SINCE ")\nok 1 - " $STEP }
        $STATE == "told" {
            print "    not ok 1 - " $TEXT " (since " $SINCE ")"
            detail("found", $FOUND)
            detail("help", $HELP)
        }'
}

# print_watch_status: prints the result of the last check, and exits.
print_watch_status() {
    last_check_time=$(get_last_check_time)
    if [ ! -e "$state_dir/watch" ]; then
        say {{ m("watch.off", again=v("$again")) }}
    elif [ -z "$last_check_time" ]; then
        say {{ m("watch.no_look", again=v("$again")) }}
    else
        watch_found=$(read_watch_state found)
        watch_error=$(read_watch_state error)
        print_watch_report {{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call="watch") }} "$watch_found" \
            {{ m("watch.last", time=v("$last_check_time")) }}
        if [ -n "$watch_error" ]; then say {{ m("watch.mail_waits", error=v("$watch_error")) }}; fi
        if [ -z "$(list_findings told)$watch_error" ]; then exit 0; fi
    fi
    exit 1
}

# accept_step STEP: accepts the step's current findings, until they change.
accept_step() {
    wait_for_other_runs
    collect_findings "$1"
    watch_accepted=$(printf '%s\n' "$watch_found" | awk -F '\t' -v OFS='\t' -v step="$1" "$awk_finding_fields"'
        $STEP == step { $STATE = "accepted"; print }')
    # A check that was aborted leaves a finding for the step "watch".
    watch_why=$(list_findings new | awk -F '\t' "$awk_finding_fields"'$STEP == "watch" { print $TEXT }')
    if [ -z "$watch_accepted" ] && [ -n "$watch_why" ]; then
        say {{ m("watch.not_seen", why=v("$watch_why")) }}
        exit 1
    elif [ -z "$watch_accepted" ]; then
        say {{ m("watch.nothing_to_accept", step=v("$1")) }}
        return 0
    fi
    watch_found=$(
        printf '%s\n' "$watch_had" | awk -F '\t' -v step="$1" "$awk_finding_fields"'NF && $STEP != step'
        printf '%s\n' "$watch_accepted"
    )
    save_findings
    print_watch_report {{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call="watch") }} "$watch_found"
}

# format_metrics: prints the metrics for node_exporter. Findings that are accepted, or left to another node, do not
# count.
format_metrics() {
    drifted_steps=$(list_findings told | cut -f 3 | tr '\n' ' ')
    if [ -n "$drifted_steps" ]; then metric_value=0; else metric_value=1; fi
    printf 'pvegen_as_described{cluster="%s"} %s\n' "$cluster" "$metric_value"
    printf 'pvegen_last_look_seconds{cluster="%s"} %s\n' "$cluster" "$(date +%s)"
    for certificate in $(pve_answers 2 7>&- && echo /etc/pve/local/pve*-ssl.pem); do
        if [ ! -e "$certificate" ]; then continue; fi
        watch_end=$(openssl x509 -noout -enddate -in "$certificate")
        watch_end=$((($(date -d "${watch_end#*=}" +%s) - $(date +%s)) / 86400))
        printf 'pvegen_certificate_days{cluster="%s",file="%s"} %s\n' "$cluster" "${certificate##*/}" "$watch_end"
    done
    for watch_step in $step_names; do
        if is_word "$watch_step" "$drifted_steps"; then metric_value=0; else metric_value=1; fi
        printf 'pvegen_step_as_described{cluster="%s",step="%s"} %s\n' "$cluster" "$watch_step" "$metric_value"
    done
}
