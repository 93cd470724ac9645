# --- The contents that check would have written. A later step must see them, as it does in apply

# remember_planned_file PATH CONTENT: adds the content to $planned_files, as a line "PATH|BASE64".
remember_planned_file() {
    planned_files=${planned_files:-}$line_break$1'|'$(printf '%s' "$2" | base64 -w 0)
}

# is_planned_file PATH: returns whether this check has reported a new content for the file.
is_planned_file() {
    case ${planned_files:-} in *"$line_break$1|"*) ;; *) return 1 ;; esac
}

# read_planned_file PATH: prints the content that the file has after the changes so far; nothing if there is no file.
read_planned_file() {
    if ! is_planned_file "$1"; then
        cat "$(existing "$1")"
        return
    fi
    printf '%s\n' "$planned_files" | start="$1|" awk '
        index($0, ENVIRON["start"]) == 1 { content = substr($0, length(ENVIRON["start"]) + 1) }
        END { print content }' | base64 -d
}

# with_planned_file PATH COMMAND...: runs the command with one more argument, the name of a file with that content.
with_planned_file() {
    planned_path=$1
    shift
    if ! is_planned_file "$planned_path"; then
        "$@" "$(existing "$planned_path")"
        return
    fi
    planned_content=$(read_planned_file "$planned_path" && printf x)
    planned_content=${planned_content%x}
    "$@" /proc/self/fd/5 5<<END
${planned_content%"$line_break"}
END
}

# diff_to_input LINES FILE <TEXT: prints the hunks of a unified diff from FILE to TEXT, with LINES lines of context.
# Without -a, a NUL byte in FILE would suppress them. The caller must filter them with hide_in_change.
diff_to_input() {
    diff -a -U "$1" "$2" - | tail -n +3
}

