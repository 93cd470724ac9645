# Prints the firewall's lines of the cluster's record. Each has a name without "firewall/", after a keyword:
#   firewall           the object is or was described, exists, and has not been handed over with an exception
#   firewall-comment   the same holds for its comment
#   firewall-value     after the name, the checksum of the comment that was applied
#   firewall-option    an option was applied with this value, and its default is safer
#   firewall-found     the object existed before it was first applied
#   firewall-new       the object is described and missing, so it does not count as found once it exists
#   firewall-members   the members of this IP set are described, or were and have yet to be removed
# The entries of the groups pvegen and pvegen-allow need no record. Neither does each member of an IP set other than
# "management": a description has all of them or none.

# Records the present objects of the section that merge_section has set, after match_entries.
function record_section(    name, i, entry) {
    if (Section == "options") return record_options()
    name = format_section_name(Section)
    if (index(Section, " ") && !is_reserved(Section) && Have in Header) {
        if (!(Want in Header) && is_excepted(name)) return
        record_object(name, Want in Header, Want in Header ? get_comment(Header[Want]) : "", get_comment(Header[Have]))
    } else if (index(Section, " ") && !is_reserved(Section)) {
        print_record("firewall-new", name)
    }
    if (Section ~ /^ipset / && !is_reserved(Section) && Want in Header) record_members(name)
    if (Section !~ /^(rules|aliases|ipset management|group .*)$/ || is_own_group(Section)) return
    for (i = 1; i <= Size[Have]; i++) {
        entry = Have SUBSEP i
        if (Key[entry] == "" || is_own_rule(entry)) continue
        if (entry in Match) record_object(format_entry_name(entry), 1, Comment[Want, Match[entry]], Comment[entry])
        else if (!(entry in IsDescribed)) record_object(format_entry_name(entry), 0, "", Comment[entry])
    }
    for (i = 1; i <= Size[Want]; i++) {
        entry = Want SUBSEP i
        if (entry in Match || entry in IsRepeated || is_own_rule(entry)) continue
        print_record("firewall-new", format_entry_name(entry))
    }
}

function record_members(name,    i, is_needed) {
    is_needed = (File, Section) in IsComplete && Have in Header
    for (i = 1; i <= Size[Have] && !is_needed && is_recorded("firewall-members", name); i++)
        is_needed = Key[Have, i] != "" && !is_excepted(format_entry_name(Have SUBSEP i))
    if (is_needed) print_record("firewall-members", name)
}

function record_object(name, is_described, described_comment, present_comment) {
    if (!is_described && (!is_recorded("firewall", name) || is_excepted(name))) return
    print_record("firewall", name)
    record_origin(name, is_described)
    if (present_comment != "") record_comment(name, is_described, described_comment, present_comment)
}

function record_origin(name, is_described) {
    if (is_recorded("firewall", name)) {
        if (!is_recorded("firewall-found", name)) return
        if (!is_described) print "origin found", name
    } else {
        if (is_recorded("firewall-new", name)) return
        if (!is_excepted(name)) print "origin takeover firewall", name
    }
    print_record("firewall-found", name)
}

function record_comment(name, is_described, described, present) {
    if (decode_escapes(described) == present) {
        CommentChecksum[get_identity(name)] = compute_checksum(present)
    } else if (!is_recorded("firewall-comment", name)) {
        return
    } else if (described == "" && !is_applied_comment(name, present)) {
        if (is_described) print "foreign-comment", name
        return
    }
    print_record("firewall-comment", name)
    if (get_identity(name) in CommentChecksum) print_record("firewall-value", name)
}

# Scripts before 0.10.0 have recorded no checksum.
function is_applied_comment(name, comment) {
    if (!is_recorded("firewall-comment", name)) return 0
    return !is_recorded("firewall-value", name) || CommentChecksum[get_identity(name)] "" == compute_checksum(comment)
}

# Keeps the lines about the nodes whose files this script does not merge.
function record_other_files(    line, key, part) {
    for (line in Recorded) {
        split(line, key, SUBSEP)
        split(Recorded[line], part, "/")
        if ((part[2] "/" part[3]) in IsOtherFile && !is_excepted(Recorded[line])) print_record(key[1], Recorded[line])
    }
}

function is_recorded(keyword, name) {
    return (keyword, get_identity(name)) in Recorded
}

function print_record(keyword, name) {
    if (keyword == "firewall-value") name = name " " CommentChecksum[get_identity(name)]
    sub(/\/[|]/, "/", name)
    sub(/^firewall\//, "", name)
    print "record", keyword, name
}
