# Decides whether the value of an option may leave the node. pvegen/pve/harmless.toml declares that.
#
# HarmlessForm[FILE, OPTION]: the regular expression that a value must match; empty for any value.

# TEXT has the lines "FILE OPTION,OPTION... [FORM]" of format_harmless_options in pvegen/pve/harmless.py.
function load_harmless_options(text,    lines, line_count, i, words, options, count, form) {
    line_count = split(text, lines, "\n")
    for (i = 1; i <= line_count; i++) {
        split(lines[i], words, " ")
        form = substr(lines[i], length(words[1] words[2]) + 3)
        for (count = split(words[2], options, ","); count > 0; count--) HarmlessForm[words[1], options[count]] = form
    }
}

function is_harmless(file, option, value) {
    if (!((file, option) in HarmlessForm)) return 0
    return HarmlessForm[file, option] == "" || value ~ HarmlessForm[file, option]
}
