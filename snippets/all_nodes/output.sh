# --- Output, and lists of words
{!# Node scripts print TAP, which $awk_tap parses. It sets TapKind ("point" for a test result, "note" for a comment,
    "summary" for a step's result), TapText and TapIsOk. "with_results output NODES COMMAND" appends these nodes' TAP
    files to the command. $results/error has the error output of the last remote command. #!}

# shellcheck disable=SC2016 # awk text
awk_findings={{ awk("all_nodes/findings") }}

# print_findings NODES: prints the failures, tasks and warnings of their last scripts, equal ones once.
print_findings() {
    findings=$(with_results output "$1" env "own_command=$own_command" "members=$described_members" \
        "joining=$joining_nodes" awk "$awk_tap$awk_findings")
    if [ -n "$findings" ]; then show_rows "$(print_wrapped "$findings")"; fi
}

# show_rows TEXT: pages it, unless the run is unattended. A third of the screen stays free for the run's last lines.
show_rows() {
    if has_terminal && [ -z "$yes" ]; then
        page_rows '' "$1" $(($(get_screen_size rows) / 3))
    else
        printf '%s\n' "$1"
    fi
}

# count_changes <TAP
count_changes() {
    awk "$awk_tap"'TapKind == "point" && TapText ~ /^changed: / { count++ } END { print count + 0 }'
}

# select_warnings <TAP: prints each warning with the marker before it.
select_warnings() {
    awk "$awk_tap"'TapKind == "note" && TapText == "warning" { print; getline; print }'
}

print_last_error() {
    filter_messages <"$results/error" | tail -n 1 | grep . || echo 'the command has failed without a message'
}

# quote_words WORD...: prints the words as a shell command, quoted where necessary.
quote_words() {
    word_separator=''
    for quoted_word in "$@"; do
        case $quoted_word in
            '' | *[!A-Za-z0-9_./:@%+,=-]*) quoted_word="'$(printf '%s\n' "$quoted_word" | sed "s/'/'\\\\''/g")'" ;;
        esac
        printf '%s' "$word_separator$quoted_word"
        word_separator=' '
    done
}

# is_word WORD LIST: returns whether the space-separated LIST contains WORD.
is_word() {
    case $1 in '' | *' '*) return 1 ;; esac
    case " $2 " in *" $1 "*) ;; *) return 1 ;; esac
}

# keep_words LIST OTHERS: prints the words of LIST that OTHERS has too.
keep_words() {
    drop_words "$1" "$(drop_words "$1" "$2")"
}

# drop_words LIST OTHERS: prints the words of LIST that OTHERS lacks.
drop_words() {
    for listed_word in $1; do is_word "$listed_word" "$2" || echo "$listed_word"; done | paste -s -d ' ' -
}

# get_listed_value NAME LIST: prints VALUE if the list has the word NAME=VALUE.
get_listed_value() {
    for listed_pair in $2; do
        if [ "${listed_pair%%=*}" = "$1" ]; then printf '%s\n' "${listed_pair#*=}"; fi
    done
}

# join_words LIST: prints the words with commas.
join_words() {
    echo "$1" | sed 's/^ *//; s/ *$//; s/  */, /g'
}
