# --- Disks that are passed through to guests. QEMU does not open them exclusively, and a stopped guest not at all.

# are_guests_known: returns whether their configurations can be read. Before pmxcfs has first run, there are none.
are_guests_known() {
    [ ! -e /var/lib/pve-cluster/config.db ] || works list_guest_disks
}

{!# $guest_key is an option of the guest, such as scsi1 or hostpci0. $guest_source is the device that the option
    names, such as /dev/sdb, 0000:03:00.0 or mapping=NAME. #!}
# list_disk_guests DISK: prints each guest that has the disk, a part of it or its controller in its configuration.
list_disk_guests() {
    guest_disks=$(list_guest_disks) || return 0
    [ -n "$guest_disks" ] || return 0
    disk_names=" $(list_disk_names "$1" | tr '\n' ' ')"
    printf '%s\n' "$guest_disks" | while read -r guest_node guest_type guest_id _ guest_key guest_source; do
        case $guest_source in
            # These contain the address of an iSCSI or Fibre Channel target (udev-builtin-path_id.c).
            /dev/disk/by-path/ip-* | /dev/disk/by-path/*fc-0x*) ;;
            # An iSCSI volume is CHANNEL.ID.LUN.NAME (PVE::Storage::ISCSIPlugin, filesystem_path).
            *:[0-9]*.[0-9]*.[0-9]*.scsi-*) guest_source=/dev/disk/by-id/scsi-${guest_source#*.scsi-} ;;
            /dev/disk/by-id/* | /dev/disk/by-*uuid/*) ;;
            # On another node, any other name means another device.
            *) [ "$guest_node" = "$node" ] || continue ;;
        esac
        case $guest_source in
            /*) guest_source=$(readlink -f "$guest_source") ;;
            mapping=*) guest_source=$(list_mapped_devices "$guest_key" "${guest_source#*=}") ;;
        esac
        for guest_device in $guest_source; do
            case $disk_names in *" $guest_device "*) ;; *) continue ;; esac
            case $guest_type in lxc) guest_kind=container ;; *) guest_kind=VM ;; esac
            printf '%s\n' "$guest_key of $guest_kind $guest_id on $guest_node"
        done
    done
}

# list_disk_names DISK: prints the paths and numbers of the disk, of the devices on it, and of the disk that a partition
# is on. They are followed by the addresses of its PCI and USB devices, in each form that guests use.
list_disk_names() {
    run_query lsblk -n -r -p -o KNAME,PKNAME,MAJ:MIN "$1"
    disk_folder=$(readlink -f "$1")
    disk_folder=$(readlink -f "/sys/class/block/${disk_folder##*/}")
    if [ -e "$disk_folder/partition" ]; then disk_folder=${disk_folder%/*}; fi
    # With native multipathing, an NVMe disk is below its subsystem, which has links to the controllers.
    readlink -f "$disk_folder" "$disk_folder"/../nvme[0-9]* | awk -F / '{
        for (part = 2; part <= NF; part++) {
            folder = (part > 2 ? folder : "") "/" $part
            if ($part ~ /^[0-9a-f]+:[0-9a-f]+:[0-9a-f]+[.][0-7]$/) {
                # A PCI address counts with and without its function and its domain.
                forms = $part " " substr($part, 1, length($part) - 2)
                print forms
                if (gsub(/0000:/, "", forms)) print forms
            } else if ((getline vendor <(folder "/idVendor")) > 0 && (getline product <(folder "/idProduct")) > 0) {
                print $part, vendor ":" product, "0x" vendor ":0x" product
            }
        }
    }'
}

{!# The file has a section for each mapping, with lines like "map node=pve1,path=0000:03:00.0,id=8086:a352".
    $awk_sections parses each line into SectionId, Key and Value. #!}
# list_mapped_devices KEY NAME: prints the addresses that a resource mapping has on this node. KEY is hostpciN or usbN.
# A USB mapping without a port has only the device's ID (PVE::Mapping::PCI, PVE::Mapping::USB).
list_mapped_devices() {
    case $1 in usb*) mapping_file=usb.cfg ;; *) mapping_file=pci.cfg ;; esac
    awk -v name="$2" -v node="$node" "$awk_properties$awk_sections"'
        SectionId == name && Key == "map" && get_property(Value, "node") == node {
            addresses = get_property(Value, get_property(Value, "path") == "" ? "id" : "path")
            gsub(/;/, " ", addresses)
            print addresses
        }' "$(existing "/etc/pve/mapping/$mapping_file")"
}
