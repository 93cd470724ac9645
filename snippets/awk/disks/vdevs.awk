# Reads the output of "zpool status -P POOL" and prints "VDEV DEVICE" for each device that holds the pool's data,
# as in "mirror-0 /dev/sdb1". A device outside any mirror or RAIDZ is in the vdev "single-N".
#
# Each line of the table begins with a tab, followed by two blanks per level (print_status_config in zpool_main.c).
# Level 0 has the pool, and then the sections logs, cache, spares, special and dedup, which are left out.

/^config:/ { InTable = 1 }
/^errors:/ { InTable = 0 }
!InTable || !/^\t/ { next }

# The heading is section 1, the pool is section 2.
/^\t[^ ]/ { Section++ }
Section != 2 { next }

/^\t  [^ ]/ { Vdev = $1 ~ /^[a-z].*-[0-9]+$/ ? $1 : "single-" Singles++ }

$1 ~ /^\// { print Vdev, $1 }

# A missing device is shown by its GUID, with "was PATH" at the end of the line.
$1 ~ /^[0-9]+$/ { print Vdev, $NF }
