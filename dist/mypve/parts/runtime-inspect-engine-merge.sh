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
# edit to the state in LAST: pvecm sets the first PermitRootLogin line to "yes" or adds one, unless there already is
# such a line (PVE/Cluster/Setup.pm: setup_sshd_config).
print_foreign_text() {
    undo_pvecm=''
    if [ "$1" = "$sshd_config" ] && ! grep -q -x 'PermitRootLogin yes' "$2"; then
        root_line=$(grep -m 1 -e '^#*PermitRootLogin' "$2")
        # This sed command changes the line back ("c LINE"), or deletes an added one ("d").
        undo_pvecm="/^PermitRootLogin yes\$/${root_line:+c }${root_line:-d}"
    fi
    print_without_blocks "$1" "$undo_pvecm"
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

