# --- Downloading the temporary lists to $apt_dir. APT's own timeouts and retries can add up to many minutes if a DNS
# server or a mirror is silent. So a download may take any time, but ends when nothing arrives.
{!# Descriptors 8 and 9 are the run's log and its lock. read_apt_errors sets $actual, which a failure report
    shows. #!}

# update_apt_lists IDLE-SECONDS [OPTION...]: downloads the lists, and fails if any is missing. APT would take packages
# from the other repositories instead, such as Debian's Ceph in place of Proxmox's. Sets $apt_output, and $actual to its
# errors.
update_apt_lists() {
    idle_limit=$(get_idle_limit "$1")
    shift
    rm -f "$apt_dir/is-idle"
    # timeout passes a signal on to APT's helper programs. APT builds its cache later, when it needs it.
    APT_CONFIG=$apt_dir/first.conf timeout 1d apt-get -c "$apt_dir/apt.conf" -q -o pkgCacheFile::Generate=false \
        "$@" update >"$apt_dir/output" 2>&1 </dev/null 8>&- 9>&- &
    apt_download=$!
    stop_idle_download "$apt_download" "$idle_limit" >/dev/null 2>&1 </dev/null 8>&- 9>&- &
    wait "$apt_download" 2>/dev/null
    update_status=$?
    apt_output=$(cat "$apt_dir/output")
    if [ -e "$apt_dir/is-idle" ]; then apt_output=$apt_output$line_break$(print_idle_errors "$idle_limit"); fi
    read_apt_errors "$apt_output"
    # Before Debian 11, apt-get exits with 0 if a server is unreachable.
    [ "$update_status" = 0 ] && ! printf '%s\n' "$apt_output" 2>/dev/null | grep -q -e '^E:' -e '^W: Failed to fetch'
}

# get_idle_limit SECONDS: prints that number, or more if APT's configuration allows a server more time.
get_idle_limit() {
    APT_CONFIG=$apt_dir/first.conf apt-config dump 2>/dev/null | awk -F '"' -v limit="$1" '
        tolower($1) ~ /^acquire::https?::timeout $/ && $2 + 0 >= limit { limit = int($2) + 10 }
        END { print limit }'
}

# stop_idle_download PID SECONDS: ends that process if the lists do not change for so long, or the run has removed them.
stop_idle_download() {
    idle_seconds=0 earlier_size=''
    while sleep 1 && kill -0 "$1"; do
        lists_size=$(du -s -b "$apt_dir/lists")
        if [ "$lists_size" != "$earlier_size" ]; then idle_seconds=0; fi
        idle_seconds=$((idle_seconds + 1)) earlier_size=$lists_size
        if [ "$idle_seconds" -ge "$2" ] || [ ! -d "$apt_dir" ]; then
            true >"$apt_dir/is-idle"
            kill "$1"
            return 0
        fi
    done
}

# print_idle_errors SECONDS: prints an error in APT's format for each repository that has not been downloaded.
print_idle_errors() {
    query_apt --print-uris update
    printf '%s\n' "$apt_output" | list_missing_release_files "$apt_dir/lists" | while read -r idle_uri; do
        printf 'E: Failed to fetch %s  %s\n' "$idle_uri" {{ m("packages.idle", seconds=v("$1")) }}
    done
}
