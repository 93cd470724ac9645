# ---------------------------------------------------------------------------
# Whether a disk is empty. Ceph OSDs and local pools are created only on disks that pass this test.
# CHAPTER empty-disks {{ digest }}

# list_disk_contents DISK: prints the disk's signatures, partitions, mounts and holders on one line; nothing if it is
# empty. An error message of a program is printed too, so that an unreadable disk never counts as empty.
list_disk_contents() {
    {
        # Each line is OFFSET,UUID,LABEL,TYPE. Old versions print a heading.
        wipefs -n -p "$1" 2>&1 | sed -e '/^#/d' -e 's/^0x.*,/signature /'
        # The first line is the disk itself.
        lsblk -n -r -o NAME,TYPE,MOUNTPOINT "$1" 2>&1 | awk '
            /^lsblk:/ || NF > 3 { print; next }
            NR > 1 { print ($2 == "part" ? "partition " $1 : "holder " $1 " (" $2 ")") }
            $3 != "" { print "mount " $3 }'
        if is_disk_claimed "$1"; then echo 'in use by the kernel or a program'; fi
    } | awk '!seen[$0]++ { printf "%s%s", separator, $0; separator = ", " }'
}

# is_disk_claimed DISK: returns whether something has opened the disk exclusively. This also finds users that have left
# no signature, or that only another mount namespace shows (open(2), O_EXCL on a block device).
is_disk_claimed() {
    # shellcheck disable=SC2016 # for perl
    perl -MFcntl -e 'exit !(!sysopen(my $disk, $ARGV[0], O_RDONLY | O_EXCL) && $!{EBUSY})' "$1"
}
