# --- The notes before the last line of apply and verify. They state the limits of the verdict
#
# An area is a few words, such as "backup jobs". The lists have ", " before each item.

# record_tested AREA: notes that this run has tested the area, unless a query of the current step has failed.
record_tested() {
    if [ -n "${unanswered_step:-}" ] || has_unanswered_query; then
        record_untested "$1"
        return 0
    fi
    case "${tested_areas:-}, " in *", $1, "*) ;; *) tested_areas="${tested_areas:-}, $1" ;; esac
}

# record_untested TEXT: notes an area that exists on this node, but that this run cannot test.
record_untested() {
    case "${untested_areas:-}, " in *", $1, "*) ;; *) untested_areas="${untested_areas:-}, $1" ;; esac
}

# add_closing_note TEXT: adds a sentence about something that is no fault, but that the verdict must not hide.
add_closing_note() {
    closing_notes=${closing_notes:-}$1$line_break
}

# print_closing_notes: outputs them as comments that start with "closing: ". If verify follows, it does so instead.
print_closing_notes() {
    if [ "$call" = check ] || [ -n "${verify_follows:-}" ]; then return 0; fi
    if [ "$call" = verify ] && [ -z "$only$from" ]; then
        out "    # closing: ""Tested: the described settings${tested_areas:-}."
    fi
    if [ "$call" = verify ] && [ -n "${untested_areas:-}" ]; then
        out "    # closing: ""Not tested: ${untested_areas#, }."
    fi
    while IFS= read -r closing_note; do
        if [ -n "$closing_note" ]; then out "    # closing: $closing_note"; fi
    done <<END
${closing_notes:-}
END
}

