# ---------------------------------------------------------------------------
# CHAPTER shared-read_guest_storages ad489e0608395d3def21cb35362785dd0da924c24b4f1c42e4ccfa57faa51e58

# read_guest_storages FILE...: prints the records of read_storages. For a storage of an unknown type that one of these
# guest configurations names, it asks Proxmox VE whether it is shared. That takes a second.
read_guest_storages() {
    read_storages | while read -r listed_id listed_type listed_shared listed_rest; do
        case $listed_shared:$listed_type in
            1:* | *:dir | *:btrfs | *:lvm | *:lvmthin | *:zfspool) ;;
            *)
                if query_file "$@" | grep -q -F -e "$listed_id:" && is_shared_by_api "$listed_id"; then
                    listed_shared=1
                fi
                ;;
        esac
        printf '%s\n' "$listed_id $listed_type $listed_shared $listed_rest"
    done
}

