# --- What a look says: to its journal, to root by mail, and to node_exporter

# tell_change: says what was found. Root hears once of what is new, and once that all is well again.
tell_change() {
    watch_steps=$(found_as new | mark_outages | awk -F '\t' '$8 != "outage" { print $3 }' | sort -u | paste -s -d ' ' -)
    watch_outages=$(found_as new | mark_outages | summarize_outages)
    watch_subject='' watch_remark='' watch_shown=$watch_found
    watch_title={{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call="watch") }}
    if [ -n "$watch_steps$watch_outages" ]; then
        set_alert_headings
        if [ -n "$watch_last" ]; then watch_remark={{ m("watch.since", time=v("$watch_last")) }}; fi
        watch_found=$(printf '%s\n' "$watch_found" | sed 's/\tnew\t/\ttold\t/')
        watch_shown=$(found_as told)
    elif [ -z "$(found_as told)" ] && printf '%s\n' "$watch_had" | cut -f 2 | grep -q -x told; then
        watch_subject={{ m("watch.subject_well", node=v("$node"), cluster=v("$cluster")) }}
        watch_title={{ m("watch.well", node=v("$node"), cluster=v("$cluster")) }}
        watch_shown=$(printf '%s\n' "$watch_had" | sed -n 's/\ttold\t/\tgone\t/p')
    fi
    watch_text=$(report "$watch_title" "$watch_shown" "$watch_remark")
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

# can_apply_help: returns whether apply corrects a reported finding. All other findings carry their own advice.
can_apply_help() {
    found_as told | awk -F '\t' '
        $7 $8 == "" || $9 == "net.runs" { found = 1 }
        END { exit !found }'
}

# last_look: prints when the last look has ended; nothing where apply has run since.
last_look() {
    watch_ended=$(cat "/var/log/pvegen/$cluster.watch.receipt" /run/pvegen/watch.receipt 2>/dev/null |
        sed -n 's/^ended \([0-9]*\) .*/@\1/p' | head -n 1)
    if [ -n "$watch_ended" ]; then date -d "$watch_ended" '+%Y-%m-%d %H:%M'; fi
}

# report TITLE LINES [REMARK]: prints what was found, and what to type, as a terminal would show it.
report() {
    call=verify text=screen quiet=yes
    {
        printf 'TAP version 14\n# %s\n' "$1"
        printf '%s\n' "$2" | mark_outages | as_tap
        if [ -n "${3:-}" ]; then printf '# %s\n' "$3"; fi
        if can_apply_help; then
            printf '# %s\n' {{ m("watch.differs", again=v("$again")) }} {{ m("watch.mend", again=v("$again")) }}
        fi
        if [ -n "$(found_as told)" ]; then
            printf '# %s\n' {{ m("watch.accept", again=v("$again")) }} {{ m("watch.once") }}
        elif [ -n "$watch_found" ]; then
            printf '# %s\n' {{ m("watch.else") }}
        else
            printf '# %s\n' {{ m("end.verify") }}
        fi
    } | people
}

# as_tap <LINES: prints TAP of things as they are kept. What files hold is not shown.
as_tap() {
    awk -F '\t' -v accepted={{ m("watch.accepted") }} -v left={{ m("watch.left") }} \
        -v resolved={{ m("watch.resolved") }} '
        function detail(key, text) { if (text != "") print "      " key ": |2\n        " text }
        NF { print "# Subtest: " $3 }
        $2 == "accepted" { print "    ok 1 - " $4 " # SKIP " accepted " (" $1 ")" }
        $2 == "left" { print "    ok 1 - " $4 " # SKIP " left " (" $1 ")" }
        $2 == "gone" { print "    ok 1 - changed: " resolved ": " $4 " (" $1 ")\nok 1 - " $3 }
        $2 == "told" { print "    not ok 1 - " $4 " (since " $1 ")"; detail("found", $6); detail("help", $7) }'
}

# tell_watch: says what the last look has found.
tell_watch() {
    watch_last=$(last_look)
    if [ ! -e "$state_dir/watch" ]; then
        say {{ m("watch.off", again=v("$again")) }}
    elif [ -z "$watch_last" ]; then
        say {{ m("watch.no_look", again=v("$again")) }}
    else
        watch_found=$(kept_text found)
        watch_error=$(kept_text error)
        report {{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call="watch") }} "$watch_found" \
            {{ m("watch.last", time=v("$watch_last")) }}
        if [ -n "$watch_error" ]; then say {{ m("watch.mail_waits", error=v("$watch_error")) }}; fi
        if [ -z "$(found_as told)$watch_error" ]; then exit 0; fi
    fi
    exit 1
}

# accept_step STEP: takes what of the step is not as described now for right, until it is so in another way.
accept_step() {
    wait_for_turn
    look_here "$1"
    watch_accepted=$(printf '%s\n' "$watch_found" | awk -F '\t' -v OFS='\t' -v step="$1" '
        $3 == step { $2 = "accepted"; print }')
    watch_why=$(found_as new | awk -F '\t' '$3 == "watch" { print $4 }')
    if [ -z "$watch_accepted" ] && [ -n "$watch_why" ]; then
        say {{ m("watch.not_seen", why=v("$watch_why")) }}
        exit 1
    elif [ -z "$watch_accepted" ]; then
        say {{ m("watch.nothing_to_accept", step=v("$1")) }}
        return 0
    fi
    watch_found=$(
        printf '%s\n' "$watch_had" | awk -F '\t' -v step="$1" 'NF && $3 != step'
        printf '%s\n' "$watch_accepted"
    )
    keep_found
    report {{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call="watch") }} "$watch_found"
}

# metrics_text: prints what node_exporter is told. What a person has accepted, or another node tells, is no fault here.
metrics_text() {
    watch_bad=$(found_as told | cut -f 3 | tr '\n' ' ')
    if [ -n "$watch_bad" ]; then watch_as=0; else watch_as=1; fi
    printf 'pvegen_as_described{cluster="%s"} %s\n' "$cluster" "$watch_as"
    printf 'pvegen_last_look_seconds{cluster="%s"} %s\n' "$cluster" "$(date +%s)"
    for certificate in $(pve_answers 2 7>&- && echo /etc/pve/local/pve*-ssl.pem); do
        if [ ! -e "$certificate" ]; then continue; fi
        watch_end=$(openssl x509 -noout -enddate -in "$certificate")
        watch_end=$((($(date -d "${watch_end#*=}" +%s) - $(date +%s)) / 86400))
        printf 'pvegen_certificate_days{cluster="%s",file="%s"} %s\n' "$cluster" "${certificate##*/}" "$watch_end"
    done
    for watch_step in $step_names; do
        if is_word "$watch_step" "$watch_bad"; then watch_as=0; else watch_as=1; fi
        printf 'pvegen_step_as_described{cluster="%s",step="%s"} %s\n' "$cluster" "$watch_step" "$watch_as"
    done
}
