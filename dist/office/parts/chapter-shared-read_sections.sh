# ---------------------------------------------------------------------------
# CHAPTER shared-read_sections a6642db453ea7dcbe7cc4b7d65f07575be5b90edb290dc92aca193d93146854f

# read_sections FILE: prints "ID TYPE" for each section, followed by "ID TYPE KEY VALUE" for each of its options. A
# missing file has no sections.
read_sections() {
    [ -r "$1" ] || return 0
    run_query awk "$awk_sections"'{ print SectionId, SectionType (Key == "" ? "" : " " Key " " Value) }' "$1"
}

