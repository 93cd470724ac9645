# --- Replacing /etc/pve with a copy
{!# $database is pmxcfs's config.db, which stores /etc/pve. "restore COPY" takes the date or the file of a copy;
    find_copy sets $copy to its folder, and $copy_date. $here is this node. A firewall trial is a change that awaits
    confirmation. #!}

root_keys=/root/.ssh/authorized_keys

restore() {
    refuse_other_host
    take_lock
    find_copy "$1"
    refuse_other_copy "$1"
    refuse_other_installation "$1"
    refuse_working_node "$1"
    require_answers
    before=/root/dead_cluster.$(date -u +%Y-%m-%dT%H%M%SZ)
    mkdir "$before" || exit 1
    explain_restore
    # A lost login must not leave the node without /etc/pve.
    trap '' HUP INT PIPE
    keep_root_keys || stop_restore "$root_keys could not be saved. See: df -h"
    keep_removals || stop_restore 'the list of removed access could not be saved. See: df -h'
    prepare_database || stop_restore "$database.new could not be written. See: df -h"
    systemctl stop pve-cluster corosync
    # pmxcfs holds this lock while it runs (main in pmxcfs.c).
    flock -n "${database%/*}/.pmxcfs.lockfile" true ||
        stop_restore 'pmxcfs is still running. If you started it manually, end it.'
    replace_files || stop_restore 'the files could not be replaced. See: df -h'
    start_services || stop_restore 'a service did not start. See: systemctl --failed; journalctl -b -u pve-cluster'
    finish_restore
}

# stop_restore REASON: ends a restore that has begun.
stop_restore() {
    rm -f "$database.new"
    say "The restore is not complete: $1" 'Then run the same command again.' >&2
    exit 1
}

# explain_restore: prints what is lost, and what comes back that affects logins.
explain_restore() {
    say "Changes made to /etc/pve since $copy_date are lost. Guest disks are not touched." \
        "The current files are moved to $before." \
        'If this machine replaces another one, never boot that one on this network again.'
{% if is_cluster %}
    [ -e "$copy/corosync.conf" ] || say "This copy is from before the cluster: $here becomes a single node again."
{% endif %}
{% if has_scheduled_copies %}
    [ ! -e "$copy/ceph-osd-keys" ] ||
        say "Keep the copy: it also has the keys of encrypted OSDs, which are not restored. If all Ceph monitors are lost," \
            'get them with: sh dead_cluster.sh unpack COPY FOLDER'
{% endif %}
    if has_same_cluster_id && has_other_ca; then
        say "The cluster's CA was replaced after this copy. The old CA and its key return, and are trusted again." \
            'To replace them again, run after the restore: pvecm ca rotate'
    fi
    present_keys=$(read_authorized_keys 2>/dev/null <"$root_keys" | cut -d ' ' -f 1 | tr '\n' ' ')
    print_copied_file priv/authorized_keys | read_authorized_keys | while read -r fingerprint _ _ _ _ comment; do
        is_among "$fingerprint" "$present_keys" || say "This key can log in as root again: $fingerprint $comment"
    done
    if [ -n "$(print_copied_file firewall/cluster.fw)" ]; then
        say "The copy's firewall rules apply at once. If they lock you out, run on the console: pve-firewall stop"
    fi
}

# keep_root_keys: replaces root's link into /etc/pve with a regular file, so that its keys can log in whatever happens
# next. "pvecm updatecerts" adds them to the restored ones, and puts the link back (setup_ssh_keys and ssh_merge_keys in
# PVE::Cluster::Setup).
keep_root_keys() {
    [ -s "$root_keys" ] && [ "$(readlink -f "$root_keys")" = /etc/pve/priv/authorized_keys ] || return 0
    cat "$root_keys" >"$root_keys.new" && sync "$root_keys.new" && mv -f "$root_keys.new" "$root_keys"
}

# keep_removals: adds the cluster's list of removed access to this node's, because the copy has only that of its time.
keep_removals() {
    store=${copies%/*}
    [ -s /etc/pve/pvegen-removals.dates ] && [ -d "$store" ] || return 0
    cat /etc/pve/pvegen-removals.dates >>"$store/removals.dates"
}

# prepare_database: writes the copy's database next to the present one. It leaves out a firewall trial: nothing would
# end that, and it would block every apply.
prepare_database() {
    mkdir -p "${database%/*}" && cp "$copy/config.db" "$database.new" || return 1
    query_files "$database.new" "DELETE FROM tree WHERE inode IN
        (SELECT inode FROM files WHERE path = 'pvegen-firewall' OR path GLOB 'pvegen-firewall/*')" || return 1
    sync "$database.new"
}

# replace_files: moves the present files to $before, and installs those of the copy. The database is never missing,
# because pmxcfs would then start with an empty one.
replace_files() {
    if [ -e "$database" ]; then ln "$database" "$before/" 2>/dev/null || cp -p "$database" "$before/" || return 1; fi
    for file in "$database-wal" "$database-shm" /etc/corosync/authkey /etc/corosync/corosync.conf; do
        [ ! -e "$file" ] || mv "$file" "$before/" || return 1
    done
    if [ -e "$copy/authkey" ]; then install -D -m 400 "$copy/authkey" /etc/corosync/authkey || return 1; fi
    if [ -e "$copy/corosync.conf" ]; then
        install -D -m 644 "$copy/corosync.conf" /etc/corosync/corosync.conf || return 1
    fi
    mv -f "$database.new" "$database" && sync "$database" "${database%/*}"
}

# start_services: the API daemons are restarted as after a join (finish_join in PVE::Cluster::Setup), to load the
# restored certificate and keys. A plain restart would end a shell in the web interface, and wait for quorum.
start_services() {
    systemctl start pve-cluster && systemctl reload-or-restart pvedaemon pveproxy || return 1
    [ ! -e /etc/corosync/corosync.conf ] || systemctl start corosync
}

# finish_restore: has Proxmox VE merge root's keys and record this machine's SSH host key, which needs quorum.
finish_restore() {
{% if is_cluster %}
    if [ -e /etc/corosync/corosync.conf ]; then
        say 'Done. For the next step, run: sh dead_cluster.sh' \
            'Once this node has quorum, let the members log in to each other again: pvecm updatecerts'
        return 0
    fi
{% endif %}
    pvecm updatecerts >/dev/null || stop_restore 'pvecm updatecerts failed. See: journalctl -b -u pve-cluster'
    say "Done. Guests: $(list_guest_configs "$here" | wc -l). Next, on the workstation: pvegen apply"
}
