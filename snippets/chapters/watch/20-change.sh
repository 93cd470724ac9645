# --- What a look writes: what it has found, a receipt, a mail, a file for node_exporter

# begin_watch: puts into the store what the timer runs, and what ends the watch when that is rolled back.
begin_watch() {
    (umask 077 && mkdir -p "$state_dir/watch") || cannot_write "$state_dir"
    cat >"$state_dir/watch/look" <<END || cannot_write "$state_dir"
# The script that apply has run here last looks. Where that has no watch any more, it ends.
grep -q '^# CHAPTER watch ' $state_dir/newest.sh
if [ \$? != 1 ]; then exec /bin/sh $state_dir/newest.sh watch \${*:-now}; fi
echo {{ m("watch.gone") }}
/bin/sh $state_dir/watch/end by-itself
rm -f /etc/systemd/system/pvegen-watch.*
END
    cat >"$state_dir/watch/end" <<END || cannot_write "$state_dir"
systemctl stop pvegen-watch.timer
systemctl disable pvegen-watch.timer
[ "\$1" ] || systemctl stop pvegen-watch.service
systemctl reset-failed pvegen-watch.service
rm -f "\$(cat $state_dir/watch/metrics)" /etc/pve/local/pvegen-watch
rm -f /var/lib/systemd/timers/stamp-pvegen-watch.timer /run/pvegen/watch.*
rm -rf $state_dir/watch
END
}

# wait_for_turn: lets another look, and whatever changes this node, come to its end first. That may have ended the
# watch, or be another build, which looks from then on.
wait_for_turn() {
    private_directories /run/pvegen /var/log/pvegen
    exec 7>>/run/pvegen/watch 9>>/run/pvegen/lock
    flock 7
    flock 9
    exec 9>&-
    if [ ! -e "$state_dir/watch" ]; then tell_watch; fi
    if [ ! -f "$script_file" ] || ! grep -q -F -x "digest='$digest'" "$state_dir/newest.sh"; then
        # shellcheck disable=SC2086 # there may be no step
        exec /bin/sh "$state_dir/watch/look" "$watch_word" $accepted_step
    fi
}

# begin_sharing: has one node at a time decide what it tells of what several see. False without quorum.
begin_sharing() {
    has_quorum && within 300 lock_sharing 2>/dev/null && watch_shares=yes
}

# lock_sharing: takes the lock, as cfs_lock in PVE/Cluster.pm does: only one node can make the folder. This time of 1970
# asks pmxcfs to end the lock of a node that has had it for two minutes, and so was killed.
lock_sharing() {
    mkdir /etc/pve/priv/lock
    if mkdir /etc/pve/priv/lock/pvegen-watch; then return 0; fi
    touch -c -d @0 /etc/pve/priv/lock/pvegen-watch
    return 1
}

# end_sharing: leaves in /etc/pve what this node tells, and lets the next one decide. What nodes that are off had told
# it has looked through by then.
end_sharing() {
    found_as told accepted | awk -F '\t' '{ print $9 == "" ? $4 : $9 }' >/etc/pve/local/pvegen-watch
    if [ -z "${watch_shares:-}" ]; then return 0; fi
    for other in $other_nodes; do
        if ! is_up "${other%%=*}"; then rm -f "/etc/pve/nodes/${other%%=*}/pvegen-watch"; fi
    done
    rmdir /etc/pve/priv/lock/pvegen-watch
}

# keep_found: keeps $watch_found, and tells other nodes and node_exporter.
keep_found() {
    keep_text found "$watch_found"
    if [ -z "$(found_as told)" ]; then systemctl reset-failed pvegen-watch.service 2>/dev/null; fi
    if [ -n "$other_nodes" ] && [ -n "$watch_had$watch_found" ]; then end_sharing 2>/dev/null; fi
    # The description may have named another directory before.
    watch_file=$(kept_text metrics)
    if [ "$watch_file" != "$watch_metrics/pvegen.prom" ]; then rm -f "$watch_file"; fi
    keep_text metrics "$watch_metrics/pvegen.prom"
    if [ ! -d "$watch_metrics" ]; then return 0; fi
    # Others may write there: nothing of theirs is followed.
    rm -f "$watch_metrics/pvegen.new"
    if (umask 022 && set -C && metrics_text >"$watch_metrics/pvegen.new") 2>/dev/null; then
        mv -fT "$watch_metrics/pvegen.new" "$watch_metrics/pvegen.prom"
    else
        rm -f "$watch_metrics/pvegen.new"
    fi
}

