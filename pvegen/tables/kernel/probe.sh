# print_kernel: prints the kernel parameters, modules and module settings that an administrator has configured.
print_kernel() {
    print_kernel_parameters
    get_pinned_kernel | sed 's/^/kernel-pin /'
    sed 's/[#;].*//' /etc/modules /etc/modules-load.d/*.conf 2>/dev/null | while read -r module arguments; do
        if [ -z "$module" ]; then continue; fi
        # A list may name modules that this kernel no longer has.
        if modprobe -n -q -- "$module"; then fact kernel-module "$module"; else fact kernel-inactive "$module"; fi
        [ -z "$arguments" ] || fact kernel-unsupported "the arguments of $module in /etc/modules"
    done
    read_modprobe_settings | while read -r file module setting; do
        is_local_file "$file" || continue
        # Short numbers, switches and PCI IDs are harmless.
        if [ "$setting" = blacklist ]; then
            fact kernel-blacklist "$module"
        elif printf '%s\n' "$setting" | grep -q -x -E -e '[a-z0-9_]+=(-?[0-9]{1,12}|[YyNn]|([0-9a-f]{4}:[0-9a-f]{4},?)+)'; then
            fact kernel-option "$module" "$setting"
        else
            fact kernel-hidden "$module"
        fi
    done
    # The other commands of modprobe.d(5). Their arguments are left out, because "install" takes a command line.
    for file in /etc/modprobe.d/*.conf; do
        if [ ! -f "$file" ] || ! is_local_file "$file"; then continue; fi
        awk '
            !is_continued && $1 ~ /^(alias|install|remove|softdep|weakdep)$/ {
                print "kernel-unsupported", $1, $2, "in", FILENAME
            }
            { is_continued = /\\$/ }' "$file"
    done
}

# is_local_file PATH: returns whether the file is in /etc, and belongs to no package.
is_local_file() {
    case $1 in /etc/*) ;; *) return 1 ;; esac
    ! dpkg-query -S "$1" >/dev/null 2>&1 && ! rpm -q -f "$1" >/dev/null 2>&1
}

# print_kernel_parameters: prints the running parameters that are also configured for the next boot, if they are known
# to be harmless. Of the other configured ones it prints the names, or their number if they have no value.
print_kernel_parameters() {
    configured=$(sed 's/^[[:space:]]*#.*//' /etc/default/grub /etc/default/grub.d/*.cfg /etc/kernel/cmdline 2>/dev/null) \
        awk "$awk_kernel_parameters"'
        BEGIN {
            configured = " " ENVIRON["configured"] " "
            waiting_count = list_parameters(ENVIRON["configured"], waiting)
            gsub(/["\047\n\t]/, " ", configured)
        }
        {
            gsub(/"[^"]*"/, "\"")
            for (i = 1; i <= NF; i++) {
                name = $i
                sub(/=.*/, "", name)
                gsub(/-/, "_", name)
                is_running[$i]
                if (!index(configured, " " $i " ") || name ~ /^(root|boot|ro|quiet)$/) continue
                if (is_harmless_parameter(name)) print "kernel-parameter", $i
                else if ($i ~ /^[a-z][a-z_.-]*=[^=]/) print "kernel-hidden", name
                else unnamed++
            }
        }
        END {
            for (i = 1; i <= waiting_count; i++) {
                name = waiting[i]
                sub(/=.*/, "", name)
                gsub(/-/, "_", name)
                if (waiting[i] in is_running || name ~ /^(root|boot|ro|quiet|[$].*)?$/) continue
                if (is_harmless_parameter(name) || waiting[i] ~ /^[a-z][a-z_.-]*=[^=]/) print "kernel-inactive", name
                else unnamed++
            }
            if (unnamed) print "kernel-unnamed", unnamed
        }
        # Splits the values of GRUB_CMDLINE_LINUX and its variants, and the line of /etc/kernel/cmdline.
        function list_parameters(text, words,    lines, count, n, found) {
            count = split(text, lines, "\n")
            for (n = 1; n <= count; n++)
                if (sub(/^GRUB_CMDLINE_LINUX(_DEFAULT)?=/, "", lines[n]) || lines[n] ~ /^root=/)
                    found = found " " lines[n]
            gsub(/["\047]/, " ", found)
            return split(found, words, " ")
        }' /proc/cmdline
}
