# Reads cluster.fw and host.fw as Proxmox VE does (generic_fw_config_parser in PVE::Firewall). The input lines:
#   @file FILE       the following lines belong to FILE, which is "cluster" or "node/NAME"
#   @manage FILE     FILE is merged; the described lines of any other file are ignored
#   @complete        the current section lists all of its entries
#   @unset OPTION    FILE must not have this option
#   @exclusive       undescribed objects are drift
#   @except PATTERN  except for those whose names match
#   @recorded KEYWORD NAME    a line of the cluster's record; see record.awk
#   @other FILE      this node's file exists, but is not merged
#   >LINE            a present line of FILE
#   ?LINE            a line of another file, such as a guest's, which may use the cluster's objects
#   LINE             a described line of FILE, in Proxmox VE's syntax, with %XX escapes in its comment
#
# A section is "options", "aliases", "rules", "ipset NAME" or "group NAME", or "none" before the first header. A list is
# (SIDE, FILE, SECTION), where SIDE is "have" or "want". Its entries are numbered from 1 to Size[LIST]:
#   Text     the whole line
#   Key      what identifies the entry; empty for a comment, or a line that Proxmox VE cannot parse
#   Value    the line in one canonical form, without its comment. Only this is shown of a present line.
#   Comment  its comment

/^@file / { File = $2; Current["have"] = Current["want"] = "none"; next }
/^@manage / { Files[++FileCount] = $2; next }
/^@complete$/ { IsComplete[File, Current["want"]] = 1; next }
/^@unset / { IsUnset[File, $2] = 1; next }
/^@exclusive$/ { IsExclusive = 1; next }
/^@recorded firewall-value / { CommentChecksum[get_identity("firewall/" $3)] = $4 }
/^@recorded / { Recorded[$2, get_identity("firewall/" $3)] = "firewall/" $3; next }
/^@default / { SaferDefault[$2, $3] = $4 ""; next }
/^@other / { IsOtherFile[$2] = 1; next }
/^@except / { Exceptions[++ExceptionCount] = $2; next }
/^[?]/ { mark_used(substr($0, 2)); next }
/^>/ { read_line("have", trim(substr($0, 2))); next }
{ read_line("want", trim($0)) }

function read_line(side, line,    section, list) {
    if (line == "") return
    section = parse_header(line)
    if (section != "") Current[side] = section
    list = side SUBSEP File SUBSEP Current[side]
    if (!((File, Current[side]) in IsListed)) Sections[File, ++SectionCount[File]] = Current[side]
    IsListed[File, Current[side]] = 1
    if (section == "") {
        Text[list, ++Size[list]] = line
        return
    }
    # A repeated IP set or group replaces the earlier one.
    if (side == "have" && index(section, " ")) Size[list] = 0
    if (side == "have" || !(list in Header)) Header[list] = line
}

