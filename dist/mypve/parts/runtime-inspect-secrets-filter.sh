# --- The filter that keeps secrets on the node. All output passes it, and a line of a node's file is shown only if it
# is known to be harmless
#
# SIGNS are the first characters ("-", "+", " ") of those lines of a diff that come from a description, and so hold no
# secret. An "edited" file also has lines of others. $state_dir/written/PATH is the content that we wrote last, and
# $state_dir/paths has a line "STEP SERVICE SHA-256 PATH" for each content.

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_secrets='
# --- secrets/text.awk
# Hides secrets in free text, such as messages, commands and their output. Free text has no list of harmless forms, so a
# secret is recognized by the name before it. A name hides one value, and never a part of another argument or line.
#
# IsFromApt: all of the text is about APT repositories. Otherwise APT'\''s messages are recognized by their prefix.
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
    while (match(text, /(https?|ftp|rsync|ssh):\/\/[^ \t]*[^ \t"'\''.,:;]/)) {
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
    if (!match(text, /^[-+ \t#]*["'\'']?[A-Za-z_][A-Za-z0-9_.-]*["'\'']?:[ \t]+/)) return 0
    size = RLENGTH
    name = " " tolower(substr(text, 1, size))
    value = substr(text, size + 1)
    if (name !~ (SecretName "[\"'\'']?:") || name ~ /nopasswd:/ || value ~ /^[(]hidden/) return 0
    if (value ~ /^([|>][-+0-9]*|[[{])$/) return 0    # the start of a YAML or JSON block
    if (!match(value, /^("([^"\\]|\\.)*"|'\''[^'\'']*'\'')[^ \t,]*/) && !match(value, /^[^ \t]+/)) return 0
    RSTART = size + 1
    return substr(value, RLENGTH + 1) ~ /^,?[ \t]*([ \t]#.*|[?])?$/
}

# Returns one shell word. A quote counts only at its start, or at the start of an assigned value.
function get_first_word(text) {
    if (is_login_with_spaces(text)) return substr(text, 1, RLENGTH)
    if (!match(text, /^([^ \t'\'']*=)?'\''[^'\'']*('\''\\'\'''\''[^'\'']*)*'\''[^ \t]*/) &&
        !match(text, /^[^ \t"'\'']*="[^"]*"[^ \t]*/)) match(text, /^[^ \t]+/)
    return substr(text, 1, RLENGTH)
}

# Returns whether the text starts with a URL whose password has spaces, and sets RLENGTH to the length of that URL.
# A port, an option or a closing quote shows that the "@" belongs to a later argument.
function is_login_with_spaces(text,    login) {
    if (!match(text, /^[^ \t]*:\/\/[^ \t\/:@[]*:[^@]*@[^ \t]*/)) return 0
    login = substr(text, 1, RLENGTH)
    return login !~ /^[^ \t]*:\/\/[^:]*:[0-9]+[^A-Za-z0-9]|[ \t]-|["'\''][ \t]|[ \t]["'\'']/
}

function is_secret_argument(option, word) {
    if (word ~ /^(--[a-z][a-z0-9_-]*$|[(]hidden)/) return 0
    if (option == "--encryption-key" && word ~ /^\/root\/[^\/]+[.]enc$/) return 0    # a file that our advice names
    if (option == "-u" || option == "--user") return word ~ /:./
    return option == "Bearer" || option ~ /^-[-A-Za-z0-9_]*$/ && tolower(option) ~ (SecretName "$")
}

function hide_in_word(word,    at) {
    if (word ~ /^'\''[a-z0-9]+:\/\/[^\/]*:[^\/]*@/) sub(/:\/\/[^\/]*@/, "://(hidden)@", word)    # one URL, with spaces
    if (word ~ /^'\''.*'\''/) {
        at = match(word, /'\''[^'\'']*$/)
        return "'\''" hide_in_words(substr(word, 2, at - 2)) "'\''" hide_in_word(substr(word, at + 1))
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
    if (!match(lower, SecretName "[\"'\'']?[ \t]*[=: \t][ \t]*") || RSTART + RLENGTH - 1 > length(text))
        return text
    return substr(text, 1, RSTART + RLENGTH - 2) "(hidden)"
}

# --- secrets/keywords.awk
# What is known to be harmless in a node'\''s files. To show another setting in diffs, add its keyword here.

# Returns a regular expression for the harmless keywords of a file, in lower case and with "-" for "_". The keyword of
# a line that starts with an IP address is "0".
function get_harmless_keywords(path) {
    if (path ~ /^\/etc\/network\//)
        return "0|auto|allow-[a-z0-9]+|iface|source|source-directory|address|netmask|broadcast|network|gateway|metric" \
            "|pointopoint|scope|hwaddress|mtu|accept-ra|autoconf|privext|dad-[a-z]+|ip6?-forward|slaves|vrf|vrf-table" \
            "|(bridge|bond|vlan|vxlan|link|dns|mstpctl|offload|address)-[a-z0-9-]+|ovs-(type|bridge|ports|bonds|mtu)"
    if (path ~ /^\/etc\/net\//)
        return "0|type|host|bootproto|onboot|disabled|vid|vids|vlan-aware|bondmode|bondoptions|bridge-options" \
            "|(config|nm|systemd)-[a-z0-9]+|systemd-bootproto|requires|address|mtu|stp|setfd|default|to|from|iif|oif" \
            "|add|append|replace|blackhole|unreachable|nameserver|search|domain|net([.][a-z0-9.-]+)?"
    if (path ~ /^\/etc\/apt\//) return "(deb|rpm)(-src)?|types|uris|suites|components|enabled|signed-by|architectures"
    if (path ~ /\/sshd?_config/)
        return "port|listenaddress|addressfamily|include|match|host|permitrootlogin|[a-z]+authentication|usepam" \
            "|acceptenv|sendenv|(allow|deny)(users|groups)|x11forwarding|printmotd|subsystem|hashknownhosts"
    if (path ~ /\/authorized_keys$/) return "ssh-(rsa|ed25519)|ecdsa-sha2-nistp[0-9]+"
    if (path ~ /^\/etc\/.*(chrony|ntp|timesyncd)/)
        return "servers?|pool|peer|(fallback)?ntp|allow|restrict|driftfile|makestep|rtcsync|(log|conf|source)dir" \
            "|leapsectz|leapseclist|maxupdateskew|ntsdumpdir|keyfile|local|rtc(file|autotrim|onutc)"
    if (path ~ /^\/etc\/(sysconfig|default)\//)
        return "zone|utc|hostname|(allow|deny)-from|policy|listen-ip|ciphers|ciphersuites|disable-tls-1-[23]" \
            "|pvegen-parameters"
    if (path ~ /^\/etc\/systemd\//)
        return "type|oncalendar|randomizeddelaysec|persistent|wantedby|after|before|originalname|macaddresspolicy"
    if (path ~ /\/corosync[.]conf$/)
        return "totem|nodelist|node|quorum|logging|interface|name|nodeid|ring[0-7]-addr|quorum-votes|cluster-name" \
            "|(config-|ip-)?version|linknumber|link-mode|provider|secauth|crypto-(cipher|hash)|debug|to-[a-z]+"
    if (path == "/etc/hosts") return "0"
    if (path == "/etc/resolv.conf") return "nameserver|search|domain|options"
    if (path == "/etc/timezone")
        return "utc|gmt|etc|us|africa|america|antarctica|arctic|asia|atlantic|australia|europe|indian|pacific"
    if (path ~ /^\/etc\/(sysctl[.]d\/zz-|modules-load[.]d\/)pvegen[.]conf$/) return "[a-z0-9.-]+"
    if (path ~ /^\/etc\/modprobe[.]d\//) return "options|blacklist"
    return path ~ /^\/etc\/sysctl[.]/ ? "net[.][a-z0-9.-]+" : ""
}

# Returns whether TEXT starts with a command that takes no credentials. "ip xfrm" and "ip macsec" do.
function is_harmless_command(text) {
    sub(/^(\/usr)?\/s?bin\//, "", text)
    text = text " "
    return text ~ /^ip( +-[a-z0-9]+)* +(a|addr|address|r|ro|route|ru|rule|l|link|n|neigh|neighbou?r|nexthop) / ||
        text ~ /^((ip6?|eb|arp)tables|bridge|brctl|ethtool|tc|sysctl|route|ifconfig|ifup|ifdown|sleep|true) / ||
        text ~ /^echo +[0-9]+ *>/
}

# --- secrets/lines.awk
# Hides whatever is not known to be harmless (keywords.awk) in a line of a node'\''s file. No line affects another one.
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
        else if (plain ~ /[^A-Za-z0-9_.:,\/@%+*=!?"'\''-]/ || word ~ /^(key|--comment|--(hex-)?string)$/)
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

# --- secrets/places.awk
# Finds the file and line of a quotation, so that the reader can look up what is hidden.
#
# A quotation is not a copy: it may be one command of a line, without quotes, and with the name of an interface in place
# of $IFACE. Its line is the one that has most of its text, and the fewest other words.

# Returns " at FILE:LINE", with each place if several are equally good. TEXT is as for the form "quote" of filter.awk.
function format_places(text,    path, at, files, count, i) {
    path = Path
    if (path == "") {
        at = index(text, ": ")
        path = substr(text, 1, at - 1)
        text = substr(text, at + 2)
        if (path !~ /^(\/|a command of )/) return ""
    }
    Places = ""
    BestScore = 0
    if (path ~ /^\//) search_file(path, text)
    count = split(ENVIRON["files"], files, "\n")
    for (i = 1; i <= count; i++)
        if (files[i] != path && files[i] != "") search_file(files[i], text)
    return Places == "" ? "" : " at " substr(Places, 3)
}

# A line that ends in a backslash is also compared together with its continuation.
function search_file(path, text,    line, number, joined, first) {
    joined = ""
    while ((getline line <path) > 0) {
        number++
        if (joined == "") first = number
        compare_line(path ":" number, line, text)
        joined = joined " " line
        if (line ~ /\\[ \t\r]*$/) continue
        if (first != number) compare_line(path ":" first, joined, text)
        joined = ""
    }
    close(path)
}

function compare_line(place, line, text,    words, has, i, total, score) {
    total = split_into_words(line, words)
    for (i = 1; i <= total; i++) has[words[i]] = 1
    for (i = split_into_words(text, words); i > 0; i--)
        if (words[i] in has) score += length(words[i])
    if (!score) return
    score -= total / (total + 1)
    if (score > BestScore) Places = ""
    if (score < BestScore) return
    BestScore = score
    Places = Places ", " place
}

function split_into_words(text, words) {
    gsub(/["'\'']/, "", text)
    gsub(/[\001-\037?;&|\\]/, " ", text)
    return split(text, words, " ")
}

# --- secrets/filter.awk
# The filter for everything that leaves a script. Form is one of:
#   text       messages, commands and TAP
#   plan       lines of a plan, which also lose their trailing spaces. OwnSigns lists the first words of the lines that
#              come from the description, with "+" for new values
#   quote      lines "PLACE: LINE", or lines of the file $path. Such a line may also be in one of the $files
#   diff       the hunks of a unified diff of the file $path
#   plan-diff  like diff, but own lines and those of the file $files are shown in full, and the others are limited
#
# OwnSigns has the first characters of those diff lines that come from the script and not from the node. So does an
# added line that is a part of $described. A line that has only been moved or disabled still comes from the node.

BEGIN {
    Path = ENVIRON["path"]
    IsQuotation = Form == "quote"
    Count = 0
}

Form == "text" { print hide_in_text($0) }
Form == "plan" { print strip_trailing_spaces(is_safe_in_plan() ? $0 : hide_in_text($0)) }
Form == "quote" { print_quotation($0) }
Form ~ /diff$/ {
    DiffLine[++Count] = $0
    if (/^-/) IsRemoved[strip_comment_sign(substr($0, 2))] = 1
}

END { if (Form == "plan-diff") print_plan_difference(); else print_difference() }

# The diff of a file has already passed this filter.
function is_safe_in_plan() {
    if (/^change /) {
        Kind = $3
        IsInDiff = IsInPrivateKey = 0    # a change must look the same alone and among others
        return 1
    }
    if (Kind == "file" && /^[+][+][+] /) IsInDiff = 1
    return IsInDiff || NF && index(" " OwnSigns " ", " " (/^[+]/ ? "+" : $1) " ")
}

function print_difference(    i) {
    for (i = 1; i <= Count; i++) print hide_in_diff_line(substr(DiffLine[i], 1, 1), substr(DiffLine[i], 2))
}

# The limits are those of the shell function shorten_diff.
function print_plan_difference(    earlier, i, sign, text, others) {
    while (ENVIRON["files"] != "" && (getline text <ENVIRON["files"]) > 0) {
        gsub(/[\001-\010\013-\037\177]/, "?", text)
        earlier[text] = 1
    }
    for (i = 1; i <= Count; i++) {
        sign = substr(DiffLine[i], 1, 1)
        text = substr(DiffLine[i], 2)
        if (sign !~ /[-+ ]/ || index(OwnSigns, sign) || (text in earlier)) {
            print sign text
        } else if (++others <= 500) {
            text = hide_in_diff_line(sign, text)
            print (length(text) > 1000 ? substr(text, 1, 1000) "..." : text)
        }
    }
    if (others > 500) print "\\", ENVIRON["more"], others - 500
}

function hide_in_diff_line(sign, text) {
    if (is_described_line(sign, text)) return sign text
    if (sign ~ /[-+ ]/) text = is_own_line(sign, text) ? hide_named_setting(text) : hide_in_line(Path, text)
    return hide_in_text(sign text)
}

function is_own_line(sign, text) {
    return index(OwnSigns, sign) && (OwnSigns != "+" || !(strip_comment_sign(text) in IsRemoved))
}

function is_described_line(sign, text) {
    sub(/^[ \t]+/, "", text)
    return sign == "+" && text != "" && index(ENVIRON["described"], text)
}

function strip_comment_sign(text) {
    sub(/^[# \t]+/, "", text)
    return text
}

function print_quotation(text,    shown) {
    shown = hide_in_text(hide_in_quotation(text))
    print shown (shown == text ? "" : format_places(text))
}

# A place that is neither a file nor a hook describes the running system (running/references.awk).
function hide_in_quotation(text,    at) {
    if (Path != "") return hide_in_line(Path, text)
    at = index(text, ": ")
    if (text ~ /^a command of [^:]*: ((pre|post)-)?(up|down)[ \t]/)
        return substr(text, 1, at + 1) hide_in_line("/etc/network/interfaces", substr(text, at + 2))
    if (text ~ /^a command of [^:]*: IFACE=[^ ]* \/[^ ]*$/) return text    # a script, without arguments
    if (text ~ /^a command of /) return substr(text, 1, at + 1) hide_in_commands(substr(text, at + 2))
    if (text !~ /^\//) return text
    return substr(text, 1, at + 1) hide_in_line(substr(text, 1, at - 1), substr(text, at + 2))
}

# The regular expression / +$/ would take quadratic time for a long run of spaces inside a line.
function strip_trailing_spaces(text,    size) {
    for (size = length(text); size > 0 && substr(text, size, 1) ~ /[ \t]/; size--) continue
    return substr(text, 1, size)
}
'

# hide_secrets text|plan|quote|diff|plan-diff [PATH [OWN-SIGNS [FILES]]] <TEXT: hides secrets, and replaces control
# characters by "?". The arguments are explained in filter.awk above.
hide_secrets() {
    tr '\000-\010\013-\037\177' '?' | path=${2:-} described=${described_lines:-} files=${4:-} \
        more='further lines:' awk -v Form="$1" -v OwnSigns="${3:-}" "$awk_secrets"
}

# hide_in_plan_diff PATH SIGNS <DIFF: filters a diff for a plan. The lines with these signs come from a description, and
# are neither hidden nor cut. Nor are the lines that an earlier description has given the file.
hide_in_plan_diff() {
    hide_secrets plan-diff "$1" "$2" "$(print_described_copy "$1")"
}

# print_described_copy PATH: prints the name of the store's copy of the file, if all of that copy comes from a
# description. Other copies can also have lines of the node.
print_described_copy() {
    if [ ! -f "$state_dir/written$1" ]; then return 0; fi
    copy_record=" $(sum_of "$state_dir/written$1")$(print_path_pattern "$1")"
    if is_generated_path "$1"; then copy_step='[a-z]*'; else copy_step='\(apt-\)\{0,1\}files'; fi
    if grep -q -s -e "^$copy_step [^ ]*$copy_record" "$state_dir/paths"; then
        printf '%s\n' "$state_dir/written$1"
    fi
}

# may_need_filter TEXT: returns whether "hide_secrets text" could change TEXT. It starts no process, so that most lines
# of output need none.
may_need_filter() {
    case $1 in *[[:cntrl:]]*) is_short_plain_text "$1" || return 0 ;; esac
    case $1 in
        *://* | *_dists_* | *-u[[:blank:]]*:* | *--user*:* | *Bearer*) return 0 ;; # credentials
        *A[Qg][ABCD]???????????????????????????*) return 0 ;; # a Ceph key
        *=* | *-[-A-Za-z0-9_]*[[:blank:]]*) ;; # an assignment, or an option with a value
        *:[[:blank:]]*) set -- "${1%:[[:blank:]]*}" ;; # NAME: VALUE
        *) return 1 ;;
    esac
    has_secret_name "$1"
}

# has_secret_name TEXT: returns whether TEXT has a word that may name a secret (SecretName in text.awk above).
has_secret_name() {
    case $1 in
        *[Pp][Aa][Ss][Ss]* | *[Pp][Ww][Dd]* | *[Pp][Ss][Kk]* | *[Pp][Ii][Nn]* | *[Kk][Ee][Yy]*) ;;
        *[Ss][Ee][Cc][Rr][Ee][Tt]* | *[Tt][Oo][Kk][Ee][Nn]* | *[Bb][Ee][Aa][Rr][Ee][Rr]*) ;;
        *[Hh][Ee][Aa][Dd][Ee][Rr]* | *[Cc][Oo][Mm][Mm][Uu][Nn][Ii][Tt][Yy]*) ;;
        *) return 1 ;;
    esac
}

# hide_in_change PATH [MODE [edited]] <DIFF: filters the diff from the file to the content that the script wants.
hide_in_change() {
    if is_merged_file "$@"; then
        hide_secrets diff "$1"
    elif is_generated_file "$1"; then
        hide_secrets diff "$1" '-+ '
    elif [ -n "${3:-}" ]; then
        hide_secrets diff "$1" +
    elif is_private_file "$@"; then
        hide_secrets diff "$1"
    else
        hide_secrets diff "$1" '+ '
    fi
}

# is_generated_file PATH: returns whether all of the file comes from a description, whose plan has shown it.
# Other files that the store lists can also have lines of the node.
is_generated_file() {
    is_generated_path "$1" && [ -f "$1" ] && ! is_private_file "$1" &&
        grep -q -s -F -e " $(sum_of "$1") $1" "$state_dir/paths"
}

# is_generated_path PATH: returns whether this is one of the files of [kernel] and [sysctl].
is_generated_path() {
    case $1 in
        /etc/default/grub.d/zz-pvegen.cfg | /etc/modprobe.d/zz-pvegen.conf) ;;
        /etc/modules-load.d/pvegen.conf | /etc/sysctl.d/zz-pvegen.conf) ;;
        *) return 1 ;;
    esac
}

# is_merged_file PATH [MODE [edited]]: returns whether new lines of this file may be derived from the node's own, as
# when a hook moves to the bridge.
is_merged_file() {
    case $1:${2:-}:${3:-} in
        /etc/hosts:*:edited | /etc/network/interfaces:*:edited) ;;
        /etc/net/ifaces/*::*) ;; # without a mode
        *) return 1 ;;
    esac
}

# is_private_file PATH [MODE]: returns whether the file is not world-readable, now or with this mode.
is_private_file() {
    case ${2:-} in *[0-3]) return 0 ;; esac
    [ -f "$1" ] && [ -n "$(find -H "$1" -prune ! -perm -004)" ]
}

# has_watched_secrets DIFF: returns whether a scheduled check must add a checksum to the diff. It identifies a finding
# by its diff, and would miss a change of a hidden part.
has_watched_secrets() {
    case ${watching:-}$1 in yes*'(hidden)'*) ;; *) return 1 ;; esac
}

# add_checksum DIFF TEXT: prints the diff, and the salted checksum of the text from which it was made.
add_checksum() {
    printf '%s\n\\ checksum %s\n' "$1" "$(print_salted_checksum "$2")"
}

# clean_plan_text <TEXT: hides secrets, and removes what a copy of the plan could lose or a terminal could interpret:
# trailing spaces and control characters.
clean_plan_text() {
    hide_secrets plan '' "${described_details:-}"
}

