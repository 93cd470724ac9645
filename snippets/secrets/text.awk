# Hides secrets in free text, such as messages, commands and their output. Free text has no list of harmless forms, so a
# secret is recognized by the name before it. A name hides one value, and never a part of another argument or line.
#
# The shell function may_need_filter must accept every text that these functions change.

BEGIN {
    SecretName = "(passwd|password|passphrase|pwd|psk|secret|token|bearer|community|headers?"
    SecretName = SecretName "|(api|auth|private|shared)key|[^a-z](key|pass|pin))[0-9]?"
}

function hide_in_text(text,    at) {
    # An encrypted key has headers and an empty line before its content (RFC 1421).
    if (IsInPrivateKey && text ~ /^[-+ #]*((Proc-Type|DEK-Info): [-A-Z0-9,]+)?$/) return text
    if (IsInPrivateKey && text ~ /^[-+ #]*[A-Za-z0-9+\/=]+$/ && match(text, /^( *#)?[-+ ] */))
        return substr(text, 1, RLENGTH) "(hidden)"
    IsInPrivateKey = text ~ /^[-+ #]*-----BEGIN [A-Z ]*PRIVATE KEY-----$/
    if (text ~ /^    # id: /) return hide_in_failure_id(text)
    # A TAP directive is not a part of the description before it.
    at = text ~ /^ *(not )?ok / ? index(text, " # ") : 0
    return at ? hide_in_words(substr(text, 1, at)) hide_in_words(substr(text, at + 1)) : hide_in_words(text)
}

# An ID is "KEY|NAME=VALUE|...". Each NAME is a placeholder of a message, and says nothing about its value.
function hide_in_failure_id(text,    parts, count, i, at) {
    count = split(text, parts, "[|]")
    text = hide_in_words(parts[1])
    for (i = 2; i <= count; i++) {
        at = match(parts[i], /^[a-z_]+=/) ? RLENGTH : 0
        text = text "|" substr(parts[i], 1, at) hide_in_words(substr(parts[i], at + 1))
    }
    return text
}

function hide_in_words(text,    done, word, before) {
    done = before = ""
    if (find_value_after_colon(text)) {
        done = substr(text, 1, RSTART - 1) "(hidden)"
        text = substr(text, RSTART + RLENGTH)
    }
    while (match(text, /[^ \t]/)) {
        done = done substr(text, 1, RSTART - 1)
        text = substr(text, RSTART)
        word = get_first_word(text)
        text = substr(text, length(word) + 1)
        done = done (is_secret_argument(before, word) ? "(hidden)" : hide_in_word(word))
        before = word
    }
    return done text
}

# Returns whether the text is "NAME: VALUE" with a secret, and sets RSTART and RLENGTH to the value. Several words
# without quotes are a message, such as "password: value is too short".
function find_value_after_colon(text,    size, name, value) {
    if (!match(text, /^[-+ \t#]*["']?[A-Za-z_][A-Za-z0-9_.-]*["']?:[ \t]+/)) return 0
    size = RLENGTH
    name = " " tolower(substr(text, 1, size))
    value = substr(text, size + 1)
    if (name !~ (SecretName "[\"']?:") || name ~ /nopasswd:/ || value ~ /^[(]hidden/) return 0
    if (value ~ /^([|>][-+0-9]*|[[{])$/) return 0    # the start of a YAML or JSON block
    if (!match(value, /^("([^"\\]|\\.)*"|'[^']*')[^ \t,]*/) && !match(value, /^[^ \t]+/)) return 0
    RSTART = size + 1
    return substr(value, RLENGTH + 1) ~ /^,?[ \t]*([ \t]#.*|[?])?$/
}

# Returns one shell word. A quote counts only at its start, or at the start of an assigned value.
function get_first_word(text) {
    if (!match(text, /^([^ \t']*=)?'[^']*('\\''[^']*)*'[^ \t]*/) &&
        !match(text, /^[^ \t"']*="[^"]*"[^ \t]*/)) match(text, /^[^ \t]+/)
    return substr(text, 1, RLENGTH)
}

function is_secret_argument(option, word) {
    if (word ~ /^(--[a-z][a-z0-9_-]*$|[(]hidden)/) return 0
    if (option == "--encryption-key" && word ~ /^\/root\/[^\/]+[.]enc$/) return 0    # a file that our advice names
    if (option == "-u" || option == "--user") return word ~ /:./
    return option == "Bearer" || option ~ /^-[-A-Za-z0-9_]*$/ && tolower(option) ~ (SecretName "$")
}

function hide_in_word(word,    at) {
    if (word ~ /^'.*'/) {
        at = match(word, /'[^']*$/)
        return "'" hide_in_words(substr(word, 2, at - 2)) "'" hide_in_word(substr(word, at + 1))
    }
    # A password may contain "/" and "@". If the "@" could also be in a path, the text after it is not the host.
    sub(/:\/\/[^\/:@]*(:[0-9]*)?\/.*@.*/, "://(hidden)", word)
    sub(/:\/\/.*@/, "://(hidden)@", word)
    sub(/^--user=.*:.+/, "--user=(hidden)", word)
    if (!match(" " tolower(word), SecretName "=")) return word
    at = RSTART + RLENGTH - 1
    return at > length(word) || substr(word, at, 7) == "(hidden" ? word : substr(word, 1, at - 1) "(hidden)"
}

# In a configuration file, a value extends to the end of its line.
function hide_named_setting(text,    lower) {
    lower = " " tolower(text)
    gsub(/nopasswd:/, "_________", lower)    # a tag in sudoers
    if (!match(lower, SecretName "[\"']?[ \t]*[=: \t][ \t]*") || RSTART + RLENGTH - 1 > length(text))
        return text
    return substr(text, 1, RSTART + RLENGTH - 2) "(hidden)"
}
