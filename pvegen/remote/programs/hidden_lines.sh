# Prints "INDEX NUMBER LINE" for lines of files that every user of the node can read. It writes nothing. The arguments
# are pairs of a path and its line numbers, INDEX counts the pairs from 0, and $filter is the awk program.
export LC_ALL=C

# read_as_nobody PATH: prints the file. The kernel then also tests its directories, whatever a user replaces meanwhile.
read_as_nobody() {
    timeout 10 chroot --userspec=65534:65534 --groups=65534 / cat "$1"
}

# is_recorded_secret PATH: returns whether a store lists the file without a copy, as it does after "secret".
is_recorded_secret() {
    for store in /var/lib/pvegen/*; do
        if [ ! -e "$store/written$1" ] && cut -d ' ' -f 4- "$store/paths" 2>/dev/null | grep -q -F -x -e "$1"; then
            return 0
        fi
    done
    return 1
}

PATH=$PATH:/usr/sbin:/sbin
read_as_nobody /dev/null || exit 1
echo pvegen-hidden
index=0
while [ "$#" -gt 1 ]; do
    if [ -n "$(find "$1" -prune -type f -perm -004 -size -1024k 2>/dev/null)" ] && ! is_recorded_secret "$1"; then
        read_as_nobody "$1" 2>/dev/null | tr '\000-\010\013-\037\177' '?' |
            prefix=$index numbers=$2 machine_id=$(cat /etc/machine-id) awk "$filter"
    fi
    index=$((index + 1))
    shift 2
done
