# Prints "VMID ERROR" for each guest whose last start or stop is a start that has failed since the boot.
#
# It reads Proxmox VE's task lists: "index" has the finished tasks, oldest first, and "active" also the running ones
# (active_workers in PVE::RESTEnvironment). A line of "index" is "UPID END STATUS", with hexadecimal times, and a UPID
# is "UPID:NODE:PID:TICKS:START:TYPE:ID:USER:". It also reads /proc/stat, for the time of the boot.

$1 == "btime" { BootTime = sprintf("%08X", $2) }

split($1, Upid, ":") < 8 || Upid[1] != "UPID" { next }

# This task starts the guests at each boot. If the clock was set forward afterwards, it seems to precede the boot.
Upid[6] == "startall" && Upid[5] "" > LastStartAll "" { LastStartAll = Upid[5] }

FILENAME ~ /active$/ { next }

Upid[6] ~ /^(qm|vz)(stop|shutdown|suspend|create|restore|destroy|template|migrate)$|^qmigrate$/ {
    delete StartError[Upid[7]]
}

Upid[6] ~ /^(qm|vz)start$/ {
    Status = $0
    sub(/^[^ ]* [^ ]* /, "", Status)
    StartError[Upid[7]] = Status
    StartTime[Upid[7]] = Upid[5]
    if (Status ~ /^(OK|WARNINGS: [0-9]+|(VM|CT) [0-9]+ already running)$/) delete StartError[Upid[7]]
}

END {
    # The times have eight digits, so they can be compared as text.
    if (LastStartAll != "" && LastStartAll "" < BootTime) BootTime = LastStartAll ""
    for (Guest in StartError) {
        if (Guest !~ /^[0-9]+$/ || StartTime[Guest] "" < BootTime) continue
        gsub(/[^ -~]/, "?", StartError[Guest])
        print Guest, substr(StartError[Guest], 1, 200)
    }
}
