# Prints what an edit of lines cannot correct, in the form of the refusals in line_matches.awk. The kinds are:
#   twins       the key is no longer described, and its line is one of these identical ones
#   overridden  our line, and another one that sets the same key
#   order       two of our lines, which the description has in the opposite order
# The numbers are those in the present file. With IsChanging, and for "order", they are those in the new file.
#
# It runs after the edit in lines.awk. Keys has the WantedCount described keys, and then those no longer described.
# Wanted[KEY] is a key's described line, Place[KEY] its number in New, and First[KEY] the line that it has replaced.
# Appended lines have numbers above OldCount. Order has all numbers in the new order, and Owner those that have a key.

function print_findings(    i, number) {
    for (i = 1; i <= OrderCount; i++) if (Order[i] in New) NewNumber[Order[i]] = ++number
    for (i = WantedCount + 1; i <= KeyCount; i++) if (Keys[i] in Twins) print_finding("twins", Twins[Keys[i]], Keys[i])
    for (i = 1; i <= WantedCount; i++) if (Place[Keys[i]] <= OldCount) print_overriding_line(Keys[i])
    print_wrong_order()
}

function print_finding(kind, numbers, key,    count, list, i, shown) {
    count = split(numbers, list, ",")
    for (i = 1; i <= count; i++) shown = add_number(shown, IsChanging || kind == "order" ? NewNumber[list[i]] : list[i])
    print kind, shown, quote_key(key)
}

# Most programs use the last of several lines. If ours only disables the key, an earlier line is in effect as well.
function print_overriding_line(key,    ours, other) {
    ours = Place[key]
    other = find_in_section(key, 1)
    if (other) {
        print_finding("overridden", ours "," other, key)
    } else if (!is_active(New[ours]) || !matches_key(New[ours], key)) {
        other = find_in_section(key, -1)
        if (other) print_finding("overridden", other "," ours, key)
    }
}

# Returns the number of the nearest active line in that direction that has the key and differs from ours, or 0.
function find_in_section(key, direction,    i, indentation) {
    indentation = get_indentation(Wanted[key])
    for (i = Place[key] + direction; i >= 1 && i <= OldCount; i += direction) {
        if (!(i in New) || !is_active(New[i])) continue
        if (is_section_header(New[i]) || length(get_indentation(New[i])) < length(indentation)) return 0
        if (i in Owner || get_indentation(New[i]) != indentation || squeeze(New[i]) == squeeze(Wanted[key])) continue
        if (matches_key(New[i], key)) return i
    }
    return 0
}

# The forms are those of INI files, Apache, blocks in braces, and OpenSSH.
function is_section_header(line) {
    return line ~ /^[ \t]*(\[.*\]|<.*>|.*[{])[ \t\r]*([#;].*)?$/ || line ~ /^(Host|Match)[ \t]/
}

# A replaced line has its place from the file, not from us. It counts only while a line is appended after it.
function print_wrong_order(    i, j, early, late) {
    for (i = 1; i <= WantedCount; i++) {
        if (Keys[i] in First) continue
        for (j = i + 1; j <= WantedCount; j++) {
            early = Place[Keys[i]]
            late = Place[Keys[j]]
            if (NewNumber[early] < NewNumber[late] || Keys[j] in First && early <= OldCount) continue
            print_finding("order", late "," early, Keys[i])
            return
        }
    }
}
