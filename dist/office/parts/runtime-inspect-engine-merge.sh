# --- Merging the changes that others have made to a file since we wrote it

# find_last_written PATH [edited]: prints the path of our copy of the file as last written. Fails if it is unknown.
find_last_written() {
    if [ -e "$state_dir/written$1" ]; then
        printf '%s\n' "$state_dir/written$1"
    else
        find_base_of_old_script "$1" "$2"
    fi
}

# print_foreign_text PATH LAST: prints the file without our blocks. In the sshd configuration it also reverts pvecm's
# edit to the state in LAST: pvecm replaces one line by "PermitRootLogin yes", or adds that line. Its versions differ
# in the lines that they recognize (PVE/Cluster/Setup.pm: setup_sshd_config).
print_foreign_text() {
    undo_pvecm=''
    if [ "$1" = "$sshd_config" ] && has_pvecm_line_been_added "$1" "$2"; then
        root_line=$(grep -v -x -F -f "$1" "$2" | grep -m 1 -i -e '^[#[:blank:]]*PermitRootLogin')
        pvecm_line_number=$(sed -n '/^PermitRootLogin yes$/{=;q;}' "$1")
        # This sed command deletes an added line, or changes a replaced one back.
        undo_pvecm="${pvecm_line_number}d"
        [ -z "$root_line" ] || undo_pvecm="${pvecm_line_number}c\\$line_break$root_line"
    fi
    print_without_blocks "$1" "$undo_pvecm"
}

# has_pvecm_line_been_added PATH LAST: returns whether the file has gained its first line "PermitRootLogin yes", or the
# first one outside of Match blocks. pvecm writes no other.
has_pvecm_line_been_added() {
    if grep -q -x 'PermitRootLogin yes' "$2"; then
        has_global_pvecm_line "$1" && ! has_global_pvecm_line "$2"
    else
        grep -q -x 'PermitRootLogin yes' "$1"
    fi
}

# has_global_pvecm_line PATH: returns whether the file has that line before its first Match block.
has_global_pvecm_line() {
    sed '/^[[:blank:]]*[Mm]atch[[:blank:]=]/q' "$1" | grep -q -x 'PermitRootLogin yes'
}

# merge_texts THEIRS LAST FIRST: prints FIRST with the changes from LAST to THEIRS applied. If both sides have added
# lines, all are kept. Fails if both have changed the same line.
merge_texts() {
    # diff3 exits with 1 if it has marked a conflict. One without lines in its part "last" has only additions.
    { awk 1 "$3" || echo '>>>>>>> failed'; } |
        { diff3 -m -L theirs -L last -L first "$1" "$2" - || [ "$?" = 1 ] || echo '>>>>>>> failed'; } | awk '
        # Someone has already restored the original lines.
        /^<<<<<<< last$/ { part = "ours"; next }
        /^<<<<<<< theirs$/ { part = "theirs"; next }
        part != "" && /^[|][|][|][|][|][|][|] last$/ { part = "last"; next }
        part != "" && /^=======$/ { part = "first"; next }
        part != "" && /^>>>>>>> first$/ { part = ""; next }
        part == "last" || />>>>>>> failed$/ { exit 1 }
        part != "ours" { print }'
}

