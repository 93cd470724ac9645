# read_sshd_settings <OUTPUT: prints the settings in both outputs of "sshd -T -ddd", whose log lines end with a carriage
# return. sshd prints an AuthorizedKeysFile with spaces like several files. Its log has the line as it was written, so
# such a path gets its quotes back (process_server_config_line_depth in OpenSSH's servconf.c; argv_split in misc.c).
read_sshd_settings() {
    awk '
        sub(/\r$/, "") {
            if (match(tolower($0), /:[0-9]+ setting authorizedkeysfile /))
                remember_paths(substr($0, RSTART + RLENGTH) " ")
            next
        }
        $1 == "authorizedkeysfile" {
            for (path in spaced) {
                at = index($0 " ", " " path " ")
                if (at) $0 = substr($0, 1, at) "\"" path "\"" substr($0, at + 1 + length(path))
            }
        }
        { print }
        function remember_paths(text,    i, character, quote, word) {
            for (i = 1; i <= length(text); i++) {
                character = substr(text, i, 1)
                if (quote == "" && substr(text, i, 2) == "\\ ") word = word substr(text, ++i, 1)
                else if (character == quote) quote = ""
                else if (quote == "" && character ~ /["\047]/) quote = character
                else if (quote != "" || character !~ /[ \t]/) word = word character
                else {
                    if (word ~ /[ \t]/) spaced[word]
                    word = ""
                }
            }
        }'
}

