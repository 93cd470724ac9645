# --- Downloading the content of a [[file]]
{!# A local URL names a file on a mounted medium. tidy removes the run's temporary files. #!}

# download_host_file PATH URL SHA-256 MODE OWNER: downloads the content into the store unless the file has it, and then
# writes the file like any other. After a kill, tidy removes the partial download.
download_host_file() {
    if ! has_checksum "$1" "$3"; then
        downloaded_file=$state_dir/download.new
        if is_local_url "$2"; then
            copy_host_file "$1" "$2"
        else
            fetch_host_file "$1" "$2"
        fi
        downloaded_checksum=$(sum_of "$downloaded_file")
        if [ "$downloaded_checksum" != "$3" ]; then
            tidy
            stop {{ m("files.other_download", path=v("$1")) }} {{ m("files.other_download_do") }} "SHA-256 $downloaded_checksum"
        fi
    fi
    write_host_file "$1" print_downloaded_file "$3" "$4" "$5"
    rm -f "$state_dir/download.new"
}

# copy_host_file PATH URL: copies the content from its medium to $downloaded_file, or stops the run.
copy_host_file() {
    if run "$1" cp "$(print_local_path "$2")" "$downloaded_file"; then return 0; fi
    tidy
    stop {{ m("files.not_downloaded", path=v("$1")) }} {{ m("download.not_copied_do") }} "$run_output"
}

# fetch_host_file PATH URL: downloads the content to $downloaded_file, or stops the run.
fetch_host_file() {
    # A wrong URL must not fill the system disk, which holds the content up to four times.
    download_limit=$(stat -f -c '%a %S' "$state_dir" | awk '{ printf "%.0f\n", $1 * $2 / 5 + 1 }')
    if ! run "$1" with_download_proxy timeout --foreground -k 10 3600 \
        curl -q -f -s -S -g -L --max-filesize "$download_limit" \
        --connect-timeout 30 --speed-time 60 --speed-limit 1 -o "$downloaded_file" "$2"; then
        tidy
        stop {{ m("files.not_downloaded", path=v("$1")) }} {{ m("download.failed_do") }} "$run_output"
    fi
}

# with_download_proxy COMMAND...: runs the command with the datacenter's proxy, as Proxmox VE does for its downloads. A
# described proxy comes first, because a later step sets it. The present one may have a password, so it is no argument.
with_download_proxy() {
    (
        http_proxy=${described_proxy:-$(read_datacenter_proxy)}
        export http_proxy https_proxy="$http_proxy"
        exec "$@"
    )
}
