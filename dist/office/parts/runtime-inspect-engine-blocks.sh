# --- Shared files: we manage a marked block in them, and preserve all other lines

# want_block PATH TAG first|last|end [COMMAND...] <<END: ensures that the file has these lines between our two markers.
# A cluster member that was set up manually needs no block if COMMAND succeeds, which tests for an equivalent setting.
want_block() {
    block_path=$1 block_tag=$2 block_place=$3
    shift 3
    if [ "$#" -gt 0 ] && is_member && ! with_planned_file "$block_path" has_setup_blocks && "$@"; then
        if [ "$phase" = want ]; then same "$block_path"; fi
        return 0
    fi
    block_content=$(with_planned_file "$block_path" print_with_block "$block_tag" "$block_place" && printf x) ||
        block_content=''
    want_content "$block_path" "$block_content" '' edited
}

# has_setup_blocks PATH: returns whether the file has blocks from the setup of a node. The one for password logins is
# also added to members that were set up manually.
has_setup_blocks() {
    awk '/^# BEGIN pvegen / && !/: password login$/ { is_found = 1 } END { exit !is_found }' "$1"
}

# want_no_block PATH TAG: removes our block with this tag, which an earlier description may have added.
want_no_block() {
    if grep -q -s -F -x -e "# BEGIN pvegen $cluster: $2" "$1"; then want_block "$1" "$2" last </dev/null; fi
}

# print_with_block TAG first|last|end PATH <<END: prints the file with the given lines as our block. "last" appends a
# new block and leaves an existing one in place, "first" puts it before all lines except comments and our other blocks,
# and "end" moves it to the end. Fails if the block lacks its END line.
print_with_block() {
    awk -v tag="pvegen $cluster: $1" -v where="$2" '
        part == "want" { want = want $0 "\n"; next }
        $0 == "# BEGIN " tag {
            inside = 1
            stays = where == "last" || where == "first" && !theirs
            if (stays) { before = rest; rest = "" }
        }
        inside { inside = $0 != "# END " tag; next }
        /^# (BEGIN|END) pvegen / { is_ours = $2 == "BEGIN" }
        !is_ours && NF && !/^[ \t]*#/ { theirs = 1 }
        { rest = rest $0 "\n" }
        END {
            if (inside) exit 3
            if (want != "") want = "# BEGIN " tag "\n" want "# END " tag "\n"
            printf "%s", (where != "first" && !stays ? rest want : before want rest)
        }
    ' part=want - part=have "$3"
}

# print_without_blocks PATH [SED]: prints the file without our blocks, filtered by SED and with a final newline. Fails
# if a block is incomplete.
print_without_blocks() {
    block_begins="^# BEGIN pvegen $cluster: " block_ends="^# END pvegen $cluster: "
    if [ "$(grep -c -e "$block_begins" "$1")" != "$(grep -c -e "$block_ends" "$1")" ]; then return 1; fi
    sed -e "/$block_begins/,/$block_ends/d" -e "${2:-}" -e "\$a\\" "$1"
}

