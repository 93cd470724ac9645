# --- Postfix's queue. The node's own mail cannot report that it is stuck.

# expect_mail_delivery: reports mail that Postfix has not delivered for four hours, which outlasts greylisting. Without
# a relay host that is only a warning: the site may not rely on mail.
expect_mail_delivery() {
    if ! is_applying && ! is_verifying; then return 0; fi
    if ! command -v mailq >/dev/null; then return 0; fi
    if mail_queue=$(timeout 20 mailq 2>&1 </dev/null 7>&-); then
        delivery_problem=$(printf '%s\n' "$mail_queue" 2>/dev/null | describe_stuck_mail "$(list_recent_hours)")
    else
        delivery_problem=${mail_queue:-mailq: timeout}
    fi
    if [ -z "$delivery_problem" ]; then return 0; fi
    delivery_problem=$(printf '%s\n' "$delivery_problem" | hide_secrets text)
    if has_relay_host; then
        fail_or_warn health {{ fault("watch.mail_stuck") }} "$delivery_problem" {{ m("watch.mail_stuck_do") }}
    else
        note_warning {{ m("watch.mail_stuck_without_relay", reason=v("$delivery_problem")) }}
    fi
}

# list_recent_hours: prints the present hour and the last four, as in "Jan 5 17|Jan 5 16|". mailq shows no year.
list_recent_hours() {
    printf '%s hours ago\n' 0 1 2 3 4 | LC_ALL=C date -f - '+%b %-d %H' | tr '\n' '|'
}

# describe_stuck_mail RECENT-HOURS <MAILQ: prints the arrival time of the first older mail, with Postfix's reason. An
# entry starts like "4F1A2100C3* 912 Tue Jan  5 17:58:20 SENDER" (showq_message in showq_compat.c). The sender of an
# alert can be configured, so only bounces are ignored.
describe_stuck_mail() {
    awk -v recent="|$1" '
        /Mail system is down/ { reason = "Mail system is down" }
        /^[0-9A-Za-z]+[*!]? +[0-9]+ / && $6 ~ /^[0-9:]+$/ && arrival == "" {
            is_recent = index(recent, "|" $4 " " ($5 + 0) " " substr($6, 1, 2) "|")
            if (!is_recent && $7 != "MAILER-DAEMON") arrival = $4 " " $5 " " $6
            next
        }
        arrival != "" && NF == 0 { exit }
        arrival != "" && sub(/^ *[(]/, "") { sub(/[)]$/, ""); reason = $0; exit }
        END { if (arrival != "") print arrival (reason == "" ? "" : ": " reason) }'
}

# has_relay_host: returns whether the last relayhost in main.cf has a value. An indented line continues the last one.
has_relay_host() {
    awk '
        /^[ \t]*(#|$)/ { next }
        /^[^ \t]/ { is_relay = sub(/^relayhost[ \t]*=/, ""); if (is_relay) value = "" }
        is_relay { value = value $1 }
        END { exit value == "" }' "$(existing /etc/postfix/main.cf)"
}
