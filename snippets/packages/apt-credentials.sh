# ---------------------------------------------------------------------------
# The passwords of APT repositories, which "secret file/etc/apt/auth.conf.d/NAME.conf" supplies.
# CHAPTER apt-credentials {{ digest }}

# has_empty_apt_credentials PATH <TEXT: returns whether PATH is one of APT's password files, and the text lacks a value.
# APT would take the next keyword for it (MaybeAddAuth in netrc.cc).
has_empty_apt_credentials() {
    case $1 in /etc/apt/auth.conf | /etc/apt/auth.conf.d/*) ;; *) return 1 ;; esac
    tr -d '\r' | awk '
        /^[ \t]*#/ { next }
        {
            for (i = 1; i <= NF; i++) {
                is_keyword = $i ~ /^(machine|login|password)$/ && !(needs_value && $i == $(i - 1))
                if (needs_value && (is_keyword || $i == "\"\"")) exit
                needs_value = is_keyword
            }
        }
        END { exit !needs_value }'
}
