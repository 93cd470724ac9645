# Merges the described lines into the present files. It prints these records:
#   text FILE LINE       a line of the resulting file
#   change FILE LINE     a difference: "-" or "+", the section in brackets, the entry, and for a rule its position
#   rule LINE            an enabled, described rule as it is in the resulting file, without its comment
#   risky                some change is not known to leave all logins possible
#   extra NETWORK        an undescribed member of the management IP set that stays
#   precedes NAME        an undescribed rule that stays, and takes effect before a described one
#   overrides NAME       the same, if it may also decide differently on that rule's packets
#   shadowed NAME        an undescribed rule that stays, but a new rule before it may block what it accepts
#   undescribed NAME     an exclusive or deleted object; with IsRemoving, the resulting file lacks it
#   grants NAME          the removal of that object may let in more connections
#   used NAME            an exclusive or deleted object that stays, because something else refers to it
#   record KEYWORD NAME  a line of the cluster's record, for the present files
#   origin VERDICT       "takeover firewall NAME" or "found NAME", as in objects/dropped.awk
#   foreign-comment NAME the object's comment is no longer described, and stays because somebody has changed it
# VitalPorts lists the ports of SSH, the web interface and Ceph. LocalNetwork is as in chains.awk.

END {
    for (Number = 1; Number <= FileCount; Number++) parse_file(Files[Number])
    for (Number = 1; Number <= FileCount; Number++)
        if (Size["want", Files[Number], "rules"]) HasDescribedRules = 1
    # Proxmox VE uses these without a reference (compile and ruleset_chain_add_input_filters in PVE::Firewall).
    IsUsed["firewall/alias/local_network"] = IsUsed["firewall/ipset/blacklist"] = 1
    add_allow_group()
    for (Number = 1; Number <= FileCount; Number++) add_own_group(Files[Number])
    # An object is merged after all those that can refer to it.
    for (Number = 1; Number <= FileCount; Number++) merge_sections(Files[Number], "^(none|options|rules)$")
    merge_sections("cluster", "^group ")
    merge_sections("cluster", "^ipset ")
    merge_sections("cluster", "^aliases$")
    report_shadowed_rules()
    record_other_files()
    for (Number = 1; Number <= FileCount; Number++) print_file(Files[Number])
}

function merge_sections(file, pattern,    i) {
    for (i = 1; i <= SectionCount[file]; i++)
        if (Sections[file, i] ~ pattern) merge_section(file, Sections[file, i])
}

# Sets the globals File, Section, Have and Want for the functions below.
function merge_section(file, section,    i) {
    File = file
    Section = section
    Have = "have" SUBSEP file SUBSEP section
    Want = "want" SUBSEP file SUBSEP section
    match_entries()
    record_section()
    if (index(section, " ") && !(Want in Header) && !is_reserved(section)) return keep_or_remove_section()
    if (!is_obsolete_group(section) || format_section_name(section) in IsUsed && Have in Header) merge_header()
    else if (Have in Header) report_change("-", "", 1)
    if (section == "rules" || section ~ /^group / && !is_own_group(section)) return merge_in_order()
    for (i = 1; i <= Size[Want]; i++)
        if (!((Want, i) in Match) && !((Want, i) in IsRepeated)) put_described(i, 0)
    for (i = 1; i <= Size[Have]; i++)
        if ((Have, i) in Match) put_described(Match[Have, i], i)
        else put_undescribed(i, Size[Want] + 1)
}

