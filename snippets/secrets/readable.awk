# The filter of --show-hidden, for a world-readable file. It prints "PREFIX NUMBER LINE" for those of the lines
# $numbers that have no sign of a secret. A line is shown completely or not at all, and no line of a file with a key.

BEGIN {
    SecretWord = SecretName "s?([^a-z]|$)|passw|secret|token|credential|key[\"' \t]*[=:]"
    SecretIndent = -1
}

/PRIVATE KEY|SECRET-KEY|PuTTY-User-Key|Static key/ { HasKey = 1 }
{ Indent = match($0, /[^ \t]/) - 1 }
Indent < 0 { IsInValue = 0; next }
Indent <= SecretIndent { SecretIndent = -1 }

names_secret($0) {
    if (SecretIndent < 0) SecretIndent = Indent
    if (may_continue($0)) IsInValue = 1
    next
}

!IsInValue && SecretIndent < 0 && !has_credentials($0) && index(" " ENVIRON["numbers"] " ", " " NR " ") {
    Shown[++Count] = NR " " substr($0, 1, 1000) (length($0) > 1000 ? "..." : "")
}

END { for (Number = 1; !HasKey && Number <= Count; Number++) print ENVIRON["prefix"], Shown[Number] }

function names_secret(text) {
    text = " " tolower(text)
    gsub(/nopasswd:/, "", text)    # a tag in sudoers
    return text ~ SecretWord
}

# Returns whether the value may be in the next lines, which are then hidden up to an empty one. Lines that are indented
# more than the name are hidden in any case.
function may_continue(text) {
    sub(/[ \t?]+$/, "", text)
    return text ~ /<<|[^A-Za-z0-9"';.]$/ || names_secret($NF) && $NF !~ /[=:]./ ||
        gsub(/"/, "", text) % 2 || gsub(/'/, "", text) % 2
}

# The machine ID is the salt of a plan's checksums.
function has_credentials(text) {
    return text ~ /[^ \t]:[^ \t]*@/ || hide_in_text(text) != text ||
        ENVIRON["machine_id"] != "" && index(text, ENVIRON["machine_id"])
}