# keep_text NAME TEXT: keeps it in the store; where that has no room, until the next boot. An empty one is removed.
keep_text() {
    rm -f "/run/pvegen/watch.$1"
    # Somebody may have ended the watch meanwhile.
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

# mail_root SUBJECT TEXT: sends it; without a subject what an earlier look could not send.
mail_root() {
    watch_mail=$(kept_text mail)
    if [ -n "$1" ]; then
        watch_mail=$(printf '%s\n' 'To: root' "Subject: $1" 'Auto-Submitted: auto-generated' 'MIME-Version: 1.0' \
            'Content-Type: text/plain; charset=UTF-8' 'Content-Transfer-Encoding: 8bit' '' "$2")
    fi
    watch_unsent=$watch_mail watch_error=$(kept_text error)
    if [ -z "$watch_mail$watch_error" ]; then return 0; fi
    # Where postfix cannot write its queue it tries for ever (mail_queue_enter).
    if [ -z "$watch_mail" ] ||
        watch_error=$(printf '%s\n' "$watch_mail" | timeout -k 5 20 sendmail -i root 2>&1 7>&-); then
        # One that does not run has taken it, too, and keeps it until it does.
        watch_unsent='' watch_error=$(timeout 20 mailq 2>&1 7>&- | grep -F 'Mail system is down')
    fi
    if [ -n "$watch_unsent$watch_error" ]; then
        watch_error=$(printf '%s\n' "${watch_error:--}" | tail -n 1)
        say {{ m("watch.mail_waits", error=v("$watch_error")) }}
        if [ -n "$watch_mail" ] && mail_by_others; then watch_unsent='' watch_error=''; fi
    fi
    keep_text mail "$watch_unsent"
    keep_text error "$watch_error"
}

# mail_by_others: has another node send $watch_mail, with the reason; false where none can.
mail_by_others() {
    watch_why={{ m("watch.mail_of_other", node=v("$node"), error=v("$watch_error")) }}
    watch_command="$(as_typed printf '%s\n' "$watch_mail" '' "$watch_why") | timeout -k 5 20 sendmail -i root"
    for other in $other_nodes; do
        if is_up "${other%%=*}" && ssh_to "$other" "$watch_command" >/dev/null 2>&1 7>&-; then return 0; fi
    done
    return 1
}

# keep_receipt: leaves the receipt of this look, with when the next one is due, and with what was accepted as such.
keep_receipt() {
    watch_receipt=/var/log/pvegen/$cluster.watch.receipt
    rm -f "$watch_receipt"
    if [ ! -e /run/pvegen/watch.receipt ]; then return 0; fi
    watch_text=$(printf '%s\n' "$watch_found" | awk -v seconds="$watch_seconds" '
        part == "found" && $2 == "accepted" { accepted[$3]; all = !some }
        part == "found" && NF && $2 != "accepted" { bad[$3]; some = 1; all = 0 }
        part == "found" || /^digest / { next }
        all && /^status 1$/ { $0 = "status 0" }
        /^step .* failed$/ && (all || $2 in accepted && !($2 in bad)) { sub(/failed$/, "accepted") }
        { print }
        END { print "watch " seconds }' FS='\t' part=found - FS=' ' part=receipt /run/pvegen/watch.receipt)
    watch_sum=$(printf '%s\n' "$watch_text" | sha256sum | short_digest)
    if (umask 077 && printf '%s\n' "$watch_text" "digest $watch_sum" 2>/dev/null >"$watch_receipt.new"); then
        mv -fT "$watch_receipt.new" "$watch_receipt" && rm -f /run/pvegen/watch.receipt
    else
        rm -f "$watch_receipt.new"
    fi
}
