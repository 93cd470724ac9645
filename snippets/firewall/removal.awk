# Decides which undescribed objects are removed. These functions use the globals of merge_section.

# Handles an undescribed IP set or group. Its entries go, or stay, with it.
function keep_or_remove_section(    fate, i) {
    fate = decide_fate(format_section_name(Section), 0)
    if (fate == "removed") report_change("-", "", 0)
    else Result[File, Section] = Header[Have]
    for (i = 1; i <= Size[Have]; i++)
        if (fate != "removed") put_line(Text[Have, i], fate == "pending")
        else if (Key[Have, i] != "") report_change("-", Value[Have, i], 0)
}

# Handles a member of an IP set that is described without members. They stay, unless they were described before.
function keep_or_remove_member(entry,    name) {
    name = format_entry_name(entry)
    if (!is_recorded("firewall-members", format_section_name(Section))) return put_line(Text[entry], 0)
    if (is_excepted(name)) return put_line(Text[entry], 0)
    print "undescribed", name
    if (is_restriction(entry) || may_block_by_ipset(format_section_name(Section))) print "grants", name
    if (IsRemoving) report_change("-", format_entry(entry), 0)
    else put_line(Text[entry], 1)
}

# Returns whether the IP set may keep addresses out: unless it is used, and only by rules that accept.
function may_block_by_ipset(name,    entry, is_accepted) {
    sub(/.*\//, "", name)
    for (entry in Text) {
        if (tolower(Text[entry]) " " !~ "[+](dc/)?" name " ") continue
        if (is_restriction(entry)) return 1
        is_accepted = 1
    }
    return name == "blacklist" || !is_accepted
}

# Returns "kept", "removed", or "pending" for an object that a plan would remove. IS_COPY says that it repeats a
# described entry, which the name in the record stands for.
function decide_fate(name, is_copy) {
    if (!IsExclusive && (is_copy || !is_deleted(name)) || is_excepted(name)) return "kept"
    if (name in IsUsed) {
        print "used", name
        return "kept"
    }
    print "undescribed", name
    return IsRemoving ? "removed" : "pending"
}

# Returns whether an undescribed object was described before.
function is_deleted(name) {
    return is_recorded("firewall", name)
}

# Returns the number of the first deleted rule between this present entry and the next described one, or 0.
function find_deleted_rule(number) {
    for (; number <= Size[Have] && !((Have, number) in Match); number++)
        if (!((Have, number) in IsDescribed) && is_deleted(format_entry_name(Have SUBSEP number))) return number
    return 0
}

# An exception for a rule also covers it while it is disabled.
function is_excepted(name,    enabled, i, pattern) {
    enabled = name = tolower(name)
    sub(/\/[|]/, "/", enabled)
    for (i = 1; i <= ExceptionCount; i++) {
        if (Exceptions[i] ~ /[^-A-Za-z0-9_.:,\/+()|!*]/) continue
        pattern = "^" tolower(Exceptions[i]) "$"
        gsub(/[.+()|]/, "[&]", pattern)
        gsub(/[*]/, ".*", pattern)
        if (name ~ pattern || enabled ~ pattern) return 1
    }
    return 0
}

# Returns whether the present comment of a described object is deleted, because its description has lost the key.
function is_deleted_comment(name, described, present) {
    return described == "" && present != "" && is_applied_comment(name, present)
}
