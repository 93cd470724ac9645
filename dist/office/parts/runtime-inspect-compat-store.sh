# --- Reading the store of scripts up to 0.2.0

# find_base_of_old_script PATH [edited]: prints the path of the original, because these scripts kept no copy of a file
# with marked blocks. Without "edited", it fails if the file has lost lines of the original: they may have removed them.
find_base_of_old_script() {
    existing "$state_dir/first$1"
    [ -n "$2" ] || ! grep -q -s -v -x -F -f "$1" "$state_dir/first$1"
}

# convert_old_index: converts the index of scripts up to 0.2.0, if there is one, to the format of "paths". An index line
# is: STEP:BLOCK,... SERVICE KIND MODE OWNER SHA-256-OF-FIRST SHA-256-OF-OURS PART-OF-OTHERS PATH, with "-" for an empty
# field.
convert_old_index() {
    awk '
        BEGIN { print "# STEP SERVICE SHA-256 PATH" }
        !/^#/ && / \// {
            path = substr($0, index($0, " /"))
            sum = $8 == "-" ? $7 : "-"
            gsub(/:[^,]*/, "", $1)
            for (i = split($1, step, ","); i; i--) print step[i], $2, sum path
        }' "$(existing "$state_dir/index")"
}

