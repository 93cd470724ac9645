# ---------------------------------------------------------------------------
# CHAPTER shared-read_guest_storages ceafb58a2901bf6866d0191b1a22e1e4bd8e6b5b0868ab3883111ec4746ec271

# read_guest_storages FILE...: prints the records of read_storages. For a storage of an unknown type that one of these
# guest configurations names, it asks Proxmox VE whether it is shared. That takes a second.
read_guest_storages() {
    read_storages | while read -r listed_id listed_type listed_shared listed_rest; do
        case $listed_shared:$listed_type in
            1:* | *:dir | *:btrfs | *:lvm | *:lvmthin | *:zfspool) ;;
            *)
                if grep -q -s -F -e "$listed_id:" /dev/null "$@" && is_shared_by_api "$listed_id"; then
                    listed_shared=1
                fi
                ;;
        esac
        printf '%s\n' "$listed_id $listed_type $listed_shared $listed_rest"
    done
}

