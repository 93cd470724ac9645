# ---------------------------------------------------------------------------
# Whether this node can use the storages of the cluster.
# $storages_now has the output of "pvesm status". Old versions print 1 and 0 for active and inactive. read_storages
# prints "ID TYPE SHARED ENABLED NODES". $checked_storages have already been reported as active or inactive.
# CHAPTER storage-health 6a76bff7ba34daac5916a54f2649f318c15dc6efba33b2aa1de2a4a9ab4458de

# expect_usable_storage ID [is-written]: reports the storage if it is inactive here, or if it is read-only although it
# is meant to be written to. Call read_storage_states first.
expect_usable_storage() {
    if ! has_storage_state "$1" 'active|1|inactive|0'; then return 0; fi
    if ! is_word "$1" "${checked_storages:-}"; then
        checked_storages="${checked_storages:-} $1"
        actual=$(print_storage_status "$1")
        leave_to_people --fault "storage.active|id=$1" "storage $1 is not active on this node" \
        "storage $1 is active on this node" 'see pvesm status; the remaining steps continue without this storage' 'See: pvesm status. Check that the server is reachable and accepts this node, then run apply again.' \
            has_storage_state "$1" 'active|1'
    fi
    if ! has_storage_state "$1" 'active|1' || is_word "$1" "${write_tested_storages:-}"; then return 0; fi
    storage_directory=$(find_written_directory "$1" "${2:-}")
    if [ -z "$storage_directory" ]; then return 0; fi
    write_tested_storages="${write_tested_storages:-} $1"
    leave_to_people --fault "storage.writable|id=$1" "storage $1 is not writable on this node" \
        "storage $1 is writable on this node" 'allow this node to write to the storage' 'Allow root on this node to write to the storage. For NFS, export it with rw, and check root_squash and the directory'\''s owner. If it is meant to be read-only, add ro to its mount options, or remove backup, images and rootdir from its content, and send no backup job there.' \
        accepts_writes "$storage_directory"
}

# expect_backup_storage ID used|hooked|idle: makes verify test a storage that this node's enabled backup jobs write to.
# It is "idle" if they have no guest here, and then it must only exist. See new and storage_info in PVE::VZDump.
expect_backup_storage() {
    if ! is_verifying; then return 0; fi
    target_state=$(judge_backup_storage "$1")
    if [ "$2" = idle ] && [ "$target_state" != missing ]; then return 0; fi
    if [ "$target_state" = enabled ]; then
        read_storage_states "$1"
        if has_storage_state "$1" 'active|1'; then
            expect_usable_storage "$1" is-written
            return 0
        fi
    fi
    backup_storages="${backup_storages:-} $1"
    case $2:$target_state in
        hooked:*) record_untested "storage $1 (a backup job's hook script may start it)" ;;
        *:missing) report_job_failure --fault "storage.missing_target|id=$1" "a backup job writes to storage $1, which does not exist" '' 'If the storage is described, fix the failure of its own step, and run apply. Otherwise add it to the description, or give the job another storage.' ;;
        *:disabled)
            report_job_failure --fault "storage.disabled_target|id=$1" "a backup job writes to storage $1, which is disabled on this node" '' "The job fails at its next run. Disable the job or give it another storage, or enable the storage: pvesm set $1 --disable 0"
            ;;
        *:unfit) report_job_failure --fault "storage.unfit_target|id=$1" "a backup job writes to storage $1, which takes no backups on this node" '' 'The job fails at its next run. Add backup to the storage'\''s content and this node to its nodes, or change the job'\''s storage or node.' ;;
        *)
            report_job_failure --fault "storage.inactive_target|id=$1" "a backup job writes to storage $1, which is inactive on this node" "$(print_storage_status "$1")" \
                'The job fails at its next run. Check that the storage'\''s server is reachable and accepts this node. See: pvesm status'
            ;;
    esac
}

