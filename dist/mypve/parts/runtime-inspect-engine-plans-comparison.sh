# --- Comparing pending changes with the approved plan. A change is a line "change STEP KIND OBJECT" and its details:
#   title, info, effect     text for the reader, which is not compared
#   run COMMAND             the command; "may-run" is the one that is needed if the object's existence was misjudged
#   -OLD, +NEW              values, or the lines of a diff
#   before, after, disk     the checksums of a file, or the identity of a disk; "before value" is for a hidden value
#   mark conditional        the change may not be needed, so a pending one is compared only when it is made
#   mark unknown            the plan was made without knowing the old values

# compare_with_plan CHANGES: prints "NUMBER new|edited|value|disk|different TITLE" for each change that $approved_plan
# does not cover, then the differing lines as "#NUMBER -PLANNED" and "#NUMBER +PENDING". A change is covered if the plan
# has all of its details for the same step and object. The plan may have more, such as changes that are already made.
compare_with_plan() {
    printf '%s\n' "$approved_plan" 'pending' "$1" | awk '
        # The plan comes first. Its details are stored under the first line of their change.
        $0 == "pending" { is_pending = 1; next }
        /^(change|code) / { judge(); change = $0; kind = $3; next }
        change == "" || $0 == "" || /^(info|effect [1-5]) / { next }
        /^title / { title = substr($0, 7); next }
        $0 == "mark conditional" { is_conditional = is_pending; next }
        $0 == "mark unknown" { if (!is_pending) is_unknown[change]; next }
        /^mark / && !/^mark (irreversible|grants-access|stops-guest)$/ { next }
        !is_pending && /^(may-)?run / { commands[change, ++command_count[change]] = $0 }
        /^may-run / { next }
        is_pending { pending[++count] = $0; if (/^[-+]/) has_values = 1; next }
        match($0, /^[+][^=]*[+]=/) { merged[change, substr($0, 1, RLENGTH - 1)] }
        { planned[change, $0]; planned_lines[change, ++planned_count[change]] = $0 }
        END { judge() }

        function is_covered(line,    key) {
            if ((change, line) in planned) return 1
            # The options of the command that changes an object follow from its values, which are compared instead.
            if (line ~ /^run /) return kind == "object" && (has_values || change in is_unknown) && has_command(line)
            if (!(change in is_unknown)) return 0
            # The old value is unknown, and so is the result of adding parts to it ("+KEY+=PARTS").
            key = line
            sub(/=.*/, "", key)
            return line ~ /^(-|before value )/ || (change, key "+") in merged
        }
        # Returns whether the plan has this command, apart from its options. A planned "<NAME>" stands for any word.
        function has_command(line,    actual, size, wanted, i, at) {
            size = split_command(line, actual)
            for (i = 1; i <= command_count[change]; i++) {
                if (split_command(commands[change, i], wanted) != size) continue
                for (at = 2; at <= size && (wanted[at] "" == actual[at] "" || wanted[at] ~ /^<[A-Z]+>$/);) at++
                if (at > size) return 1
            }
            return 0
        }
        function split_command(line, words) {
            sub(/ --.*/, "", line)
            return split(line, words, " ")
        }
        # Prints the pending change that has just been read, unless each of its lines is covered.
        function judge(    i, added, is_now, is_lacking, reason, text) {
            for (i = 1; i <= count; i++) {
                is_now[pending[i]]
                if (is_covered(pending[i])) continue
                added = added "+" pending[i] "\n"
                is_lacking[classify(pending[i])]
            }
            if (added != "" && !is_conditional) {
                if (!(change in planned_count) || kind == "command" && "different" in is_lacking) reason = "new"
                else if ("edited" in is_lacking) reason = "edited"
                else if ("different" in is_lacking) reason = "different"
                else reason = "disk" in is_lacking ? "disk" : "value"
                for (i = 1; reason != "new" && i <= planned_count[change]; i++)
                    if (!(planned_lines[change, i] in is_now)) text = text "-" planned_lines[change, i] "\n"
                print ++number, reason, title
                print_difference(text added)
            }
            count = has_values = is_conditional = 0
        }
        function classify(line) {
            if (line ~ /^before value /) return "value"
            return line ~ /^before / ? "edited" : line ~ /^disk / ? "disk" : "different"
        }
        # Checksums and line numbers come last, because a terminal shows only the first lines.
        function print_difference(text,    line, total, i, is_late) {
            total = split(text, line, "\n")
            for (is_late = 0; is_late < 2; is_late++)
                for (i = 1; i < total; i++)
                    if ((line[i] ~ /^.(before |after |@@ )/) == is_late && line[i] !~ /^.before value /)
                        print "#" number, line[i]
        }'
}

