# Decides which changes of APT's simulation a node script may make. Each input line is "ACTION NAME OLD NEW", where
# ACTION is install, upgrade or remove. The output has a line "REASON NAME" for each change not known to be safe:
#   vital     removes a package that Proxmox VE, the network, the login or the boot needs
#   loader    removes the meta-package systemd-boot, which the node's boot loader needs
#   unnamed   removes a package that the description does not name
#   update    upgrades such a vital package, or installs a kernel
#   upgrade   upgrades another package. That is safe only if no vital package depends on it
#
# Removable has the names in "remove", and Kernels the releases of the running and the pinned kernels. Foreign has
# "NAME:SOURCE-PACKAGE" for installed packages that Proxmox does not maintain. IsLoaderSpare is 1 if the node can do
# without systemd-boot.

BEGIN {
    Vital = "proxmox-|pve-|libpve|libproxmox|qemu-|lxc|corosync|libknet|libqb"
    Vital = Vital "|ceph|zfs|libzfs|lvm2|thin-provisioning-tools|open-iscsi|multipath-tools"
    Vital = Vital "|openssh-|ifupdown|etcnet|iproute2|openvswitch|bridge-utils|ifenslave|vlan$|frr|resolvconf"
    Vital = Vital "|isc-dhcp-client|dhcp-client|dhcpcd|chrony|ntp$|ntpd$|ntpsec$|openntpd"
    Vital = Vital "|systemd|udev|grub|shim-|initramfs-tools|make-initrd|kernel-|linux-image-|apt$|dpkg$|rpm$"
    Vital = "^(" Vital ")"
    # Add-ons borrow these names, as zfs-auto-snapshot does. Their source package is not that of the project itself.
    Borrowed = "^(proxmox-|pve-|libpve|libproxmox|qemu-|lxc|ceph|zfs|systemd|grub)"
    Project = "proxmox-ve|pve-manager|pve-cluster|qemu|lxc|lxcfs"
    Project = "^(" Project "|ceph|zfs|zfs-linux|zfsonlinux|systemd|grub|grub2|.*-signed)$"
    for (Row = split(Foreign, Pairs, " "); Row > 0; Row--)
        if (split(Pairs[Row], Names, ":") == 2 && Names[1] ~ Borrowed && Names[2] !~ Project) IsAddOn[Names[1]] = 1
    # Proxmox VE has Ceph's clients, and "pveceph install" upgrades them too. A Ceph daemon requires their exact
    # version, so on a node that has one, the daemon is upgraded as well, and refused.
    CephClient = "^(ceph-(common|fuse)|lib(cephfs|rados|radosstriper|rbd|rgw)[0-9]+"
    CephClient = CephClient "|python3?-(module-)?(ceph[-_a-z]*|rados|rbd|rgw))$"
}

{ Action = $1; Package = $2 }
Action == "install" && is_kernel(Package) { print "update", Package }
Action == "upgrade" && Package !~ CephClient { print (is_vital(Package) ? "update" : "upgrade"), Package }
Action == "remove" && Package == "systemd-boot" && !IsLoaderSpare { print "loader", Package; next }
Action == "remove" && Package != "systemd-boot" && is_vital(Package) && !is_spare_kernel(Package) {
    print "vital", Package
    next
}
Action == "remove" && !index(" " Removable " ", " " Package " ") { print "unnamed", Package }

function is_vital(name) {
    return name ~ Vital && (!(name in IsAddOn) || is_kernel(name))
}

function is_kernel(name) {
    return name ~ /^((proxmox|pve)-kernel-[0-9]|(linux|kernel)-image-)/
}

# On ALT, the name of a kernel package has no release, so none is known to be spare.
function is_spare_kernel(name,    releases, i) {
    if (name !~ /^((proxmox|pve)-(kernel|headers)-[0-9]|linux-image-)/) return 0
    for (i = split(Kernels, releases, " "); i > 0; i--) if (index(name, "-" releases[i])) return 0
    return 1
}
