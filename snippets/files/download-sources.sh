# ---------------------------------------------------------------------------
# The source of a download, for [[file]] and for storages. A file:/// URL names a file on the node, as on a medium.
# CHAPTER download-sources {{ digest }}

# is_local_url URL: returns whether the file is copied instead of downloaded.
is_local_url() {
    [ "${1%%:*}" = file ]
}

# print_local_path URL: prints the path of a file:/// URL, in which %XX stands for a byte.
print_local_path() {
    # shellcheck disable=SC2016 # for perl
    perl -e 'print $ARGV[0] =~ s/%([0-9a-f]{2})/chr hex $1/geir' "${1#file://}"
}

# has_local_source URL: returns whether a file:/// URL names a regular file.
has_local_source() {
    [ -f "$(print_local_path "$1")" ]
}

# print_local_size URL: prints the size of that file in bytes.
print_local_size() {
    stat -L -c %s "$(print_local_path "$1")"
}

# print_space_shortage BYTES COPIES 'FREE-BLOCKS BLOCK-SIZE': prints a finding unless these copies of a file leave the
# 32 MiB that a run needs.
print_space_shortage() {
    # Some shells compute with 32 bits.
    awk -v size="$1" -v copies="$2" -v room="$3" -v text={{ m("download.room") }} 'BEGIN {
        split(room, blocks, " ")
        needed = copies * size / 1048576 + 32
        free = blocks[1] * blocks[2] / 1048576
        if (free < needed) printf text, needed, free
    }'
}
