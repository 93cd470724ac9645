# ---------------------------------------------------------------------------
# ISO images, container templates and disk images on a storage. Only apply reads such a file. It records the checksum
# with the file's stamp, which is its size and modification time, as a line "VOLUME STAMP SHA-256".
# CHAPTER storage-downloads {{ digest }}
{!# locate_storage prints "DIRECTORY MOUNT-POINT CONTENT-DIRS". $silent_storages have timed out, and are not asked
    again. #!}

# want_download STORAGE CONTENT NAME URL SHA-256: ensures that the storage has this file. It never replaces one.
want_download() {
    if [ "$phase" != want ]; then return 0; fi
    end_verify_without_pmxcfs
    thing=$1:$2/$3 download_storage=$1 download_content=$2 download_name=$3 download_url=$4 download_checksum=$5
    in_its_cluster "$thing" || return 0
    look_at_download
    recorded_checksum=$(read_download_checksum)
    if [ "$recorded_checksum" = "$download_checksum" ]; then
        same "$thing"
    elif [ -n "$recorded_checksum" ]; then
        report_other_download "$recorded_checksum"
    elif ! is_made_here; then
        return 0
    # check cannot see a storage that an earlier step adds or enables.
    elif [ -n "$download_stamp" ] || { [ "$call" = check ] && [ -z "$download_path" ]; }; then
        report_pending_download
        return 0
    else
        await_ceph_storage "$download_storage" report_unavailable_download
    fi
    # apply may find the storage mounted, or other records after a join.
    if [ -n "$makes" ] && { [ -z "$download_stamp" ] || is_cluster_state_unknown; }; then
        download_stamp=missing
        conditionally report_pending_download
    fi
}

# report_pending_download: handles a file that is missing, or whose checksum is not recorded.
report_pending_download() {
    if [ "${download_stamp:-missing}" = missing ]; then
        # This is no requirement, because an earlier step may mount the source.
        if [ "$call" = check ] && is_local_url "$download_url" && ! has_local_source "$download_url"; then
            note_warning {{ m("download.no_source", url=v("$download_url")) }}'. '{{ m("download.no_source_do") }}
        fi
        differs {{ fault("download.missing", volume=v("$thing")) }} \
            "$thing" {{ m("download.fetch", url=v("$download_url")) }} '' complete_download
    else
        differs {{ fault("download.unverified", volume=v("$thing")) }} "$thing" {{ m("download.hash") }} '' complete_download
    fi
}

# report_unavailable_download: reports that the file cannot be reached.
report_unavailable_download() {
    actual=''
    leave_to_people {{ fault("download.unavailable", volume=v("$thing"), id=v("$download_storage")) }} "$thing" \
        {{ m("download.unavailable_todo") }} {{ m("download.unavailable_do") }} false
}

# report_other_download CHECKSUM: reports that the file has this checksum instead of the described one.
report_other_download() {
    actual="SHA-256 $1"
    leave_to_people {{ fault("download.other", volume=v("$thing")) }} "$thing" {{ m("download.other_todo") }} \
        {{ m("download.other_do", volume=v("$thing")) }} false
}

# describe_complete_download: describes the change, for a plan. A planned download also covers a file that turns up.
describe_complete_download() {
    if is_local_url "$download_url"; then
        printf 'command copy_download\n'
        if [ "${download_stamp:-missing}" = missing ]; then
            print_plan_command call copy_download "$download_url" "$thing"
        fi
    else
        printf 'command pvesh\n'
        if [ "${download_stamp:-missing}" = missing ]; then with_download_command print_plan_command run; fi
    fi
    print_plan_command call verify_download "$thing" "$download_checksum"
}

# with_download_command COMMAND...: runs the command with the download command as its last arguments. Proxmox VE checks
# the file before it gives it its name (download_file_from_url in PVE::Tools).
with_download_command() {
    "$@" pvesh create "/nodes/$node/storage/$download_storage/download-url" --content "$download_content" \
        --filename "$download_name" --url "$download_url" --checksum-algorithm sha256 --checksum "$download_checksum"
}

# look_at_download: sets $download_root to the storage's directory and $download_path to the file, or both to nothing
# if the storage is not enabled here. $download_stamp is the stamp, "missing", or nothing if the storage is unavailable.
look_at_download() {
    download_root='' download_path='' download_stamp=''
    # shellcheck disable=SC2046 # these paths have no blanks
    set -- $(locate_storage "$download_storage" "$node" | locate_download "$(existing /etc/fstab)")
    if [ "$#" = 0 ]; then return 0; fi
    download_root=$1 download_path=$2/$download_name
    shift 2
    if is_word "$download_storage" "${silent_storages:-}"; then return 0; fi
    download_stamp=$(print_download_stamp "$@") || silent_storages="${silent_storages:-} $download_storage"
}

# print_download_stamp MOUNT-POINT...: prints the stamp or "missing" if these are all mounted. Fails after a timeout.
print_download_stamp() {
    for download_mount in "$@"; do
        mount_line=$(query_storage 30 findmnt -n "$download_mount") || return 1
        if [ -z "$mount_line" ]; then return 0; fi
    done
    # shellcheck disable=SC2016 # for perl
    query_storage 30 perl -e '
        my @status = stat $ARGV[0];
        print @status ? "$status[7]:$status[9]" : $!{ENOENT} && !-l $ARGV[0] ? "missing" : ""' "$download_path"
}

# locate_download FSTAB <LOCATION: prints, for a record of locate_storage, the directories of the storage and of the
# content type (get_subdir in PVE::Storage::Plugin), and the mount points that they rest on.
locate_download() {
    awk -v content="$download_content" '
        !is_fstab { path = $1; required_point = $2; overrides = "," $3 }
        is_fstab && $1 !~ /^#/ {
            point = $2
            sub(/\/*$/, "/", point)
            if (point ~ /^\/./) mount_points[point]
        }
        END {
            if (path == "") exit
            directory = content == "iso" ? "template/iso" : content == "vztmpl" ? "template/cache" : content
            if (match(overrides, "," content "=[^,]*"))
                directory = substr(overrides, RSTART + length(content) + 2, RLENGTH - length(content) - 2)
            directory = path "/" directory
            print path, directory
            if (required_point != "-") print required_point
            for (point in mount_points) if (index(directory "/", point) == 1) print point
        }' - is_fstab=1 "$1"
}

# read_download_checksum: prints the checksum that is recorded for the file with its present stamp. Each node writes
# only its own record, but those of all nodes count for a shared storage.
read_download_checksum() {
    set -- /etc/pve/local/pvegen-downloads
    if read_storages | grep -q -e "^$download_storage [^ ]* 1 "; then set -- /etc/pve/nodes/*/pvegen-downloads; fi
    cat "$@" 2>/dev/null | awk -v volume="$thing" -v stamp="$download_stamp" '
        $1 == volume && $2 == stamp && !is_found++ { print $3 }'
}

# query_storage SECONDS COMMAND...: prints the output of a command that accesses a storage. It fails only after
# SECONDS. A process that a dead server blocks holds neither our lock nor our pipe.
query_storage() {
    # shellcheck disable=SC2016 # for perl
    timeout --foreground "$1" perl -e 'shift; open my $output, "-|", @ARGV; print <$output>' "$@" \
        </dev/null 2>/dev/null 7>&- 8>&- 9>&-
}
