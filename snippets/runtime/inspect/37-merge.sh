# --- What others have changed in a file since we wrote it

# last_written PATH [edited]: prints the name of our copy of it. Scripts up to 0.2.0 kept none of a file with marks:
# then the original serves. False where that has lines which the file has lost, for such a script may have removed them.
last_written() {
    if [ -e "$state_dir/written$1" ]; then
        printf '%s\n' "$state_dir/written$1"
    else
        existing "$state_dir/first$1"
        [ -n "$2" ] || ! grep -q -s -v -x -F -f "$1" "$state_dir/first$1"
    fi
}

# their_text PATH LAST: prints the file without our blocks. In sshd's, pvecm has put "yes" into the first line about
# root or added one, unless one said so already (PVE/Cluster/Setup.pm: setup_sshd_config): that is as in LAST again.
their_text() {
    undo_pvecm=''
    if [ "$1" = "$sshd_config" ] && ! grep -q -x 'PermitRootLogin yes' "$2"; then
        root_line=$(grep -m 1 -e '^#*PermitRootLogin' "$2")
        undo_pvecm="/^PermitRootLogin yes\$/${root_line:+c }${root_line:-d}"
    fi
    without_blocks "$1" "$undo_pvecm"
}

# merged_text THEIRS LAST FIRST: prints the first text with all that is new in theirs since our last one. Where both
# have added lines all stay; where both have changed one it fails.
merged_text() {
    # Status 1 of diff3 is a conflict, which it marks.
    { awk 1 "$3" | diff3 -m -L theirs -L last -L first "$1" "$2" - || [ "$?" = 1 ] || echo '>>>>>>> failed'; } | awk '
        # Somebody has put back what was there first.
        /^<<<<<<< last$/ { part = "ours"; next }
        /^<<<<<<< theirs$/ { part = "theirs"; next }
        part != "" && /^[|][|][|][|][|][|][|] last$/ { part = "last"; next }
        part != "" && /^=======$/ { part = "first"; next }
        part != "" && /^>>>>>>> first$/ { part = ""; next }
        part == "last" || />>>>>>> failed$/ { exit 1 }
        part != "ours" { print }'
}
