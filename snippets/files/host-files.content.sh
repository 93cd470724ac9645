# --- Contents in the node's own part. Each line has a margin, so that no content can be mistaken for code

# print_text <<END: prints the lines without their margin.
print_text() {
    sed 's/^| \{0,1\}//'
}

# print_escaped_text <<END: works like print_text, but \xHH is a byte, and a final backslash removes the newline.
print_escaped_text() {
    # shellcheck disable=SC2016 # for perl
    print_text | perl -pe 's/\\(?:x(..)|\n)/defined $1 ? chr hex $1 : ""/ge'
}

# print_binary <<END: prints the bytes that the lines encode in base64.
print_binary() {
    print_text | base64 -d
}

# read_short_content FUNCTION: sets $short_content to the content if that is short plain text with a final newline,
# and to nothing otherwise. The shell would drop a NUL byte unnoticed.
read_short_content() {
    short_content=$("$1" | tr '\000' '\002' && printf x)
    if is_short_plain_text "$short_content"; then
        case $short_content in *"${line_break}x") short_content=${short_content%x} && return 0 ;; esac
    fi
    short_content=''
}

# is_text_content FUNCTION: returns whether the content that read_short_content has just examined is text.
is_text_content() {
    [ -n "$short_content" ] || "$1" | is_text
}

# is_text <CONTENT: returns whether the content has no control characters other than those of text files.
is_text() {
    [ "$(tr -d '\011-\015\033\040-\377' | wc -c)" -eq 0 ]
}