function parse_header(line) {
    line = tolower(line)
    if (line == "[options]" || line == "[rules]" || File == "cluster" && line == "[aliases]")
        return substr(line, 2, length(line) - 2)
    if (File != "cluster" || line !~ /^\[(ipset|group)[ \t]+[a-z][-a-z0-9_]+\][ \t]*(#.*)?$/) return ""
    line = substr(line, 2, index(line, "]") - 2)
    sub(/[ \t]+/, " ", line)
    return line
}

function parse_file(file,    i, section) {
    parse_list("have" SUBSEP file SUBSEP "aliases", "aliases")
    parse_list("want" SUBSEP file SUBSEP "aliases", "aliases")
    for (i = 1; i <= SectionCount[file]; i++) {
        section = Sections[file, i]
        if (section == "aliases") continue
        parse_list("have" SUBSEP file SUBSEP section, section)
        parse_list("want" SUBSEP file SUBSEP section, section)
    }
}

# Fills in the keys, values and comments of a list. The aliases must be parsed before the IP sets.
function parse_list(list, section,    i, entry, line) {
    for (i = 1; i <= Size[list]; i++) {
        entry = list SUBSEP i
        line = Text[entry]
        Comment[entry] = get_comment(line)
        if (section != "options") sub(/[ \t]*#.*/, "", line)
        if (section == "options") parse_option(entry, line)
        else if (section == "aliases") parse_alias(entry, line)
        else if (section ~ /^ipset /) parse_member(entry, line)
        else if (section != "none") parse_rule(entry, line)
    }
}

function parse_option(entry, line,    value) {
    if (line !~ /^[A-Za-z_]+:[ \t]*[-A-Za-z0-9_,=\/]*$/) return
    Key[entry] = tolower(substr(line, 1, index(line, ":") - 1))
    value = trim(substr(line, index(line, ":") + 1))
    Value[entry] = Key[entry] ": " (Key[entry] ~ /^policy_/ ? toupper(value) : tolower(value))
}

function parse_alias(entry, line,    word) {
    if (line !~ /^[A-Za-z][-A-Za-z0-9_]+[ \t][^ \t]+$/ || split(line, word, " ") != 2) return
    if (parse_cidr(word[2], "") == "") return
    Key[entry] = tolower(word[1])
    Network[Key[entry]] = parse_cidr(word[2], "")
    Value[entry] = Key[entry] " " format_network(word[2])
}

# A member is identified by its network. With the same one listed twice, for example through an alias or with host bits,
# no node could load any rules (generate_ipset_chains, ipset restore).
function parse_member(entry, line,    sign, cidr) {
    sign = sub(/^![ \t]*/, "", line) ? "!" : ""
    line = tolower(line)
    sub(/^dc\//, "", line)
    cidr = line in Network ? Network[line] : parse_cidr(line, "")
    if (cidr == "") return
    Key[entry] = format_prefix(cidr)
    Value[entry] = sign (line in Network ? line : format_network(line))
}

# See parse_fw_rule. Rule[ENTRY, FIELD] has the fields type, action, macro, iface, source, dest, proto, dport, sport and
# icmp_type.
function parse_rule(entry, line,    mark, word, count, i, option, name, names, key) {
    mark = sub(/^[|]/, "", line) ? "|" : ""
    count = split(line, word, " ")
    word[1] = toupper(word[1])
    if (count % 2 || line ~ /[^-A-Za-z0-9_.:,\/+() \t]/ || word[1] !~ /^(IN|OUT|FORWARD|GROUP)$/) return
    if (word[1] != "GROUP" && word[2] !~ /^(ACCEPT|DROP|REJECT|[^(]+[(](ACCEPT|DROP|REJECT)[)])$/) return
    for (i = 3; i < count; i += 2) {
        if (word[i] !~ /^(-i|-p|--?(proto|[ds]port|source|dest|log|icmp-type))$/) return
        name = word[i]
        sub(/^--?/, "", name)
        sub(/^proto$/, "p", name)
        option[name] = name ~ /^(source|dest)$/ ? normalize_addresses(word[i + 1]) : word[i + 1]
    }
    if (option["log"] == "nolog") option["log"] = ""
    count = split("i source dest p dport sport log icmp-type", names, " ")
    for (i = 1; i <= count; i++)
        if (option[names[i]] != "") key = key " -" names[i] " " option[names[i]]
    Value[entry] = mark word[1] " " word[2] key
    Key[entry] = word[1] " " (word[1] == "GROUP" ? word[2] : toupper(word[2])) mask_host_bits(key)
    Rule[entry, "macro"] = tolower(substr(word[2], 1, index(word[2], "(") - 1))
    gsub(/.*[(]|[)]/, "", word[2])
    Rule[entry, "type"] = word[1]
    Rule[entry, "action"] = word[2]
    Rule[entry, "iface"] = option["i"]
    Rule[entry, "source"] = option["source"]
    Rule[entry, "dest"] = option["dest"]
    Rule[entry, "proto"] = option["p"]
    Rule[entry, "dport"] = option["dport"]
    Rule[entry, "sport"] = option["sport"]
    Rule[entry, "icmp_type"] = option["icmp-type"]
}

# Since Proxmox VE 8, an alias or IP set may have the scope "dc/". Only the name of an IP set is case-sensitive.
function normalize_addresses(text) {
    sub(/^dc\//, "", text)
    sub(/^[+]dc\//, "+", text)
    if (text !~ /^[+]/) text = tolower(text)
    return text ~ /[-,]/ || parse_cidr(text, "") == "" ? text : format_network(text)
}

function format_network(text) {
    text = parse_cidr(text, "")
    return text ~ (is_ipv6(text) ? "/128$" : "/32$") ? strip_prefix(text) : text
}

# Returns "32:" or "128:" and the bits that a network's addresses have in common, or "" if TEXT is no network.
function format_prefix(text,    bits) {
    if ((text = parse_cidr(text, "")) == "") return ""
    bits = format_bits(strip_prefix(text))
    return length(bits) ":" substr(bits, 1, substr(text, index(text, "/") + 1) + 0)
}

# Makes text comparable as the kernel sees it: 10.0.0.1/24 is 10.0.0.0/24.
function mask_host_bits(text,    done, network) {
    while (match(text, /[0-9a-f]*[.:][0-9a-f.:]*\/[0-9]+/)) {
        done = done substr(text, 1, RSTART - 1)
        network = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        done = done (format_prefix(network) == "" ? network : format_prefix(network))
    }
    return done text
}

# Returns the name of an entry in plans and exceptions.
function format_entry_name(entry,    part, owner, name) {
    split(entry, part, SUBSEP)
    if (part[3] == "aliases") return "firewall/alias/" Key[entry]
    owner = format_section_name(part[3])
    if (part[3] == "rules") owner = "firewall/" (part[2] == "cluster" ? "rule" : part[2])
    name = owner "/" Value[entry]
    gsub(/ /, "_", name)
    return name
}

function format_section_name(section) {
    sub(/ /, "/", section)
    return "firewall/" section
}

# Returns the same text for all spellings of a name. A rule stays the same when it is disabled.
function get_identity(name) {
    sub(/\/[|]/, "/", name)
    return mask_host_bits(tolower(name))
}

# Records the name of each group, IP set and alias that a line may refer to.
function mark_used(line,    word, i, kind) {
    sub(/#.*/, "", line)
    line = tolower(line)
    # Neither a scope nor a macro is a name.
    gsub(/dc\/|[a-z0-9]+[(]/, "", line)
    for (i = split(line, word, /[^-+a-z0-9_]+/); i > 0; i--) {
        kind = i > 1 && word[i - 1] == "group" ? "group" : "alias"
        if (sub(/^[+]/, "", word[i])) kind = "ipset"
        IsUsed["firewall/" kind "/" word[i]] = 1
    }
}

function get_comment(line) {
    return index(line, "#") ? trim(substr(line, index(line, "#") + 1)) : ""
}

function decode_escapes(text,    done) {
    while (match(text, /%[0-9A-F][0-9A-F]/)) {
        done = done substr(text, 1, RSTART - 1) sprintf("%c", parse_hex(tolower(substr(text, RSTART + 1, 2))))
        text = substr(text, RSTART + 3)
    }
    return done text
}

function trim(text) {
    sub(/^[ \t]+/, "", text)
    sub(/[ \t]+$/, "", text)
    return text
}
