# Prints "VMID ERROR" for each of the VMIDs in Guests whose last start or stop is a start that has failed since the
# boot. A guest without any such task gets the error of the task "startall", if that was aborted.
#
# It reads Proxmox VE's task lists: "index" has the finished tasks, oldest first, and "active" also the running ones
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
