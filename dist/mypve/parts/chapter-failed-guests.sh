# ---------------------------------------------------------------------------
# Guests that should have started at boot. Proxmox VE tries each one once, and its task "startall" ends with OK even if
# a start has failed. If that task loses quorum or is stopped, the remaining guests are never tried (startall in
# PVE::API2::Nodes).
# CHAPTER failed-guests 0f23fb62c873d71599c001d5533dd8a7e0822eee4d5cfd369b620345b0bba0b0

# shellcheck disable=SC2016 # for awk
awk_failed_starts='
# --- health/failed_starts.awk
# Prints "VMID ERROR" for each of the VMIDs in Guests whose last start or stop is a start that has failed since the
# boot. A guest without any such task gets the error of the task "startall", if that was aborted.
#
# It reads Proxmox VE'\''s task lists: "index" has the finished tasks, oldest first, and "active" also the running ones
# (active_workers in PVE::RESTEnvironment). A line of "index" is "UPID END STATUS", with hexadecimal times, and a UPID
# is "UPID:NODE:PID:TICKS:START:TYPE:ID:USER:". It also reads /proc/stat, for the time of the boot.
# The times have eight digits, so they can be compared as text. An appended "" makes awk do that.

$1 == "btime" { BootTime = sprintf("%08X", $2) }

split($1, Upid, ":") < 8 || Upid[1] != "UPID" { next }
{ Start = Upid[5]; Type = Upid[6]; Vmid = Upid[7] }

# This task starts the guests at each boot. If the clock was set forward afterwards, it seems to precede the boot.
Type == "startall" && Start "" > LastStartAll "" { LastStartAll = Start }

FILENAME ~ /active$/ { next }

{
    Status = $0
    sub(/^[^ ]* [^ ]* /, "", Status)
    if (Status ~ /^(OK|WARNINGS: [0-9]+|(VM|CT) [0-9]+ already running)$/) Status = ""
}

Type == "startall" { StartAllError[Start] = Status }

Type ~ /^(qm|vz)(start|stop|shutdown|suspend|create|restore|destroy|template|migrate)$|^qmigrate$/ {
    TaskTime[Vmid] = Start
    StartError[Vmid] = Type ~ /start$/ ? Status : ""
}

# Returns the error of the first "startall" since the boot, or "". Later ones are bulk starts of selected guests.
function get_startall_error(    time, first) {
    first = ""
    for (time in StartAllError) {
        if (time "" >= BootTime && (first == "" || time "" < first)) first = time ""
    }
    return StartAllError[first] == "" ? "" : "startall was aborted: " StartAllError[first]
}

END {
    if (LastStartAll != "" && LastStartAll "" < BootTime) BootTime = LastStartAll ""
    UntriedError = get_startall_error()
    split(Guests, GuestAt, " ")
    for (Position in GuestAt) {
        Guest = GuestAt[Position]
        Error = TaskTime[Guest] "" < BootTime ? UntriedError : StartError[Guest]
        gsub(/[^ -~]/, "?", Error)
        if (Error != "") print Guest, substr(Error, 1, 200)
    }
}
'

# report_failed_guests: reports each guest with the option onboot whose start has failed, and that is still off.
report_failed_guests() {
    if [ "$phase" != want ] || ! has_guests "$node"; then return 0; fi
    while read -r failed_guest start_error; do
        if [ -z "$failed_guest" ]; then continue; fi
        failed_config=$(list_guest_configs "$node" | grep -e "/${failed_guest}[.]conf\$") || continue
        if ! has_onboot_option "$failed_config" || is_ha_guest "$failed_guest"; then continue; fi
        if is_word "$failed_guest" "$(list_guests_with_process)"; then continue; fi
        failed_tool=$(get_guest_tool "$failed_config")
        fail_or_warn health --fault "health.guest_start|guest=$failed_guest" "guest $failed_guest should start at boot, but is off: its start failed with \"$start_error\"" '' \
            "Fix that error, and run: $failed_tool start $failed_guest. If the guest is to stay off, run: $failed_tool set $failed_guest --onboot 0"
    done <<END
$(list_failed_starts)
END
}

# list_failed_starts: prints the result of the awk program above.
list_failed_starts() {
    set -- /proc/stat
    for task_list in /var/log/pve/tasks/index.1 /var/log/pve/tasks/index /var/log/pve/tasks/active; do
        if [ -r "$task_list" ]; then set -- "$@" "$task_list"; fi
    done
    local_guest_ids=$(list_guest_configs "$node" | sed -n 's|.*/\([0-9]*\)[.]conf$|\1|p' | tr '\n' ' ')
    awk -v Guests="$local_guest_ids" "$awk_failed_starts" "$@" | sort -n
}

