# --- The cluster's record of the guests that described objects refer to. A script without such objects only empties it

guest_record=/etc/pve/pvegen-guests

# add_described_references NAME GUESTS: notes that this script describes these references.
add_described_references() {
    described_references="${described_references:-}$1 $2$line_break"
}

# print_described_references FILE: prints the lines of a record whose references this script still describes. A deleted
# HA resource or replication job keeps its guest until it is removed, under the name "deleted:NAME".
print_described_references() {
    { printf '%s' "${described_references:-}" && read_described_lines object; } | awk '
        NF == 1 && /^(ha\/resources|replication)[.]cfg\// { is_applied[$1] }
        NF == 2 { is_named[$1]; for (i = split($2, guests, ","); i > 0; i--) is_described[$1, guests[i]] }
        NF < 3 { next }
        ($1, $2) in is_described { print; next }
        { sub(/^deleted:/, "") }
        $1 in is_applied && !($1 in is_named) { print "deleted:" $0 }' - "$1"
}

