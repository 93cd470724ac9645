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

# is_text <CONTENT: returns whether the content has no control characters other than those of text files.
is_text() {
    [ "$(tr -d '\011-\015\033\040-\377' | wc -c)" -eq 0 ]
}
