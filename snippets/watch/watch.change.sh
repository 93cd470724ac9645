# --- State-changing functions of drift detection: findings, receipt, mail and metrics.
# $watch_found has the findings of this check, and $watch_had those of the last; "told" marks a reported one.
# Descriptor 7 holds the lock of the checks, which no program that may hang must inherit.
{!# A finding is a failure of the scheduled verify, as a line of tab-separated fields. $awk_finding_fields names
    their columns, such as STATE and STEP. $watch_metrics is node_exporter's textfile directory, and $watch_seconds
    the interval of the checks. #!}

# begin_watch: installs the script that the timer runs, and the one that removes the watch in a rollback.
begin_watch() {
    write_timer_scripts watch "watch \${*:-now}" {{ m("watch.gone") }} \
        "rm -f \"\$(cat $state_dir/watch/metrics)\" /etc/pve/local/pvegen-watch"
}

{!# Descriptor 9 is the lock of apply and rollback, which is released again at once. print_watch_status exits.
    "look" starts the last applied script, newest.sh, here with the arguments of this "watch" command. #!}
# wait_for_other_runs: waits for a running check, apply or rollback. That run may have removed the watch, or installed a
# newer script, which then takes over this check.
wait_for_other_runs() {
    private_directories /run/pvegen /var/log/pvegen
    exec 7>>/run/pvegen/watch 9>>/run/pvegen/lock
    flock 7
    flock 9
    exec 9>&-
    if [ ! -e "$state_dir/watch" ]; then print_watch_status; fi
    if [ ! -f "$script_file" ] || ! has_script_digest "$state_dir/newest.sh" "$digest"; then
        # shellcheck disable=SC2086 # there may be no step
        exec /bin/sh "$state_dir/watch/look" "$watch_word" $accepted_step
    fi
}

# begin_sharing: takes the cluster-wide lock under which a node decides which shared findings it reports. Fails without
# quorum.
begin_sharing() {
    has_quorum && within 300 lock_sharing 2>/dev/null && holds_sharing_lock=yes
}

# lock_sharing: tries to take the lock like cfs_lock in PVE/Cluster.pm: only one node can create the directory. Setting
# its time to 0 asks pmxcfs to break a lock older than two minutes, whose holder must have been killed.
lock_sharing() {
    mkdir /etc/pve/priv/lock
    if mkdir /etc/pve/priv/lock/pvegen-watch; then return 0; fi
    touch -c -d @0 /etc/pve/priv/lock/pvegen-watch
    return 1
}

# end_sharing: publishes this node's reported findings in /etc/pve, and releases the lock. It removes the lists of
# offline nodes, which assign_shared_findings has already taken into account.
end_sharing() {
    list_findings told accepted | awk -F '\t' "$awk_finding_fields"'{ print get_finding_id() }' \
        >/etc/pve/local/pvegen-watch
    if [ -z "${holds_sharing_lock:-}" ]; then return 0; fi
    for other in $other_nodes; do
        if ! is_up "${other%%=*}"; then rm -f "/etc/pve/nodes/${other%%=*}/pvegen-watch"; fi
    done
    rmdir /etc/pve/priv/lock/pvegen-watch
}

# save_findings: stores $watch_found, and publishes it to the other nodes and to node_exporter.
save_findings() {
    save_watch_state found "$watch_found"
    if [ -z "$(list_findings told)" ]; then systemctl reset-failed pvegen-watch.service 2>/dev/null; fi
    if [ -n "$other_nodes" ] && [ -n "$watch_had$watch_found" ]; then end_sharing 2>/dev/null; fi
    # The description may have named another directory before.
    watch_file=$(read_watch_state metrics)
    if [ "$watch_file" != "$watch_metrics/pvegen.prom" ]; then rm -f "$watch_file"; fi
    save_watch_state metrics "$watch_metrics/pvegen.prom"
    if [ ! -d "$watch_metrics" ]; then return 0; fi
    # Other users may write to this directory, so never follow their links.
    rm -f "$watch_metrics/pvegen.new"
    if (umask 022 && set -C && format_metrics >"$watch_metrics/pvegen.new") 2>/dev/null; then
        mv -fT "$watch_metrics/pvegen.new" "$watch_metrics/pvegen.prom"
    else
        rm -f "$watch_metrics/pvegen.new"
    fi
}

# save_watch_state NAME TEXT: stores the text in the state directory, or in /run if the disk is full. An empty text
# removes the file.
save_watch_state() {
    rm -f "/run/pvegen/watch.$1"
    # The watch may have been turned off meanwhile.
    if [ ! -d "$state_dir/watch" ]; then return 0; fi
    if [ -z "$2" ]; then
        rm -f "$state_dir/watch/$1"
    elif ! {
        printf '%s\n' "$2" >"$state_dir/watch/$1.new" && replace "$state_dir/watch/$1.new" "$state_dir/watch/$1"
    } 2>/dev/null; then
        rm -f "$state_dir/watch/$1.new"
        printf '%s\n' "$2" >"/run/pvegen/watch.$1"
    fi
}

# mail_root SUBJECT TEXT: sends the mail. Without a subject, it retries a mail that an earlier check could not send.
mail_root() {
    watch_mail=$(read_watch_state mail)
    if [ -n "$1" ]; then
        watch_mail=$(printf '%s\n' 'To: root' "Subject: $1" 'Auto-Submitted: auto-generated' 'MIME-Version: 1.0' \
            'Content-Type: text/plain; charset=UTF-8' 'Content-Transfer-Encoding: 8bit' '' "$2")
    fi

    # The unsent mail and the last error are kept for the next check.
    watch_unsent=$watch_mail watch_error=$(read_watch_state error)
    if [ -z "$watch_mail$watch_error" ]; then return 0; fi
    # If postfix cannot write to its queue, it retries forever (mail_queue_enter).
    if [ -z "$watch_mail" ] ||
        watch_error=$(printf '%s\n' "$watch_mail" | timeout -k 5 20 sendmail -i root 2>&1 7>&-); then
        # A stopped postfix also accepts the mail, and queues it until it starts.
        watch_unsent='' watch_error=$(timeout 20 mailq 2>&1 7>&- | grep -F 'Mail system is down')
        # Mail to root also waits while the notification worker is down.
        if [ -z "$watch_error" ] && is_notify_worker_down; then watch_error={{ m("watch.notify_worker_down") }}; fi
    fi
    if [ -n "$watch_unsent$watch_error" ]; then
        watch_error=$(printf '%s\n' "${watch_error:--}" | tail -n 1)
        say {{ m("watch.mail_waits", error=v("$watch_error")) }}
        if [ -n "$watch_mail" ] && send_mail_through_peer; then watch_unsent='' watch_error=''; fi
    fi
    save_watch_state mail "$watch_unsent"
    save_watch_state error "$watch_error"
}

# send_mail_through_peer: sends $watch_mail through another node, with the reason. Fails if no node can send it.
send_mail_through_peer() {
    watch_why={{ m("watch.mail_of_other", node=v("$node"), error=v("$watch_error")) }}
    watch_command="$(as_typed printf '%s\n' "$watch_mail" '' "$watch_why") | timeout -k 5 20 sendmail -i root"
    for other in $other_nodes; do
        if is_up "${other%%=*}" && ssh_to "$other" "$watch_command" >/dev/null 2>&1 7>&-; then return 0; fi
    done
    return 1
}

{!# verify's receipt has lines such as "status 1", "step NAME failed" and "digest CHECKSUM". #!}
# save_watch_receipt: writes the receipt of this check. It includes the check interval, and marks the accepted steps.
save_watch_receipt() {
    watch_receipt=/var/log/pvegen/$cluster.watch.receipt
    rm -f "$watch_receipt"
    if [ ! -e /run/pvegen/watch.receipt ]; then return 0; fi
    watch_text=$(printf '%s\n' "$watch_found" | awk -v seconds="$watch_seconds" "$awk_finding_fields"'
        part == "found" && $STATE == "accepted" { accepted[$STEP]; has_accepted = 1 }
        part == "found" && NF && $STATE != "accepted" { open[$STEP]; has_open = 1 }
        part == "found" || /^digest / { next }
        { is_all_accepted = has_accepted && !has_open }
        is_all_accepted && /^status 1$/ { $0 = "status 0" }
        /^step .* failed$/ && (is_all_accepted || $2 in accepted && !($2 in open)) { sub(/failed$/, "accepted") }
        { print }
        END { print "watch " seconds }' FS='\t' part=found - FS=' ' part=receipt /run/pvegen/watch.receipt)
    watch_sum=$(printf '%s\n' "$watch_text" | sha256sum | short_digest)
    if (umask 077 && printf '%s\n' "$watch_text" "digest $watch_sum" 2>/dev/null >"$watch_receipt.new"); then
        mv -fT "$watch_receipt.new" "$watch_receipt" && rm -f /run/pvegen/watch.receipt
    else
        rm -f "$watch_receipt.new"
    fi
}
