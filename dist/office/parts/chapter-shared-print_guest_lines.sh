# ---------------------------------------------------------------------------
# CHAPTER shared-print_guest_lines 8208a5ee91ffdcceb13ee2f8322f7b72f62c5705181f398842bbf4ece04f28f8

# print_guest_lines FILE...: prints the input of awk_guests for those of the files that exist. It fails if one of them
# cannot be read.
print_guest_lines() {
    for guest_file in "$@"; do
        shift
        if [ -e "$guest_file" ]; then set -- "$@" "$guest_file"; fi
    done
    # The exit status of grep is 1 if there are no lines.
    run_query grep -a -H -e '' /dev/null "$@" || [ "$?" = 1 ]
}

