# --- State-changing functions of scheduled copies.
# A copy is an encrypted archive of /etc/pve. find_copy_folder sets $copy_root to the storage's directory, and
# $copy_folder to this node's folder in it. Each installation of a node has a random ID, and prunes only its own copies.

# begin_copies: installs the scripts of the timer, and gives this installation its ID.
begin_copies() {
    write_timer_scripts copy copy {{ m("copy.gone") }}
    if [ -s "$state_dir/copy/installation" ]; then return 0; fi
    new_installation=$(openssl rand -hex 4) || return 1
    save "$state_dir/copy/installation" "$new_installation$line_break"
}

# save_copy_secret: stores $password for all nodes.
save_copy_secret() {
    if [ -s "$copy_secret_file" ]; then note_warning {{ m("copy.secret_replaced") }}; fi
    run copies with_secret keep_secret "$copy_secret_file"
}

# call_copy: implements the "copy" command, which the timer runs. It waits for a running apply or rollback.
call_copy() {
    begin_call copy
    take_lock 3600
    if [ ! -s "$state_dir/copy/installation" ]; then end_call 78 {{ m("copy.off", again=v("$again")) }}; fi
    if ! make_copy; then end_call 1 {{ m("copy.failed_because", why=v("$actual")) }}; fi
    say {{ m("copy.written", path=v("$copy_folder/$copy_name")) }}
}

# make_copy_in_apply: makes a copy. A failure does not stop the remaining steps.
make_copy_in_apply() {
    if make_copy; then return 0; fi
    differs_how=''
    failed {{ fault("copy.failed") }} found "$actual" help {{ m("copy.failed_do", again=v("$again")) }}
}

# make_copy: writes the copy $copy_name, records it, and prunes the older ones. If it fails, $actual says why.
make_copy() {
    actual={{ m("cluster.down") }}
    pmxcfs_is_up || return 1
    # Without quorum, /etc/pve may be outdated.
    actual={{ m("watch.no_quorum", node=v("$node")) }}
    if is_member && ! has_quorum; then return 1; fi
    actual={{ m("secret.missing", thing="copies") }}
    [ -s "$copy_secret_file" ] || return 1
    find_copy_folder || return 1

    read -r installation <"$state_dir/copy/installation"
    copy_time=$(date +%s)
    copy_date=$(date -u -d "@$copy_time" +%Y-%m-%dT%H%M%SZ)
    copy_name=${copy_date}_$installation.copy
    actual=$(exec 2>&1 && build_and_store_copy) || return 1
    actual=$(exec 2>&1 && prune_copies "$(print_copy_limit)" "$copy_name") || return 1
    warn_of_missing_osd_keys "$copy_name"
    systemctl reset-failed pvegen-copy.service 2>/dev/null
    return 0
}

# build_and_store_copy: builds the copy in memory, tests that it opens, stores it and records it. It must run in a
# subshell.
build_and_store_copy() {
    umask 077
    workspace=/run/pvegen/copy
    trap 'rm -rf "$workspace"' EXIT
    trap 'exit 1' HUP INT TERM
    rm -rf "$workspace"
    mkdir -p "$workspace/files" || return 1
    collect_osd_keys "$workspace" "$copy_name" || return 1
    if [ -s "$workspace/keys" ]; then mv "$workspace/keys" "$workspace/files/ceph-osd-keys" || return 1; fi
    pack_cluster_state "$workspace/files" "$workspace/archive" || return 1
    secret_sum=$(print_copy_secret_checksum)
    if ! encrypt_and_test "$workspace/archive" "$workspace/copy"; then
        printf '%s\n' {{ m("copy.not_encrypted") }}
        return 1
    fi
    store_copy "$workspace/copy" || return 1
    cp "$workspace/record" "$state_dir/copy/osds.new" || return 1
    replace "$state_dir/copy/osds.new" "$state_dir/copy/osds" || return 1
    copy_sum=$(sha256sum <"$workspace/copy" | cut -c -64)
    printf '%s\n' "$copy_name $copy_time $copy_sum $secret_sum" >"$state_dir/copy/newest.new" || return 1
    replace "$state_dir/copy/newest.new" "$state_dir/copy/newest"
}

# pack_cluster_state FOLDER ARCHIVE: adds /etc/pve and the other files of a copy to the folder, and archives it.
pack_cluster_state() {
    if ! copy_cluster_state "$1" >/dev/null; then
        printf '%s\n' {{ m("cluster.no_copy") }}
        return 1
    fi
    cp "$state_dir/newest.sh" "$1/$node.sh" || return 1
    printf '%s\n' "$cluster $node $copy_date" >"$1/origin" || return 1
    (cd "$1" && tar -c -z -f "$2" -- *)
}

# encrypt_and_test ARCHIVE COPY: encrypts the archive, and tests that decrypting the result yields it again.
encrypt_and_test() {
    encrypt_copy "$1" <"$copy_secret_file" >"$2" || return 1
    decrypt_copy "$2" <"$copy_secret_file" | cmp -s - "$1"
}

# store_copy FILE: puts the file on the storage. It gets its name only when it is complete and has been read back. The
# next run removes what a killed one has left. dd follows no link that another user of the storage may have placed.
store_copy() {
    # shellcheck disable=SC2016 # for the inner shell
    access_copy_storage sh -c '
        set -e
        file=$1 storage=$2 folder=$3 unfinished=$4 name=$5 system_disk_error=$6
        cd "$storage"
        # The storage may have been unmounted since find_copy_folder.
        [ "$(stat -c %d .)" != "$(stat -c %d /)" ] || { echo "$system_disk_error"; exit 1; }
        mkdir -p "$folder"
        cd "$folder"
        trap "rm -f $unfinished" EXIT
        rm -f "$unfinished"
        dd if="$file" of="$unfinished" bs=1M conv=excl,fsync status=none
        cmp "$file" "$unfinished"
        mv -fT "$unfinished" "$name"
        sync . 2>/dev/null || true' sh "$1" "$copy_root" "${copy_folder#"$copy_root/"}" ".$installation.new" \
        "$copy_name" {{ m("copy.system_disk", path=v("$copy_root")) }}
}

# prune_copies LIMIT NEWEST-NAME: removes the oldest copies of this installation, and no other file.
prune_copies() {
    if ! old_names=$(list_surplus_copies "$1" "$2"); then
        printf '%s\n' "$old_names"
        return 1
    fi
    for old_name in $old_names; do
        access_copy_storage rm -f "$copy_folder/$old_name" || return 1
    done
}

# record_copy_limit NUMBER: stores how many copies the timer keeps.
record_copy_limit() {
    if [ "$1" = "$(cat "$(existing "$state_dir/copy/keep")")" ]; then return 0; fi
    save "$state_dir/copy/keep" "$1$line_break"
}

# keep_copy_limit: stores the number in effect, so that it outlasts the script that has set it.
keep_copy_limit() {
    if [ -d "$state_dir/copy" ]; then record_copy_limit "$(print_copy_limit)"; fi
}

# lower_copy_limit NAME: removes the copies beyond the described number, and puts that number into effect.
lower_copy_limit() {
    read -r last_copy_name _ <"$(existing "$state_dir/copy/newest")"
    run "$1" prune_copies "$copy_keep" "$last_copy_name" || return 1
    record_copy_limit "$copy_keep"
}
