# ---------------------------------------------------------------------------
# CHAPTER shared-print_quorum_option_edits c0ea5567272cb373606799f90d29988ba23fa6e1fb18ef114553fe03c5386b60

# print_quorum_option_edits CONFLICTS FILE: prints the commands that correct those options in a file.
print_quorum_option_edits() {
    printf '%s\n' "$1" | awk -F ': ' -v file="$2" '
        seen[$2]++ { next }
        $2 == "quorum_votes" { print "sed -i \047/quorum_votes:/s/:.*/: 1/\047", file; next }
        { print "sed -i \047/" $2 ":/d\047", file }'
}

