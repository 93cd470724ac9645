# ---------------------------------------------------------------------------
# CHAPTER shared-print_guest_lines 5e5b0b634e651448b02334ba5db4963a2e505617979f5d6fc203e57b5212c5f9

# print_guest_lines FILE...: prints the input of awk_guests for those of the files that exist. It fails if one of them
# cannot be read.
print_guest_lines() {
    for guest_file in "$@"; do
        shift
        if [ -e "$guest_file" ]; then set -- "$@" "$guest_file"; fi
    done
    # The exit status of grep is 1 if there are no lines.
    grep -a -H -e '' /dev/null "$@" || [ "$?" = 1 ]
}