# judge_backup_storage ID: prints "missing", "disabled", "enabled", or "unfit" if it takes no backups on this node.
judge_backup_storage() {
    { read_storages | sed 's/^/state /' && read_sections /etc/pve/storage.cfg; } | awk -v id="$1" -v node="$node" '
        $1 == "state" && $2 == id {
            state = $5 == 1 ? "enabled" : "disabled"
            if ($6 != "-" && !index("," $6 ",", "," node ",")) is_unfit = 1
        }
        $1 == id && $3 == "content" && $0 !~ / content .*backup/ { is_unfit = 1 }
        END { print (state == "" ? "missing" : is_unfit ? "unfit" : state) }'
}

# report_inactive_storages: makes verify test the enabled storages that no earlier step has tested.
report_inactive_storages() {
    if ! is_verifying || [ ! -f /etc/pve/storage.cfg ]; then return 0; fi
    # shellcheck disable=SC2046 # IDs have no blanks
    set -- $(read_storages | awk -v checked=" local ${checked_storages:-} " '
        $4 == 1 && !index(checked, " " $1 " ") { print $1 }')
    if [ "$#" -gt 0 ]; then read_storage_states "$@"; fi
    for storage_id in "$@"; do
        if has_storage_state "$storage_id" 'inactive|0'; then report_inactive_storage "$storage_id"; fi
    done
    if [ -n "${has_storage_status:-}" ]; then record_tested 'storages'; fi
}

# report_inactive_storage ID: reports a fault if this node's guests need it. If no job does either, it gets a note: it
# may be a removable disk, or belong to other nodes.
report_inactive_storage() {
    storage_guests=$(list_boot_guests "$1")
    disk_owners=$(list_attached_disks "$node" '*' |
        awk -v storage="$1:" '
            { guest = $2; volume = $6 }
            index(volume, storage) == 1 && !seen[guest]++ { printf "%s ", guest }')
    if [ -n "$storage_guests" ]; then
        failed --fault "storage.active|id=$1" "storage $1 is not active on this node" found "$(print_storage_status "$1")" \
            help "These guests use the storage and would not start at the next boot: ${storage_guests% }. Repair the storage, or move their disks to another one."
    elif [ -n "$disk_owners" ]; then
        fail_or_warn health --fault "health.inactive|id=$1" "storage $1 is inactive on this node, but has disks of these guests: ${disk_owners% }" '' \
            'They cannot start. Repair the storage; for the cause, see: pvesm status'
    elif ! is_word "$1" "${backup_storages:-}"; then
        note "also: ""storage $1 is inactive on this node; see: pvesm status. If only other nodes have it, restrict it to them: pvesm set $1 --nodes NODE,NODE"
    fi
}

# print_storage_status ID: prints the storage's line of $storages_now, and pvesm's warnings about it.
print_storage_status() {
    printf '%s\n' "$storages_now" | grep -w -F -e "$1"
}

# read_storage_states ID...: sets $storages_now, unless the states are already known. It lists all storages at once.
read_storage_states() {
    if [ -n "${has_storage_status:-}" ]; then return 0; fi
    if is_verifying && storages_now=$(list_reported_storages); then
        has_storage_status=yes
    else
        storages_are_active "$@"
    fi
}

# list_reported_storages: prints this node's enabled storages like "pvesm status", which needs half a second to start.
# Fails unless pvestatd has reported them all in the last 30 seconds, and after the last change of storage.cfg and the
# last apply. It runs the same test as pvesm, and reports only active storages (update_storage_status).
list_reported_storages() {
    [ -e /etc/pve/.rrd ] || return 1
    {
        try_query stat -c %Y "$(existing /etc/pve/storage.cfg)" "$(existing "/var/log/pvegen/$cluster.log")" &&
            try_query cat /etc/pve/.rrd
        echo && read_storages
    } | awk -v node="$node" -v now="$(date +%s)" '
        /^[0-9]+$/ && $1 + 0 > changed { changed = $1 + 0 }
        # "pve-storage-9.0/NODE/ID:TIME:TOTAL:USED", or before version 9 "pve2-storage/..."
        /^pve(2-storage|-storage-[0-9.]+)\// {
            split($0, report, "[/:]")
            time = report[4] + 0
            if (report[2] == node && time > changed && time <= now && now - time < 30) is_active[report[3]] = 1
        }
        $1 !~ "/" && $4 == 1 && ($5 == "-" || index("," $5 ",", "," node ",")) {
            if (!($1 in is_active)) exit 1
            print $1, $2, "active "
        }'
}

# storages_are_active ID...: returns whether they all are, and sets $storages_now. One pvesm call with a time limit
# tests them, because a dead server would block direct access.
storages_are_active() {
    # Its warnings say why a storage is inactive.
    if storages_now=$(timeout -k 10 300 pvesm status 2>&1); then
        has_storage_status=yes
    else
        record_query "$?" "$storages_now" optional pvesm status
        storages_now=$storages_now$line_break$(printf '%s ? inactive \n' "$@")
    fi
    for tested_storage in "$@"; do
        if has_storage_state "$tested_storage" 'inactive|0'; then return 1; fi
    done
}

# has_storage_state ID STATES: returns whether pvesm listed one of these. An unused storage is "disabled" or not listed.
has_storage_state() {
    printf '%s\n' "$storages_now" 2>/dev/null | grep -q -E -e "^$1 +[^ ]+ +($2) "
}

# find_written_directory ID [is-written]: prints the storage's directory for backups, or else for guest disks
# (get_subdir in PVE::Storage::Plugin). It prints nothing if there is none, or if the storage is mounted with "ro" on
# purpose and is-written is not given.
find_written_directory() {
    run_query awk -v id="$1" -v is_written="${2:-}" "$awk_sections"'
        SectionId == id && !(Key in option) { option[Key] = Value }
        END {
            if (option["path"] == "" || !is_written && ("," option["options"] ",") ~ /,ro,/) exit
            content = "content" in option ? option["content"] : "images"
            if (content ~ /backup/) { type = "backup"; directory = "dump" }
            else if (content ~ /images|rootdir|vm-vol|vm-state|ct-vol/) type = directory = "images"
            else exit
            overrides = "," option["content-dirs"]
            if (match(overrides, "," type "=[^,]*")) directory = substr(overrides, RSTART + 8, RLENGTH - 8)
            print option["path"] "/" directory
        }' "$(existing /etc/pve/storage.cfg)"
}

# --- The write test of a storage. It is the only write of verify outside its receipt.

# accepts_writes DIRECTORY: returns whether root can create files there; if not, $actual says why. Proxmox VE calls a
# read-only storage active. A share that is read-only on the server is still mounted "rw", so on a network file system
# an empty file is created and removed. Signals cannot separate the two, and the next test reuses the name.
accepts_writes() {
    # As in pve_answers, a process that a dead server blocks holds neither our lock nor the pipe of this command.
    # shellcheck disable=SC2016 # for perl
    actual=$(timeout 30 perl -MFcntl -MPOSIX -e '
        my ($directory, $node) = @ARGV;
        pipe my $answer, my $to_parent;
        if (fork) { close $to_parent; print <$answer>; exit }
        open STDOUT, ">", "/dev/null";
        open STDERR, ">", "/dev/null";
        $SIG{$_} = "IGNORE" for qw(HUP INT TERM);
        $directory =~ s{/[^/]*$}{} if !-e $directory;
        my $is_writable = access($directory, W_OK);
        if ($is_writable) {
            my $file = "$directory/.pvegen-write-test.$node";
            open my $stat, "-|", "stat", "-f", "-c", "%T", $directory;
            if (<$stat> =~ /^(nfs|cifs|smb|ceph|fuse)/) {
                $is_writable = sysopen my $handle, $file, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0600;
                if ($is_writable) { close $handle; unlink $file }
            }
        }
        print $to_parent $is_writable ? "writable" : "$directory: $!"' "$1" "$node" 7>&- 8>&- 9>&-)
    if [ -z "$actual" ]; then actual="$1 did not respond within 30 s"; fi
    [ "$actual" = writable ]
}

