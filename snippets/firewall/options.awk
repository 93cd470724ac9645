# Options whose default is the safer value. One that was applied with another value is removed like a deleted object
# once its key is deleted. Its name includes the value, so that a value which somebody has changed since stays.
# These functions use the globals of merge_section.

# Returns a name such as "firewall/option/policy_in:ACCEPT", or "" for any other option or value.
function format_unsafe_option(entry,    kind, value) {
    kind = File == "cluster" ? "cluster" : "node"
    value = substr(Value[entry], length(Key[entry]) + 3)
    if (!((kind, Key[entry]) in SaferDefault) || value == SaferDefault[kind, Key[entry]]) return ""
    return "firewall/" (File == "cluster" ? "" : File "/") "option/" Key[entry] ":" value
}

function is_deleted_option(entry,    name) {
    name = (File, Key[entry]) in IsUnset ? "" : format_unsafe_option(entry)
    return name != "" && !(entry in IsDescribed) && is_recorded("firewall-option", name) && !is_excepted(name)
}

# Records the present options that are as described, or that await their removal.
function record_options(    i, entry, name, is_applied) {
    for (i = 1; i <= Size[Have]; i++) {
        entry = Have SUBSEP i
        name = format_unsafe_option(entry)
        if (name == "") continue
        if (!(entry in Match)) is_applied = is_deleted_option(entry)
        else is_applied = Value[entry] == Value[Want, Match[entry]] || is_recorded("firewall-option", name)
        if (is_applied) print_record("firewall-option", name)
    }
}

function keep_or_remove_option(entry) {
    if ((File, Key[entry]) in IsUnset) return report_change("-", Value[entry], 0)
    if (!is_deleted_option(entry)) return put_line(Text[entry], 0)
    print "undescribed", format_unsafe_option(entry)
    if (IsRemoving) report_change("-", Value[entry], 0)
    else put_line(Text[entry], 1)
}
