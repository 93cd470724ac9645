# --- The filter that keeps secrets on the node

# has_secrets <TEXT: returns whether clean_plan_text would hide a part of this file content.
has_secrets() {
    sed 's/^/ /' | clean_plan_text | grep -F -e '(hidden)' >/dev/null
}

# clean_plan_text <TEXT: hides secrets, and removes what a copy of the plan could lose or a terminal could interpret:
# trailing spaces and control characters. Secrets are recognized by the name of their setting or option.
clean_plan_text() {
    tr '\000-\010\013-\037\177' '?' | awk '
        BEGIN {
            name = "(passwd|password|passphrase|psk|secret|token|bearer|community|headers?|(api|auth|private|shared)key"
            name = name "|[^a-z](key|pass|pin))[0-9]?"
        }
        # hide_values(TEXT): hides the value in each "--NAME VALUE" and "NAME=VALUE" of a command.
        function hide_values(text,    done) {
            while (match(tolower(text), "( -[a-z-]*" name " |" name "=)")) {
                done = done substr(text, 1, RSTART + RLENGTH - 1)
                text = substr(text, RSTART + RLENGTH)
                if (sub(/^(\047[^\047]*\047|[^ ]+)/, "", text)) done = done "(hidden)"
            }
            return done text
        }
        {
            sub(/[ \t]+$/, "")
            gsub(/:\/\/[^\/ \t]*@/, "://(hidden)@")
            gsub(/ (-u|--user)[ =][^ :]*:[^ ]+/, " --user (hidden)")
        }
        /^(--- \/|[+][+][+] \/|@@ |change )/ { print; next }
        !/^[-+ ]/ { print hide_values($0); next }
        /-----END / { in_private_key = 0 }
        in_private_key { $0 = substr($0, 1, 1) "(hidden)" }
        /-----BEGIN .*PRIVATE KEY/ { in_private_key = 1 }
        match(tolower($0), name "[\"\047]?[ \t]*[=: \t][ \t]*") && RSTART + RLENGTH <= length($0) {
            $0 = substr($0, 1, RSTART + RLENGTH - 1) "(hidden)"
        }
        { print }'
}

