# --- Text output: as wide as the terminal (else 80 columns) and append-only, so that it works on a serial console
#
# A row is "WORD STEP TEXT", such as "CHANGE time /etc/chrony.conf". awk_tap sets the variables Tap.... The others are:
#   form                   screen (the default), all (--text) or tap (--quiet without text)
#   names                  the changes of the step, which share a row; "warned" is its start up to the last warning
#   ok_steps, done_steps   the steps that get no row of their own. These three lists have ", " before each item
#   rows, is_cut           the number of rows so far, and whether --text would show more
{!# TapKind classifies each input line, and TapText is its text:
      subtest, summary   the first and the last line of a step
      point              a result, "not ok 1 - TEXT # TODO REASON"; also sets TapIsOk, TapDirective and TapReason
      key, detail        a heading below a result (TapKey, such as diff or help), and each line of its text
      note, remark       a comment within a step, and one on the whole run
      bail               "Bail out! TEXT", which ends a run early #!}

# convert_tap_to_text [SHOWN] <TAP: converts TAP to text: one row for each step with changes and for each failure, and
# one for all other steps. With --text, each change has its own row. The first SHOWN input lines are already on the
# screen. With --quiet and TAP output, the rows are printed as TAP comments.
convert_tap_to_text() {
    # "pvegen run" wraps the lines itself, and "apply --ask" pages them. A serial console reports the size "0 0".
    terminal_size=${PVEGEN_RUN:+0 99999}
    if [ -t 1 ] || [ -n "${is_part_of_ask:-}" ]; then
        terminal_size=$(stty size 2>/dev/null </dev/tty) || terminal_size=''
    fi
    # These reasons for a skip are common, and are shown only with --text. "@" is the start of a variable part.
    common_skips=$(printf '%s\n' {{ m("unit.skip_missing") }} {{ m("unit.skip_condition") }} \
        {{ m("rights.wait", token="@") }} {{ m("thing.after_join") }} \
        {{ m("thing.of_other", maker="@", step="@") }} | sed 's/@.*//') \
        all={{ m("text.all", again=v("$again")) }} at_line={{ m("text.at_line") }} \
        awk -v shown="${1:-0}" -v call="$call" -v form="${text:-tap}" -v quiet="$quiet" \
        -v columns="${terminal_size#* }" "$awk_tap"'
        BEGIN { width = (columns + 0 < 40 ? 80 : columns) - 1 }
        function line(text) {
            gsub(/\001/, " ", text)
            sub(/ +$/, "", text)
            if (NR > shown) print (form == "tap" ? "# " : "") text
        }
        # Returns TEXT with \001 for the spaces in commands. Only our own commands and "mv -n" may exceed the width.
        function join_commands(text,    programs, joined, command) {
            programs = "pve[a-z]+|systemctl|journalctl|ceph|apt-get|rm|mv -n|ip|grep|find"
            while (match(text, "sh [^ ]+[.]sh |pvegen (apply|update) |[:;] (" programs ") ")) {
                if (substr(text, RSTART, 1) ~ /[:;]/) RSTART += 2
                joined = joined substr(text, 1, RSTART - 1)
                text = substr(text, RSTART)
                command = substr(text, 1, match(text "; ", /[;.,] /) - 1)
                text = substr(text, length(command) + 1)
                if (length(command) < width || command ~ /^(sh|pvegen|mv -n) /) gsub(/ /, "\001", command)
                joined = joined command
            }
            return joined text
        }
        # Returns how much of TEXT goes into ROOM columns, or 0 if its first word is too long. A clause from a colon to
        # a semicolon moves to the next line if it fits there.
        function find_break(text, room,    at, clause, size) {
            for (at = room; at > 0 && substr(text, at + 1, 1) != " "; at--) {}
            for (clause = at; clause > 0 && substr(text, clause, 2) != ": "; clause--) {}
            size = index(substr(text, clause + 2) "; ", "; ")
            return (clause > 0 && clause + size > at && size <= room) ? clause : at
        }
        # Wraps TEXT after the prefix FIRST. A word or a known command that is too long gets a smaller margin.
        function put(first, text,    room, at) {
            gsub(/\t/, "  ", text)
            gsub(/[\001-\037\177]/, "?", text)
            text = join_commands(text)
            for (room = width - length(first); length(text) > room && form != "tap"; sub(/^ +/, "", text)) {
                at = find_break(text, room)
                if (at > 0) line(first substr(text, 1, at))
                else {
                    at = match(text " ", /[^ ] /)
                    if (first ~ /[^ ]/) line(first)
                    line(sprintf("%" (at < width ? width - at : "") "s", "") substr(text, 1, at))
                }
                text = substr(text, at + 1)
                if (text !~ /[^ ]/) return
                first = sprintf("%" length(first) "s", "")
            }
            line(first text)
        }
        function is_common_skip(    i, skips) {
            for (i = split(ENVIRON["common_skips"], skips, "\n"); i > 0; i--) if (index($0, " # " skips[i])) return 1
            return 0
        }
        function row(word, text) {
            # With this marker, "pvegen run" shows a row that several nodes share only once.
            if (NR > shown && word != "..." && ENVIRON["PVEGEN_RUN"] != "") print "pvegen-row " step
            put(sprintf("  %-7s %-13s ", word, step), text)
            rows++
        }
        # end TEXT: prints the summary rows and the closing notes, then TEXT.
        function end(text,    i) {
            if (done_steps != "") put("  done    ", substr(done_steps, 3))
            if (ok_steps != "") put("  ok      ", substr(ok_steps, 3))
            if (rows || done_steps != "" || ok_steps != "") put("", "")
            if (is_cut && call != "rollback") put("", ENVIRON["all"])
            for (i = 1; i <= closing_count; i++) put("", closing[i])
            put("", text)
            rows = closing_count = is_cut = done_steps = ok_steps = ""
        }
        # Returns the first word of the row for this result, or "" if it needs none.
        function choose_word(what, how) {
            if (TapDirective == "SKIP") return call == "rollback" ? "kept" : "skipped"
            if (TapDirective == "TODO") return (how ~ /^by (hand|plan): / || call != "check") ? "TO DO" : "CHANGE"
            if (!TapIsOk) return "FAILED"
            return what ~ /^changed: / ? "done" : ""
        }
        # Shortens a list of several names to one row, but keeps its warnings.
        function shorten(names) {
            if (length(names) <= 57 || names !~ /., /) return names
            if (length(warned) > 52) return warned (warned == names ? "" : ", ...")
            names = substr(names, 1, 54)
            if (names ~ /^, .* /) sub(/[^ ]*$/, "", names)
            return names "..."
        }

        form == "tap" && !/^    / && TapKind != "subtest" { if (NR > shown) print; next }
        TapKind == "version" { getline; put("", substr($0, 3)); put("", ""); next }
        TapKind == "subtest" { step = TapStep; names = warned = ""; is_step_ok = 1; next }
        TapKind == "note" && sub(/^[.][.][.] /, "", TapText) { row("...", TapText); next }
        TapKind == "note" && sub(/^also: /, "", TapText) { row("also", TapText) }
        TapKind == "note" && form != "tap" && sub(/^closing: /, "", TapText) { closing[++closing_count] = TapText }
        TapKind == "note" && TapText == "guard: reverted" { names = "" }
        TapKind == "point" {
            what = TapText; how = TapReason; word = has_found = ""
            gsub(/\\/, "", what)
            gsub(/\\/, "", how)
            if (form != "all" && TapDirective == "SKIP" && is_common_skip()) next
            word = choose_word(what, how)
            if (word == "TO DO") sub(/^by (hand|plan): /, "", how)
            if (word == "done") sub(/^changed: /, "", what)
            if (sub(/^run /, "", how)) what = how
            else if (how != "") what = what ": " how
            sub(/: change$/, "", what)
            has_details = word == "FAILED" || word == "CHANGE" && form == "all"
            if (form != "tap" && word == "done" || word == "CHANGE" && form == "screen") {
                sub(/: run .*| -> [^:]*/, "", what)
                names = names ", " what
                # A command can end with a warning in parentheses, which must not be cut off.
                if (call == "check" && what == how && how ~ /[)]$/) warned = names
            } else if (word != "") row(word, what)
            if (word != "") is_step_ok = 0
        }
        TapKind == "key" {
            # The finding of an outdated plan has the same content as its diff.
            if (TapKey == "diff" && has_found && what ~ /^plan: /) has_details = 0
            has_found = has_found || TapKey == "found"
            key = TapKey ":"; lines = has_hunk = 0
            next
        }
        TapKind == "detail" && has_details && key != "diff:" {
            put(sprintf("    %-12s ", key == "help:" && form != "tap" ? "Do" : key), TapText)
            key = ""
        }
        # The hunk headers are not shown, so a hidden line gets its number.
        TapKind == "detail" && key == "diff:" {
            if (split(TapText, hunk, /[ ,]/) > 3 && hunk[1] == "@@") {
                old_line = -hunk[2] - 1
                new_line = substr(TapText, index(TapText, "+") + 1) - 1
                has_hunk = 1
            }
            old_line += TapText ~ /^[- ]/
            new_line += TapText ~ /^[+ ]/
            if (has_hunk && index(TapText, "(hidden)"))
                TapText = TapText " " ENVIRON["at_line"] " " (TapText ~ /^-/ ? old_line : new_line)
        }
        TapKind == "detail" && TapText ~ /^[-+]/ && has_details && key == "diff:" {
            if (form == "all" || ++lines < 7) put("              ", TapText); else is_cut = 1
        }
        TapKind == "summary" {
            names = shorten(names)
            if (is_step_ok && quiet == "") ok_steps = ok_steps ", " step
            else if (names != "" && call == "check") { row("CHANGE", substr(names, 3)); is_cut = 1 }
            else if (names != "" && rows > 4) done_steps = done_steps ", " step
            else if (names != "") row("done", substr(names, 3))
        }
        TapKind == "remark" { end(TapText) }
        TapKind == "bail" { end((TapText ~ /^(STOPPED|INTERRUPTED)/ ? "" : "REFUSED: ") TapText) }'
}
