# --- Downloading a file to a storage. A failure does not stop the remaining steps

# complete_download: downloads the file if it is missing, and verifies it. It reports a failure itself.
complete_download() {
    # A killed download leaves its partial file, which Proxmox VE neither lists nor removes.
    query_storage 30 find "${download_path%/*}/" -maxdepth 1 -type f -name "$download_name.tmp_dwnl.*" -delete
    if [ "$download_stamp" = missing ] && ! fetch_download; then
        differs_how=''
    elif ! verify_download; then
        differs_how=''
    fi
}

# fetch_download: downloads the file within four hours, and returns whether it is there now.
fetch_download() {
    missing_room=$(print_missing_room)
    if [ -n "$missing_room" ]; then
        failed {{ fault("download.no_room", volume=v("$thing")) }} found "$missing_room" help {{ m("download.no_room_do") }}
        return 1
    fi
    with_download_command run "$thing" timeout --foreground -k 10 14400
    look_at_download
    if [ "${download_stamp:-missing}" != missing ]; then return 0; fi
    failed {{ fault("download.failed", volume=v("$thing")) }} said "$run_output" help {{ m("download.failed_do") }}
    return 1
}

# print_missing_room: prints a finding unless the file leaves the 32 MiB that a run needs, or the web server does not
# name the size (query_url_metadata in PVE::API2::Nodes).
print_missing_room() {
    download_size=$(timeout --foreground 60 pvesh get "/nodes/$node/query-url-metadata" --url "$download_url" \
        --output-format json </dev/null 2>/dev/null | flatten_json | select_value /size)
    download_room=$(query_storage 30 stat -f -c '%a %S' "$download_root")
    if [ -z "$download_size" ] || [ -z "$download_room" ]; then return 0; fi
    # Some shells compute with 32 bits.
    awk -v size="$download_size" -v room="$download_room" -v text={{ m("download.room") }} 'BEGIN {
        split(room, blocks, " ")
        needed = size / 1048576 + 32
        free = blocks[1] * blocks[2] / 1048576
        if (free < needed) printf text, needed, free
    }'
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
    set -- "$1" /etc/pve/local/pvegen-downloads
    stop_without_quorum
    {
        awk -v volume="$thing" '$1 != volume' "$(existing "$2")" && printf '%s\n' "$thing $download_stamp $1"
    } >"$2.new" || cannot_write "$2"
    mv -f "$2.new" "$2" || cannot_write "$2"
}
