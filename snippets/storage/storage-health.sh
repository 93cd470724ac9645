# ---------------------------------------------------------------------------
# Whether this node can use the storages of the cluster.
# $storages_now has the output of "pvesm status". Old versions print 1 and 0 for active and inactive. read_storages
# prints "ID TYPE SHARED ENABLED NODES". $checked_storages have already been reported as active or inactive.
# CHAPTER storage-health {{ digest }}
{!# A line of that output starts like "local dir active".
    $awk_sections sets SectionId, Key and Value for each option of storage.cfg. #!}

# expect_usable_storage ID [is-written]: reports the storage if it is inactive here, or if it is read-only although it
# is meant to be written to. Call read_storage_states first.
expect_usable_storage() {
    if ! has_storage_state "$1" 'active|1|inactive|0'; then return 0; fi
    if ! is_word "$1" "${checked_storages:-}"; then
        checked_storages="${checked_storages:-} $1"
        actual=$(print_storage_status "$1")
        leave_to_people {{ check("storage.active", id=v("$1")) }} {{ m("storage.active_todo") }} {{ m("storage.active_do") }} \
            has_storage_state "$1" 'active|1'
    fi
    if ! has_storage_state "$1" 'active|1' || is_word "$1" "${write_tested_storages:-}"; then return 0; fi
    storage_directory=$(find_written_directory "$1" "${2:-}")
    if [ -z "$storage_directory" ]; then return 0; fi
    write_tested_storages="${write_tested_storages:-} $1"
    leave_to_people {{ check("storage.writable", id=v("$1")) }} {{ m("storage.writable_todo") }} {{ m("storage.writable_do") }} \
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
        hooked:*) record_untested {{ m("area.backups_hooked", id=v("$1")) }} ;;
        *:missing) report_job_failure {{ fault("storage.missing_target", id=v("$1")) }} '' {{ m("storage.missing_target_do") }} ;;
        *:disabled)
            report_job_failure {{ fault("storage.disabled_target", id=v("$1")) }} '' {{ m("storage.disabled_target_do", id=v("$1")) }}
            ;;
        *:unfit) report_job_failure {{ fault("storage.unfit_target", id=v("$1")) }} '' {{ m("storage.unfit_target_do") }} ;;
        *)
            report_job_failure {{ fault("storage.inactive_target", id=v("$1")) }} "$(print_storage_status "$1")" \
                {{ m("storage.inactive_target_do") }}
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
    if [ -n "${has_storage_status:-}" ]; then record_tested {{ m("area.storages") }}; fi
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
        failed {{ fault("storage.active", id=v("$1")) }} found "$(print_storage_status "$1")" \
            help {{ m("storage.needed_at_boot", guests=v("${storage_guests% }")) }}
    elif [ -n "$disk_owners" ]; then
        fail_or_warn health {{ fault("health.inactive", id=v("$1"), guests=v("${disk_owners% }"), not_in_id="guests") }} '' \
            {{ m("health.inactive_do") }}
    elif ! is_word "$1" "${backup_storages:-}"; then
        note "also: "{{ m("storage.inactive", id=v("$1")) }}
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
