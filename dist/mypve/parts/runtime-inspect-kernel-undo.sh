# --- The part of the step "kernel" that also undoes it. Its entries are the selectors of the parameters that it has
# put into /etc/kernel/cmdline, each with the words that were replaced.
# A selector is a name, which stands for all words of that name, or one whole word. The kernel pin has an entry too.

# shellcheck disable=SC2016 # awk text
awk_cmdline='
# --- kernel/cmdline.awk
# Merges parameters into /etc/kernel/cmdline, of which only the first line counts (update_esps in zz-proxmox-boot).
#
# A selector is a name, which stands for all words of that name, or one whole word. The environment has:
#   parameters  the described words
#   selectors   the words that they replace
#   gone        a line "SELECTOR WORD..." for each parameter that is no longer described, with the words to put back
#
# Query selects what is printed:
#   text        the new file
#   changes     "-NAME" for each parameter that leaves, and "+PARAMETERS" if those differ; nothing if the file is right
#   replaced    a line "SELECTOR WORD..." for each selector, with the words that the file has for it
#
# Present[SELECTOR] has the file'\''s words, and Former[SELECTOR] those to put back. Each word follows a space.

BEGIN { read_environment() }
NR == 1 { sort_words($0) }
NR > 1 { OtherLines = OtherLines "\n" $0 }
END { print_result() }

function read_environment(    i, line) {
    SelectorCount = split(ENVIRON["selectors"], Selectors, " ")
    for (i = 1; i <= SelectorCount; i++) IsDescribed[Selectors[i]] = 1
    GoneCount = split(ENVIRON["gone"], Gone, "\n")
    for (i = 1; i <= GoneCount; i++) {
        line = Gone[i]
        sub(/ +$/, "", line)
        sub(/ .*/, "", Gone[i])
        Former[Gone[i]] = substr(line, length(Gone[i]) + 1)
    }
}

# Sorts the words into Described and Kept. Double quotes protect spaces (next_arg in the kernel'\''s cmdline.c).
function sort_words(text,    word, selector) {
    while (match(text, /([^ \t"]|"[^"]*"|"[^"]*$)+/)) {
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        selector = get_selector(word)
        Present[selector] = Present[selector] " " word
        if (selector in IsDescribed) Described = Described " " word
        else if (!(selector in Former)) Kept = Kept " " word
    }
}

function get_selector(word) {
    if (word in IsDescribed || word in Former) return word
    word = get_name(word)
    gsub(/-/, "_", word)
    return word
}

function get_name(word) {
    sub(/=.*/, "", word)
    return word
}

function print_result(    i, line, changes) {
    line = Kept
    for (i = GoneCount; i; i--) {
        line = line Former[Gone[i]]
        if (Present[Gone[i]] != Former[Gone[i]]) changes = changes "-" get_name(Gone[i]) "\n"
    }
    if (substr(Described, 2) != ENVIRON["parameters"]) changes = changes "+" ENVIRON["parameters"] "\n"
    if (ENVIRON["parameters"] != "") line = line " " ENVIRON["parameters"]
    if (Query == "text") print substr(line, 2) OtherLines
    if (Query == "changes") printf "%s", changes
    for (i = 1; Query == "replaced" && i <= SelectorCount; i++) print Selectors[i], substr(Present[Selectors[i]], 2)
}
'

# undo_kernel: takes out the described pin, parameters and module settings. Loaded modules stay.
undo_kernel() {
    undo_kernel_pin
    warn_of_kept_settings ''
    begin_kernel_step ''
    on_change boot-entries
    want_no_grub_block
    want_kernel_cmdline '' ''
    finish_kernel_step ''
}

# begin_kernel_step MODULES [KEPT-PATH...]: removes the files that are no longer described. MODULES are those that get
# options or are blacklisted.
begin_kernel_step() {
    if is_changing; then note_running_kernel "$1"; fi
    shift
    undo_paths /etc/kernel/cmdline /etc/sysconfig/grub2 "$@"
}

# want_no_grub_block: removes the parameters from the GRUB settings of ALT Linux.
want_no_grub_block() {
    want_no_block /etc/sysconfig/grub2 kernel
}

# want_kernel_cmdline SELECTORS PARAMETERS: ensures that systemd-boot gets these parameters, and none that an earlier
# description had. The output shows no other word of the file, which may be a secret.
want_kernel_cmdline() {
    if [ ! -f /etc/kernel/cmdline ] || [ -z "$(get_boot_tool)" ]; then set -- '' ''; fi
    # shellcheck disable=SC2086 # split into words
    gone_selectors=$(list_gone_entries $1 "$kernel_pin_entry")
    if [ -z "$1$gone_selectors" ]; then return 0; fi
    cmdline_change=$(merge_kernel_cmdline changes "$@")
    if [ -n "$cmdline_change" ]; then
        remember_candidate /etc/kernel/cmdline merge_kernel_cmdline text "$@"
        path_differs /etc/kernel/cmdline 'change' "$cmdline_change" edit_kernel_cmdline /etc/kernel/cmdline "$@" ||
            return 0
    elif [ "$phase" = want ]; then
        same /etc/kernel/cmdline
    fi
    # shellcheck disable=SC2086 # split into words
    undo_entries true $1 "$kernel_pin_entry" # only forgets them: the merge has put their words back
}

# merge_kernel_cmdline text|changes|replaced SELECTORS PARAMETERS: prints the new file, its diff, or the replaced words.
merge_kernel_cmdline() {
    gone=$gone_selectors selectors=$2 parameters=$3 awk -v Query="$1" "$awk_cmdline" "$(existing /etc/kernel/cmdline)"
}

# finish_kernel_step PARAMETERS: updates the boot files, and reports a pending reboot.
finish_kernel_step() {
    if [ "$phase" != want ]; then return 0; fi
    if [ -n "${is_initramfs_current:-}" ]; then
        touched=$(list_missing_words "$touched" initramfs | paste -s -d ' ' -)
        forget_pending initramfs
    fi
    want_current_boot_files "$1"
    # A file without our parameters leaves the store, but only after the boot entries have been updated.
    if ! is_changing || ! is_outdated boot-entries; then
        if [ -z "$(list_gone_entries "$kernel_pin_entry")" ]; then release_path /etc/kernel/cmdline; fi
        if ! grep -q -s -e '^pvegen_parameters=' /etc/sysconfig/grub2; then release_path /etc/sysconfig/grub2; fi
    fi
    report_pending_reboot
}

