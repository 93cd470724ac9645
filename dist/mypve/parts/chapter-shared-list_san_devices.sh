# ---------------------------------------------------------------------------
# CHAPTER shared-list_san_devices 33bb6e4a4d315c3b2a032ca648690b44a4ccca383fb0c46075e8c939c3f65759

# list_san_devices NODE: prints these records about this node, whose name is NODE:
#   device ID NAME WORKING EXPECTED STORAGES FAULTS
#       WORKING and EXPECTED count paths. STORAGES are the enabled storages on the device, with commas, or "-".
#       FAULTS names the failed paths with their states. It lacks those that the kernel has removed or never found.
#   silent PROGRAM
#       this program has not answered, so the devices of a storage may be missing
list_san_devices() {
    print_san_facts | awk -v Node="$1" "$awk_san_paths$awk_san_users"
}

