# --- Showing text in any alphabet

# decode_escapes TEXT: prints the text for display, with the %XX escapes of in_utf8 decoded. Those of quotes and control
# characters stay, so that a value cannot end its argument or its line.
decode_escapes() {
    case $1 in *%*) ;; *) printf '%s\n' "$1" && return 0 ;; esac
    printf '%s\n' "$1" | perl -pe '
        sub letters { my ($text, $which) = @_; $text =~ s/%($which)/chr hex $1/ge; $text }
        s{((?:--|^[-+])(?:comment|firstname|lastname|description)[ =])(\047.*?\047|[^\047 ].*?(?= --|$))}
            {$1 . letters($2, "(?![01]|27|7F)[0-9A-F]{2}")}ge;
        $_ = letters($_, "[89A-F][0-9A-F]")'
}

