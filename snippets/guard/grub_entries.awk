# Reads a grub.cfg, and prints "NAME STATE FILES PARAMETERS..." for the entry that GRUB starts by itself, whose NAME is
# "default", and for the ordinary entry of each installed kernel, whose NAME is that of the image.
#
# FILES are the kernel and its initramfs, separated by commas, or "-". STATE is "linux", "waits" if the menu has no time
# limit, "locked" if the entry needs a password, "none" if it starts nothing, or "other" if it starts something else.
# The environment has "saved", the saved_entry of grubenv.
#
# An item is an entry or a submenu. Its path has its number on each level: ">1>0" is the first item in the second one.
#   Path[DEPTH]        the path of the open item on this level. That of the main menu is ""
#   Count[PATH]        the number of items in a menu
#   Child[PATH, NAME]  the path of the menu's item with this number, title or ID
#   Ordinary[N]        the paths of the items of 10_linux, except those for recovery or another init system

BEGIN { Depth = 0; Choice = 0; Path[0] = "" }
$1 == "###" && $2 == "BEGIN" { Section = $3 }
!Depth && $1 == "set" && $2 ~ /^default=/ && !/next_entry/ { Choice = get_value($0) }
!Depth && $1 == "set" && $2 ~ /^timeout=/ { Timeout = get_value($0) }
!Depth && /^[ \t]*(set[ \t]+)?superusers=/ { HasSuperusers = 1 }
!Depth && $1 == "unset" && $2 == "superusers" { HasSuperusers = 0 }
!Depth && $1 == "export" && $2 == "superusers" { IsExported = 1 }
!Depth && ($1 == "blscfg" || $1 == "configfile") { HasOtherEntries = 1 }
$1 == "menuentry" || $1 == "submenu" { open_item($0) }
Depth && $1 ~ /^linux(16|efi)?$/ { read_kernel($0) }
Depth && $1 ~ /^initrd(16|efi)?$/ { Files[Path[Depth]] = Files[Path[Depth]] "," $NF }
Depth && $1 ~ /^(chainloader|configfile|multiboot2?)$/ { State[Path[Depth]] = "other" }
Depth && $1 == "}" { Depth-- }
# A kernel outside of any entry, as in a configuration without a menu.
!Depth && $1 ~ /^linux(16|efi)?$/ { open_item(""); read_kernel($0); Depth-- }
END { print_entries() }

function get_value(line) {
    sub(/^[^=]*=/, "", line)
    gsub(/["\047]/, "", line)
    return line ~ /^[$][{]?saved_entry/ ? ENVIRON["saved"] : line
}

# Starts an item. The line is empty for a kernel outside of any entry.
function open_item(line,    parent, number, path, part, count) {
    parent = Path[Depth]
    number = Count[parent]++
    path = parent ">" number
    Path[++Depth] = path
    Child[parent, number] = path
    IsRestricted[path] = line != "" && (line !~ /[ \t]--unrestricted[ \t]/ || line ~ /[ \t]--users[ \t=]/)
    # The first quoted text is the title, and the last is the ID.
    count = split(line, part, /["\047]/)
    if (count > 2) Child[parent, part[2]] = Child[parent, part[count - 1]] = path
    if (line !~ /gnulinux-.*-(recovery|init-[a-z]+)-/ && Section ~ /(^|\/10_linux)$/) Ordinary[++OrdinaryCount] = path
}

function read_kernel(line,    path, word) {
    path = Path[Depth]
    split(line, word, " ")
    sub(/^[ \t]*[^ \t]+[ \t]+[^ \t]+[ \t]*/, "", line)
    State[path] = "linux"
    Files[path] = word[2]
    Parameters[path] = line
}

# Returns the path of the default entry. GRUB takes the first item of a menu that lacks the chosen one (get_entry_number
# and run_menu in menu.c).
function find_default(    choices, path, level) {
    split(Choice, choices, ">")
    path = ""
    for (level = 1; Count[path]; level++) {
        if ((path, choices[level]) in Child) path = Child[path, choices[level]]
        else path = Child[path, 0]
    }
    return path
}

# Returns whether GRUB asks for a password on the way to an entry (grub_menu_execute_entry in menu.c). The items of a
# submenu see the variable superusers only if it is exported (grub_env_context_open in context.c).
function needs_password(path,    is_in_main_menu) {
    if (!HasSuperusers) return 0
    while (path != "") {
        is_in_main_menu = path ~ /^>[0-9]+$/
        if (IsRestricted[path] && (IsExported || is_in_main_menu)) return 1
        # Continue with the enclosing submenu.
        sub(/>[0-9]+$/, "", path)
    }
    return 0
}

function get_default_state(path) {
    if (Timeout + 0 < 0) return "waits"
    if (needs_password(path)) return "locked"
    if (path in State) return State[path]
    return HasOtherEntries ? "other" : "none"
}

function print_entries(    path, name, i) {
    path = find_default()
    print "default", get_default_state(path), ((path in Files) ? Files[path] : "-"), Parameters[path]
    for (i = 1; i <= OrdinaryCount; i++) {
        name = Files[Ordinary[i]]
        sub(/,.*/, "", name)
        sub(/.*\//, "", name)
        if (name != "" && !Seen[name]++) print name, "linux", Files[Ordinary[i]], Parameters[Ordinary[i]]
    }
}
