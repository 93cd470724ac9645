# Runs a command on a throwaway copy of the machine. `unshare` starts this as the first process of new namespaces.
# Usage: isolate.sh EMPTY-FOLDER WORKING-FOLDER [SOURCE TARGET]... -- COMMAND...
# Each SOURCE appears at its TARGET as an overlay, whose changes stay in memory. The machine's other mounts are absent.
set -eu
box=$1 working_folder=$2
shift 2
mount -t tmpfs -o size=4g mutant "$box"
cd "$box"
mkdir root

layer=0
mount_copy() {
    layer=$((layer + 1))
    mkdir -p "upper$layer" "work$layer" "root$2"
    mount -t overlay -o "nodev,lowerdir=$1,upperdir=upper$layer,workdir=work$layer" copy "root$2"
}

mount_copy / /
mount -t tmpfs -o nodev,mode=755,size=1g run root/run
mount -t tmpfs -o nodev,size=4g tmp root/tmp
while [ "$1" != -- ]; do
    mount_copy "$1" "$2"
    shift 2
done
shift

# Of the kernel's settings, only those of the new network namespace are writable.
mkdir proc
mount -t proc proc proc
mount -t proc -o ro proc root/proc
mount --bind proc/sys/net root/proc/sys/net
mount -t sysfs sysfs root/sys
mount -o remount,bind,ro root/sys

mount -t tmpfs -o mode=755,size=1g dev root/dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty root/dev/
if [ -e /dev/fuse ]; then cp -a /dev/fuse root/dev/; fi
mkdir root/dev/pts
mkdir -m 1777 root/dev/shm
mount -t devpts -o newinstance,ptmxmode=0666 devpts root/dev/pts
ln -s pts/ptmx root/dev/ptmx
ln -s /proc/self/fd root/dev/fd
ln -s fd/0 root/dev/stdin
ln -s fd/1 root/dev/stdout
ln -s fd/2 root/dev/stderr
ip link set lo up

cd root
mkdir run/old
pivot_root . run/old
umount -l /run/old
cd "$working_folder"
# The command is not the first process, because that one ignores signals and must collect orphans.
setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-sys_rawio,-syslog "$@" || exit
