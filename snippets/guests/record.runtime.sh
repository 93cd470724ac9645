# --- The cluster's record of the guests that described objects refer to. A script without such objects only empties it

guest_record=/etc/pve/pvegen-guests

# print_described_references FILE: prints the lines of a record whose references this script still describes.
print_described_references() {
    printf '%s' "${described_references:-}" | awk '
        NF == 2 { for (i = split($2, guests, ","); i > 0; i--) is_described[$1, guests[i]] }
        NF > 2 && ($1, $2) in is_described' - "$1"
}
