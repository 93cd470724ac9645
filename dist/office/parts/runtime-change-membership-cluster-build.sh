# record_cluster_build BUILD: makes it the last of at most 50 builds in the cluster's list. Without quorum the list
# stays as it is, and verify reports that. An older script that only corrects drift does not count.
record_cluster_build() {
    builds_file=/etc/pve/pvegen-builds
    if ! pmxcfs_is_up; then return 0; fi
    if [ -f "$builds_file" ] && [ "$(tail -n 1 "$builds_file")" = "$1" ]; then return 0; fi
    if is_member && is_last_applied; then
        { grep -s -v -x -e "$1" "$builds_file" | tail -n 49 && echo "$1"; } 2>/dev/null >"$builds_file.new" &&
            mv -f "$builds_file.new" "$builds_file"
    fi
}

