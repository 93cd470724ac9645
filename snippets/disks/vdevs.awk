# Reads the output of "zpool status -P POOL". Query selects what is printed:
#   (empty)  "VDEV DEVICE" for each device that holds the pool's data, as in "mirror-0 /dev/sdb1". A device outside
#            any mirror or RAIDZ is in the vdev "single-N"
#   devices  "CLASS VDEV DEVICE STATE" for each device. CLASS is data, special, log, cache, spare or dedup
#   faults   each device that does not work, with its state and error counters
#   spares   each hot spare that is in use
#   errors   the summary of the data errors, unless there are none
#
# Each line of the table begins with a tab, followed by two blanks per level (print_status_config in zpool_main.c).
# Level 0 has the pool, and then the sections logs, cache, spares, special and dedup.

/^config:/ { InTable = 1 }
sub(/^errors: */, "") {
    InTable = 0
    if (Query == "errors" && $0 != "No known data errors") print
}
!InTable || !/^\t/ { next }

{ IsDevice = $1 ~ /^(\/|[0-9]+$)/ }
Query == "faults" && IsDevice && $2 !~ /^(ONLINE|AVAIL|INUSE)$/ { $1 = $1; print; next }
Query == "spares" && $2 == "INUSE" && /currently in use/ { print $1 }

# The heading is section 1, the pool is section 2.
/^\t[^ ]/ {
    Section++
    Class = Section == 2 ? "data" : $1
    sub(/s$/, "", Class)
}
!(Query == "devices" || Query == "" && Class == "data") { next }

# "spare-N" and "replacing-N" take the place of one disk. Their first device is that disk, the others are its
# substitutes (spa_vdev_attach in spa.c).
{
    Indent = match($0, /[^ \t]/)
    IsSubstitution = $1 ~ /^(spare|replacing)-[0-9]+$/
    if (Indent <= SubstitutionIndent) SubstitutionIndent = HasOriginal = 0
    if (IsSubstitution && !SubstitutionIndent) SubstitutionIndent = Indent
}

# Level 1 has the vdevs.
/^\t  [^ ]/ {
    if ($1 ~ /^[a-z].*-[0-9]+$/ && !IsSubstitution) Vdev = $1
    else Vdev = "single-" Singles++
}

# A missing device is shown by its GUID, with "was PATH" at the end of the line.
IsDevice {
    if (SubstitutionIndent && HasOriginal) next
    if (SubstitutionIndent) HasOriginal = 1
    Device = $1 ~ /^\// ? $1 : $NF
    if (Query == "devices") print Class, Vdev, Device, $2
    else print Vdev, Device
}
