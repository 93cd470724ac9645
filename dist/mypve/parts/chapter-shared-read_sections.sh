# ---------------------------------------------------------------------------
# CHAPTER shared-read_sections 13558e9809009634baf8db69655a659fdbcdd9d3edfa20e29d2d9fb5320a77ed

# read_sections FILE: prints "ID TYPE" for each section, followed by "ID TYPE KEY VALUE" for each of its options. A
# missing file has no sections.
read_sections() {
    [ -r "$1" ] || return 0
    awk "$awk_sections"'{ print SectionId, SectionType (Key == "" ? "" : " " Key " " Value) }' "$1"
}

