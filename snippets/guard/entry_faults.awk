# Prints "VERDICT FAULT DETAIL" for the kernel command line on its input, or "works". The running command line is known
# to work, so only a difference from it counts. DETAIL is never a value, which may be a secret, except that of root=.
# The environment has:
#   running  the running kernel's command line
#   roots    the other values of root= that name the mounted root file system
#   drivers  the modules in use, and "needed" those that they depend on

BEGIN {
    # These stop the boot before the services start (init in initramfs-tools, parse_proc_cmdline_item in systemd).
    Stopping = "^(single|emergency|rescue|-b|[1sS]|break(=.*)?|noinitrd|nomodule|(rd)?init=.*sh" \
        "|systemd[.]unit=(rescue|emergency|halt|poweroff|reboot).*)$"
    # These say how to reach the root file system, so none may be added, changed or dropped.
    Mounting = "^(boot|rootflags|rootfstype|nfsroot|cryptopts|cryptdevice|rd[.].*)$"
    # These decide what is started, so none may be added.
    Starting = "^((rd)?init|fstab|systemd[.](unit|mask|run|volatile))$"
    read_words(ENVIRON["running"], RunningWords, RunningValues)
}
{ Line = Line " " $0 }
END { print find_fault() }

# Fills WORDS with each word's name, and VALUES with the last value of each name, which is the one that counts.
function read_words(line, words, values,    word, count, name, i) {
    gsub(/["\047]/, "", line)
    count = split(line, word, " ")
    for (i = 1; i <= count; i++) {
        name = word[i]
        sub(/=.*/, "", name)
        values[name] = substr(word[i], length(name) + 2)
        words[word[i]] = name
    }
}

# Returns the first fault in Line, or "works". It tests root=, then what breaks the boot, and then what may break it.
function find_fault(    words, values, root, word, name, module) {
    read_words(Line, words, values)
    root = values["root"]
    if (root != RunningValues["root"] && !is_among(root, ENVIRON["roots"])) return judge_other_root(root)
    for (word in words) {
        if (word in RunningWords) continue
        if (word ~ Stopping) return "broken stops " words[word]
        module = find_blocked_module(word)
        if (module != "") return "broken blocks " module
    }
    for (word in words) {
        name = words[word]
        if (!(word in RunningWords) && (name ~ Mounting || name ~ Starting)) return "unsure untested " name
    }
    for (name in RunningValues) if (name ~ Mounting && !(name in values)) return "unsure dropped " name
    return "works"
}

# Returns the verdict on a value of root= that does not name the mounted root file system.
function judge_other_root(root,    verdict) {
    # zfs:AUTO and GRUB's variables are resolved only at boot.
    verdict = root ~ /AUTO$|[$]/ ? "unsure" : "broken"
    # The address of a network disk can contain a password.
    if (root ~ /@/) root = "(hidden)"
    return verdict " root root=" root
}

# Returns a module in use that the word keeps from loading. modprobe loads a dependency in spite of its own blacklist.
function find_blocked_module(word,    modules, module, i) {
    gsub(/-/, "_", word)
    if (word ~ /^module_blacklist=/) modules = ENVIRON["drivers"] " " ENVIRON["needed"]
    if (word ~ /^modprobe[.]blacklist=/) modules = ENVIRON["drivers"]
    for (i = split(word, module, /[=,]/); i > 1; i--) if (is_among(module[i], modules)) return module[i]
    return ""
}

function is_among(word, list) {
    gsub(/\n/, " ", list)
    return word != "" && index(" " list " ", " " word " ")
}
