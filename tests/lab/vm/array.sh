#!/bin/sh
# A storage array inside a virtual node: the kernel's iSCSI and NVMe targets, in the network namespace "array". The
# node's NICs eno3 and eno4 are cabled to its ports 1 and 2. The LUNs are files on the disk with the serial "array".
#   array.sh start         creates all that; a port that was cut stays so
#   array.sh cut PORT      the port no longer answers, but its cable keeps the link
#   array.sh restore PORT
set -eu
target=/sys/kernel/config/target
group=$target/iscsi/iqn.2004-05.org.example:disks/tpgt_1
initiator=$group/acls/iqn.2004-05.org.example:pve1
nvme=/sys/kernel/config/nvmet
subsystem=$nvme/subsystems/nqn.2014-08.org.example:fast

# add_lun NUMBER SERIAL: the WWID is 36001405, followed by the first 25 digits of the serial.
add_lun() {
    store=$target/core/fileio_0/lun$1
    mkdir -p "$store" "$group/lun/lun_$1" "$initiator/lun_$1"
    echo "fd_dev_name=/srv/array/lun$1,fd_dev_size=268435456" >"$store/control"
    echo "$2" >"$store/wwn/vpd_unit_serial"
    echo 1 >"$store/enable"
    ln -s "$store" "$group/lun/lun_$1/disk"
    ln -s "$group/lun/lun_$1" "$initiator/lun_$1/disk"
}

add_namespace() {
    truncate -s 64M /srv/array/namespace
    mkdir "$subsystem" "$subsystem/namespaces/1"
    echo 1 >"$subsystem/attr_allow_any_host"
    printf /srv/array/namespace >"$subsystem/namespaces/1/device_path"
    echo 1 >"$subsystem/namespaces/1/enable"
}

# add_port NUMBER: a target listens in the namespace of the process that creates its portal.
add_port() {
    ip link add "eno$(($1 + 2))" type veth peer name "port$1" netns array
    ip -n array link set "port$1" up
    ip -n array address add "10.10.$1.9/24" dev "port$1"
    nsenter --net=/run/netns/array mkdir "$group/np/10.10.$1.9:3260"
    mkdir "$nvme/ports/$1"
    echo ipv4 >"$nvme/ports/$1/addr_adrfam"
    echo tcp >"$nvme/ports/$1/addr_trtype"
    echo "10.10.$1.9" >"$nvme/ports/$1/addr_traddr"
    echo 4420 >"$nvme/ports/$1/addr_trsvcid"
    nsenter --net=/run/netns/array ln -s "$subsystem" "$nvme/ports/$1/subsystems/"
    [ ! -e "/var/lib/array-cut-$1" ] || ip -n array address flush dev "port$1"
}

start() {
    modprobe -a veth iscsi_target_mod target_core_file nvmet-tcp
    mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config
    mount --mkdir /dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_array /srv/array
    mkdir -p "$initiator"
    add_lun 0 aabbccdd-0011-2233-4455-667780000000
    add_lun 1 99999999-0011-2233-4455-667780000000
    add_namespace
    # The targets keep their files open until the power is off.
    umount --lazy /srv/array
    ip netns add array
    add_port 1
    add_port 2
    echo 0 >"$group/attrib/authentication"
    echo 1 >"$group/enable"
}

case $1 in
    start) start ;;
    cut)
        touch "/var/lib/array-cut-$2"
        ip -n array address flush dev "port$2"
        ;;
    restore)
        rm "/var/lib/array-cut-$2"
        ip -n array address add "10.10.$2.9/24" dev "port$2"
        ;;
esac
