# ---------------------------------------------------------------------------
# CHAPTER shared-list_boot_guests 71a502199f7f939086f9d2a550582ec23cdeb789f2cdab946757794a642f0e1d

# list_boot_guests STORAGE: prints the guests of this node that start at boot and use the storage, on one line.
list_boot_guests() {
    print_guest_lines /etc/pve/local/qemu-server/*.conf /etc/pve/local/lxc/*.conf |
        awk -v storage="$1:" "$awk_properties$awk_guests"'
            Section != "-" { next }
            Key == "onboot" && is_true($0) { starts[GuestId] = 1 }
            Key !~ /^unused/ && (index("," $0, "," storage) || index($0, "=" storage)) { uses[GuestId] = 1 }
            starts[GuestId] && uses[GuestId] && !seen[GuestId]++ { printf "%d ", GuestId }'
}

