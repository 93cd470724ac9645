# Hides secrets in free text, such as messages, commands and their output. Free text has no list of harmless forms, so a
# secret is recognized by the name before it. A name hides one value, and never a part of another argument or line.
#
# IsFromApt: all of the text is about APT repositories. Otherwise APT's messages are recognized by their prefix.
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
    if (IsFromApt || text ~ /(^|[ \t=])([EWN]:|Err|(Get|Hit|Ign|Err):[0-9]+|Failed to fetch) /)
        text = hide_repository_paths(text)
    text = hide_ceph_keys(text)
    if (text ~ /^    # id: /) return hide_in_failure_id(text)
    # A TAP directive is not a part of the description before it.
    at = text ~ /^ *(not )?ok / ? index(text, " # ") : 0
    return at ? hide_in_words(substr(text, 1, at)) hide_in_words(substr(text, at + 1)) : hide_in_words(text)
}

# Ceph quotes a key that it cannot parse. In base64, a key starts with its type, 1 or 2 (CryptoKey::encode).
function hide_ceph_keys(text,    done, word) {
    done = ""
    while (match(" " text, /[^A-Za-z0-9]A[Qg][A-D][A-Za-z0-9+\/]+=*/)) {
        word = substr(text, RSTART, RLENGTH - 1)
        done = done substr(text, 1, RSTART - 1) (length(word) < 30 ? word : "(hidden)")
        text = substr(text, RSTART + length(word))
    }
    return done text
}

# Some APT repositories have an access token in their path, before "dists" or "pool". APT also names its lists by it.
function hide_repository_paths(text,    done, url, file) {
    gsub(/_[^ \t\/]*_dists_/, "_(hidden)_dists_", text)
    done = ""
    while (match(text, /(https?|ftp|rsync|ssh):\/\/[^ \t]*[^ \t"'.,:;]/)) {
        done = done substr(text, 1, RSTART - 1)
        url = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        file = match(url, /\/(dists|pool)\/[^@]*$/) ? substr(url, RSTART) : ""
        done = done hide_in_url(substr(url, 1, length(url) - length(file))) file
    }
    return done text
}

function hide_in_url(url,    parts, count, i) {
    sub(/:\/\/.*@/, "://(hidden)@", url)
    count = split(url, parts, "/")
    url = parts[1] "//" (parts[3] ~ /[?#]/ ? "(hidden)" : parts[3])
    for (i = 4; i <= count; i++)
        url = url "/" (parts[i] == "" || is_harmless_url_directory(parts[3], parts[i]) ? parts[i] : "(hidden)")
    return url
}

function is_harmless_url_directory(host, name) {
    if (host ~ /(^|[.@])(proxmox[.]com|debian[.]org|altlinux[.]org)$/) return 1
    return tolower(name) ~ /^(debian(-security)?|security|pve|pbs(-client)?|ceph-[a-z]+|mirrors?|proxmox|packages)$/ ||
        tolower(name) ~ /^(pub|linux|distributions|alt|altlinux|[pc][0-9][0-9.f]*|branch)$/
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
    if (is_login_with_spaces(text)) return substr(text, 1, RLENGTH)
    if (!match(text, /^([^ \t']*=)?'[^']*('\\''[^']*)*'[^ \t]*/) &&
        !match(text, /^[^ \t"']*="[^"]*"[^ \t]*/)) match(text, /^[^ \t]+/)
    return substr(text, 1, RLENGTH)
}

# Returns whether the text starts with a URL whose password has spaces, and sets RLENGTH to the length of that URL.
# A port, an option or a closing quote shows that the "@" belongs to a later argument.
function is_login_with_spaces(text,    login) {
    if (!match(text, /^[^ \t]*:\/\/[^ \t\/:@[]*:[^@]*@[^ \t]*/)) return 0
    login = substr(text, 1, RLENGTH)
    return login !~ /^[^ \t]*:\/\/[^:]*:[0-9]+[^A-Za-z0-9]|[ \t]-|["'][ \t]|[ \t]["']/
}

function is_secret_argument(option, word) {
    if (word ~ /^(--[a-z][a-z0-9_-]*$|[(]hidden)/) return 0
    if (option == "--encryption-key" && word ~ /^\/root\/[^\/]+[.]enc$/) return 0    # a file that our advice names
    if (option == "-u" || option == "--user") return word ~ /:./
    return option == "Bearer" || option ~ /^-[-A-Za-z0-9_]*$/ && tolower(option) ~ (SecretName "$")
}

function hide_in_word(word,    at) {
    if (word ~ /^'[a-z0-9]+:\/\/[^\/]*:[^\/]*@/) sub(/:\/\/[^\/]*@/, "://(hidden)@", word)    # one URL, with spaces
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
