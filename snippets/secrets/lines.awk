# Hides whatever is not known to be harmless (keywords.awk) in a line of a node's file. No line affects another one.
#
# IsQuotation: the line is quoted in a refusal, and must be recognizable without its neighbours. Its first word and its
# IPv4 addresses are then shown too.

function hide_in_line(path, text,    lead) {
    if (text ~ /^(# (BEGIN|END) pvegen [A-Za-z0-9._-]+(: [a-z ]+)?|#!\/bin\/(ba)?sh)$/) return text
    # Each login displays these files. pvegen/pve/host_paths.py has the same list.
    if (path ~ /^\/etc\/(motd|issue|issue[.]net|(motd|issue)[.]d\/[^\/]+)$/) return hide_named_setting(text)
    match(text, /^[ \t]*(#+[ \t]*)?/)
    lead = substr(text, 1, RLENGTH)
    text = substr(text, RLENGTH + 1)
    if (text ~ /^([{}]|\[[A-Z][a-z]+\])?[ \t?]*$/) return lead text
    # A comment is free text, unless it is a disabled APT repository or a disabled setting with one value.
    if (lead !~ /#/ || text ~ /^(deb|rpm)(-src)? .*:\//) return lead hide_in_setting(path, text)
    return lead (text ~ /^[^ \t]+[ \t=]+[^ \t]+$/ && hide_in_setting(path, text) == text ? text : "(hidden)")
}

function hide_in_setting(path, text,    keyword, size, keywords) {
    if (path ~ /^\/etc\/network\// && match(text, /^((pre|post)-)?(up|down)[ \t]+/)) {
        size = RLENGTH
        return substr(text, 1, size) hide_in_commands(substr(text, size + 1))
    }
    if (is_harmless_command(text) || text ~ /^\/(usr|etc|s?bin|opt|root|srv)\//) return hide_in_commands(text)
    if (path ~ /^\/etc\/.*iptables/ && text ~ /^-[A-Za-z] /) return hide_in_values(text)    # a firewall rule
    size = match(text, /^([A-Za-z][A-Za-z0-9_.-]*|"[A-Za-z]+")/) ? RLENGTH : 0
    keyword = tolower(substr(text, 1, size))
    gsub(/"/, "", keyword)
    gsub(/_/, "-", keyword)
    if (text ~ /^([0-9]+[.][0-9]+[.][0-9.]+|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)([ \t\/]|$)/) keyword = "0"
    keywords = get_harmless_keywords(path)
    if (keywords != "" && keyword ~ ("^(" keywords ")$")) return hide_in_values(text)
    # The first word may be the secret itself, so it is shown only if it is shaped like the name of a setting.
    if (match(text, /^([a-z]+([-_][a-z]+)+[0-9]?[ \t]+|[A-Z][A-Z_]*=)[^=]/) ||
        IsQuotation && match(text, /^[A-Za-z][A-Za-z_-]*[ \t=]+[^=]/)) size = RLENGTH - 1
    else size = 0
    return substr(text, 1, size) hide_rest(substr(text, size + 1))
}

# Shows the commands of a shell line up to the first one that is not known to be harmless, and the name of that one.
function hide_in_commands(text,    done, size, shown) {
    for (done = ""; is_harmless_command(text); text = substr(text, size + 1)) {
        if (!match(text, /(;|&&|[|][|]?)[ \t]*/)) return done hide_in_values(text)
        size = RSTART + RLENGTH - 1
        shown = substr(text, 1, RSTART - 1)
        if (hide_in_values(shown) != shown) return done hide_in_values(text)
        done = done substr(text, 1, size)
    }
    size = match(text, /^[a-z\/][A-Za-z0-9_.\/-]*([ \t]+|$)/) ? RLENGTH : 0
    return done substr(text, 1, size) hide_rest(substr(text, size + 1))
}

# Shows the words up to the first one that may start a comment, a command or free text.
function hide_in_values(text,    done, word, plain) {
    done = ""
    while (match(text, /[^ \t]+/)) {
        done = done substr(text, 1, RSTART - 1)
        word = plain = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        gsub(/[$][{]?[A-Za-z0-9_]|^[0-9]?>>?(&[0-9])?|[][{}\\]/, "", plain)
        if (word ~ /^[a-z+]+:\/\// && word !~ /^file:/) word = hide_in_url(word)
        else if (plain ~ /[^A-Za-z0-9_.:,\/@%+*=!?"'-]/ || word ~ /^(key|--comment|--(hex-)?string)$/)
            return done hide_rest(word text)
        done = done word
    }
    return done text
}

function hide_rest(text,    done) {
    if (text == "") return ""
    done = "(hidden)"
    while (IsQuotation && match(text, /[0-9]+[.][0-9]+[.][0-9]+[.][0-9]+([:\/][0-9]+)?/)) {
        done = done " " substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
    }
    return done
}