function merge_header(    comment) {
    comment = Want in Header ? get_comment(Header[Want]) : ""
    if (Have in Header && is_deleted_comment(format_section_name(Section), comment, get_comment(Header[Have]))) {
        sub(/[ \t]*#.*/, "", Header[Have])
        report_change("-", "# ...", 1)
    }
    if (Have in Header && (comment == "" || decode_escapes(comment) == get_comment(Header[Have]))) {
        Result[File, Section] = Header[Have]
        return
    }
    Result[File, Section] = Want in Header ? decode_escapes(Header[Want]) : ""
    if (!index(Section, " ")) return
    report_change("+", comment == "" ? "" : "# " comment, Have in Header || is_reserved(Section))
}

# Pairs each described entry with a present one. Of a repeated option or alias, Proxmox VE uses the last.
function match_entries(    i, number, key) {
    for (i = Want in HasOwnGroup ? 0 : 1; i <= Size[Want]; i++)
        if (Key[Want, i] in number) IsRepeated[Want, i] = 1
        else number[Key[Want, i]] = i
    for (i = 1; i <= Size[Have]; i++) {
        key = Key[Have, i]
        if (key == "" || !(key in number)) continue
        IsDescribed[Have, i] = 1
        if ((Want, number[key]) in Match && Section != "options" && Section != "aliases") continue
        Match[Have, i] = number[key]
        Match[Want, number[key]] = i
    }
}

# An undescribed rule stays after the described rules that are before it now. A new rule directly follows its described
# predecessor, so that it takes effect before an older version of itself, unless it takes a deleted rule's place.
# A new "GROUP pvegen-allow" follows all rules.
function merge_in_order(    i, last, followers, numbers, count, at, has_rules, leading, deleted, placed) {
    leading = count_harmless_leaders()
    for (i = 1; i <= Size[Have]; i++) {
        if (Key[Have, i] != "") Position[Have, i] = RuleCount[Have]++
        if (i == 1 || (Have, i - 1) in Match) deleted = find_deleted_rule(i)
        if (i <= leading) {
            if ((Have, i) in Match) {
                placed = last = Match[Have, i]
                Position[Want, placed] = RuleCount[Want] + 0
                put_described(placed, i)
            } else put_undescribed(i, 0)
            continue
        }
        if ((Have, i) in Match) {
            IsMoved[Have, i] = Match[Have, i] == 0 ? has_rules : Match[Have, i] < last + 0
            if (Match[Have, i] > last + 0) last = Match[Have, i]
        } else {
            for (at = last + 0; i >= deleted && at < Size[Want] && !((Want, at + 1) in Match); at++)
                if (is_own_rule(Want SUBSEP (at + 1))) break
            followers[at] = followers[at] " " i
        }
        if (Key[Have, i] != "") has_rules = 1
    }
    for (at = 0; at <= Size[Want]; at++) {
        Position[Want, at] = RuleCount[Want] + 0
        if (at ? at > placed + 0 : Want in HasOwnGroup) put_described(at, (Want, at) in Match ? Match[Want, at] : 0)
        count = split(followers[at], numbers, " ")
        for (i = 1; i <= count; i++) put_undescribed(numbers[i], at + 1)
    }
}

# Returns the number of entries before "GROUP pvegen" if all may stay there, and otherwise 0. The web interface adds
# each new rule at the top. A described one may stay if it is in the described order, and cannot block that group.
function count_harmless_leaders(    i, number) {
    if (!((Want, 0) in Match)) return 0
    for (i = 1; i < Match[Want, 0]; i++)
        if ((Have, i) in Match) {
            if (Match[Have, i] != ++number || is_own_rule(Want SUBSEP number)) return 0
            if (may_block(Want SUBSEP number, Want SUBSEP 0)) return 0
        } else if (Key[Have, i] != "" && find_precedence(Have SUBSEP i, 0) == "overrides") return 0
    return i - 1
}

# Returns an entry as a difference shows it. Like Proxmox VE, it counts the rules of a list from 0.
function format_entry(entry) {
    return Value[entry] (entry in Position ? " (position " Position[entry] ")" : "")
}

# Adds a described entry to the result. PRESENT is the number of its present version, or 0.
function put_described(number, present,    want, have, is_same, comment, line) {
    want = Want SUBSEP number
    have = Have SUBSEP present
    comment = Comment[want]
    if (present && is_deleted_comment(format_entry_name(have), comment, Comment[have])) {
        sub(/[ \t]*#.*/, "", Text[have])
        Comment[have] = ""
        report_change("-", Value[have] " # ...", 1)
    }
    is_same = present && mask_host_bits(tolower(Value[have])) == mask_host_bits(tolower(Value[want]))
    if (present && Section == "ipset management") is_same = Value[have] !~ /^!/
    if (!is_same && Section == "ipset management") spell_as_local_network(want)
    if (is_same && (comment == "" || decode_escapes(comment) == Comment[have])) line = Text[have]
    else line = decode_escapes(Text[want]) (comment == "" && Comment[have] != "" ? " # " Comment[have] : "")
    put_line(line, 0)
    RuleCount[Want]++
    sub(/[ \t]*#.*/, "", line)
    if (Rule[want, "type"] != "" && line !~ /^[|]/) print "rule", line
    if (is_same && !IsMoved[have]) {
        if (comment != "" && decode_escapes(comment) != Comment[have]) report_change("+", Value[want] " # " comment, 1)
        return
    }
    if (present) report_change("-", format_entry(have), 1)
    if (number && Section ~ /^(rules|group )/ && !is_accepting(want) && Value[want] !~ /^[|]/) IsNewBlock[want] = 1
    report_change("+", format_entry(want) (comment == "" ? "" : " # " comment), is_safe_to_put(want, IsMoved[have]))
}

# Proxmox VE adds the alias local_network to the management networks. With two spellings of it, no rules would load.
function spell_as_local_network(entry,    list, i, cidr) {
    list = "have" SUBSEP "cluster" SUBSEP "aliases"
    for (i = 1; i <= Size[list]; i++) {
        cidr = drop_first_word(Value[list, i])
        if (Key[list, i] == "local_network" && format_prefix(cidr) == Key[entry]) Text[entry] = cidr
    }
}

# Keeps or removes an undescribed entry. FOLLOWING is the number of the first described rule after it.
function put_undescribed(number, following,    entry, fate, effect) {
    entry = Have SUBSEP number
    if (is_own_rule(entry) && is_obsolete_group(tolower(Key[entry]))) return report_change("-", format_entry(entry), 1)
    if (is_own_rule(entry)) RuleCount[Want]++
    if (Key[entry] == "" || is_own_rule(entry)) return put_line(Text[entry], 0)
    if (Section == "options") return keep_or_remove_option(entry)
    if ((File, Section) in IsComplete) return report_change("-", Value[entry], is_safe_to_remove(entry))
    if (Section ~ /^ipset / && Section != "ipset management") return keep_or_remove_member(entry)
    fate = decide_fate(format_entry_name(entry), entry in IsDescribed)
    if (fate != "kept" && is_restriction(entry)) print "grants", format_entry_name(entry)
    if (fate == "removed") return report_change("-", format_entry(entry), 0)
    put_line(Text[entry], fate == "pending")
    RuleCount[Want]++
    if (fate == "pending" || Section == "aliases") return
    if (Section == "ipset management" && Want in Header) print "extra", Value[entry]
    if (Section == "ipset management" || Section == "group pvegen-allow") return
    effect = find_precedence(entry, Section == "group pvegen" ? 1 : following)
    if (effect != "") print effect, format_entry_name(entry)
    remember_kept_rule(entry, following)
}

function is_reserved(section) {
    return section ~ /^ipset (management|pvegen)$/ || is_own_group(section)
}

function put_line(line, is_leaving) {
    Lines[File, Section, ++LineCount[File, Section]] = line
    if (!is_leaving && Section != "aliases") mark_used(line)
}

function report_change(sign, text, is_safe) {
    print "change", File, sign (File == "cluster" ? "" : File " ") "[" Section "]" (text == "" ? "" : " " text)
    if (!is_safe) print "risky"
}

# Proxmox VE resolves a name when it reads the line, so the sections must be in this order. Like its own writer,
# this omits an empty section that has no name.
function print_file(file,    kinds, k, i, section, at) {
    split("none options aliases ipset rules group", kinds, " ")
    for (k = 1; k <= 6; k++)
        for (i = 1; i <= SectionCount[file]; i++) {
            section = Sections[file, i]
            if (index(section, kinds[k]) != 1 || !((file, section) in Result)) continue
            if (!index(section, " ") && !LineCount[file, section]) continue
            if (k > 1) print "text " file " " Result[file, section] "\ntext " file " "
            for (at = 1; at <= LineCount[file, section]; at++) print "text", file, Lines[file, section, at]
            print "text " file " "
        }
}
