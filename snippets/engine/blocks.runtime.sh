# --- Shared files: we manage a marked block in them, and preserve all other lines
{!# The markers are "# BEGIN pvegen CLUSTER: TAG" and "# END pvegen CLUSTER: TAG". with_planned_file appends one
    argument to a command: a file with the content that PATH has after the earlier steps. want_content compares and
    writes the result; '' keeps the file's mode, and "edited" allows lines of others. Results are reported only in
    $phase "want", after the requirements. #!}

# want_block PATH TAG first|last|end [COMMAND...] <<END: ensures that the file has these lines between our two markers.
# A cluster member that was set up manually needs no block if COMMAND succeeds, which tests for an equivalent setting.
want_block() {
    block_path=$1 block_tag=$2 block_place=$3
    shift 3
    if [ "$#" -gt 0 ] && is_member && ! with_planned_file "$block_path" has_setup_blocks && "$@"; then
        if [ "$phase" = want ]; then same "$block_path"; fi
        return 0
    fi
    # The final "x" shows want_content that the text is complete.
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
        part == "want" { block = block $0 "\n"; next }
        $0 == "# BEGIN " tag {
            is_in_old_block = 1
            keeps_place = where == "last" || (where == "first" && !has_foreign_lines)
            if (keeps_place) { before = rest; rest = "" }
        }
        is_in_old_block { if ($0 == "# END " tag) is_in_old_block = 0; next }
        /^# (BEGIN|END) pvegen / { is_in_other_block = ($2 == "BEGIN") }
        !is_in_other_block && NF && !/^[ \t]*#/ { has_foreign_lines = 1 }
        { rest = rest $0 "\n" }
        END {
            if (is_in_old_block) exit 3
            if (block != "") block = "# BEGIN " tag "\n" block "# END " tag "\n"
            if (keeps_place || where == "first") printf "%s", before block rest
            else printf "%s", rest block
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
