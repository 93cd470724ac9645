# --- Downloading a file to a storage. A failure does not stop the remaining steps.
# want_download has set the $download_ variables, and $thing to the volume's ID. $download_stamp is the file's size and
# modification time, "missing", or empty if the storage is unavailable. look_at_download reads it again.

# complete_download: downloads the file if it is missing, and verifies it. It reports a failure itself.
complete_download() {
    remove_partial_downloads
    if [ "$download_stamp" != missing ]; then
        verify_download
    elif is_local_url "$download_url"; then
        copy_download
    else
        fetch_download && verify_download
    fi || differs_how='' # so that "differs" reports no change
}

# remove_partial_downloads: removes what a killed download or copy has left. Proxmox VE neither lists nor removes it.
remove_partial_downloads() {
    query_storage 30 find "${download_path%/*}/" -maxdepth 1 -type f -name "$download_name.tmp_dwnl.*" -delete
}

# copy_download: copies the file from its medium, and records it. Returns whether that has worked.
copy_download() {
    if ! has_local_source "$download_url"; then
        failed {{ fault("download.no_source", url=v("$download_url")) }} help {{ m("download.no_source_do") }}
        return 1
    fi
    require_download_room || return 1
    if ! place_verified_copy "$download_path.tmp_dwnl.$$"; then
        remove_partial_downloads
        failed {{ fault("download.not_copied", volume=v("$thing")) }} found "$run_output" help {{ m("download.not_copied_do") }}
        return 1
    fi
    look_at_download
    record_download "$download_checksum"
}

# place_verified_copy TEMPORARY-PATH: copies the file there within four hours, and renames it if the copy has the
# described checksum. Otherwise it fails, with the reason in $run_output.
place_verified_copy() {
    announce_progress {{ m("download.copying", volume=v("$thing")) }}
    run "$thing" mkdir -p "${1%/*}" || return 1
    run "$thing" timeout --foreground -k 10 14400 \
        dd if="$(print_local_path "$download_url")" of="$1" bs=1M conv=excl,fsync status=none || return 1
    run "$thing" timeout --foreground -k 10 3600 sha256sum "$1" || return 1
    [ "${run_output%% *}" = "$download_checksum" ] || return 1
    # A file that has turned up meanwhile stays. Most versions of mv then succeed without doing anything.
    run "$thing" mv -n -T "$1" "$download_path" && [ ! -e "$1" ]
}

# fetch_download: downloads the file within four hours, and returns whether it is there now.
fetch_download() {
    require_download_room || return 1
    with_download_command run "$thing" timeout --foreground -k 10 14400
    look_at_download
    if [ "${download_stamp:-missing}" != missing ]; then return 0; fi
    failed {{ fault("download.failed", volume=v("$thing")) }} said "$run_output" help {{ m("download.failed_do") }}
    return 1
}

# require_download_room: reports a storage that is too small for the file, and then fails.
require_download_room() {
    missing_room=$(print_missing_room)
    if [ -z "$missing_room" ]; then return 0; fi
    failed {{ fault("download.no_room", volume=v("$thing")) }} found "$missing_room" help {{ m("download.no_room_do") }}
    return 1
}

# print_missing_room: prints a finding unless the file fits, or the web server does not name the size
# (query_url_metadata in PVE::API2::Nodes).
print_missing_room() {
    if is_local_url "$download_url"; then
        download_size=$(print_local_size "$download_url")
    else
        download_size=$(timeout --foreground 60 pvesh get "/nodes/$node/query-url-metadata" --url "$download_url" \
            --output-format json </dev/null 2>/dev/null | flatten_json | select_value /size)
    fi
    download_room=$(query_storage 30 stat -f -c '%a %S' "$download_root")
    if [ -z "$download_size" ] || [ -z "$download_room" ]; then return 0; fi
    print_space_shortage "$download_size" 1 "$download_room"
}

# verify_download: records the file's checksum, and returns whether it is the described one.
verify_download() {
    announce_progress {{ m("download.hashing", volume=v("$thing")) }}
    found_checksum=$(query_storage 3600 sha256sum "$download_path" | cut -c -64)
    if [ -z "$found_checksum" ]; then
        failed {{ fault("download.unreadable", volume=v("$thing")) }} help {{ m("download.unavailable_do") }}
        return 1
    fi
    record_download "$found_checksum"
    if [ "$found_checksum" = "$download_checksum" ]; then return 0; fi
    report_other_download "$found_checksum"
    return 1
}

# record_download CHECKSUM: replaces the file's line in this node's record.
record_download() {
    download_record=/etc/pve/local/pvegen-downloads
    stop_without_quorum
    {
        awk -v volume="$thing" '$1 != volume' "$(existing "$download_record")" &&
            printf '%s\n' "$thing $download_stamp $1"
    } >"$download_record.new" || cannot_write "$download_record"
    mv -f "$download_record.new" "$download_record" || cannot_write "$download_record"
}
