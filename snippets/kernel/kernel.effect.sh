# --- The effect of the kernel settings: at the next boot, and in the running kernel unless a reboot is pending.
# A boot entry is "PLACE NAME STATE FILES PARAMETERS...". The "next" entries are those that an update would write. A
# selector is the name of a parameter that replaces others of that name. $reboot_reasons lists the parameters and
# modules that are waiting for a reboot.
{!# In an entry, NAME is "default" if it starts by itself, and STATE is "linux" if it boots a kernel. is_outdated is
    true while these boot files have yet to be rebuilt, so that there is no effect to test. read_modprobe_settings
    prints "FILE MODULE OPTION" and "FILE MODULE blacklist". The source "-" is the kernel command line. #!}

# expect_kernel_parameters PARAMETERS [SELECTORS]: tests that the boot entries and the running kernel have these
# parameters, and that nothing overrides one.
expect_kernel_parameters() {
    if [ "$phase" != want ] || is_outdated boot-entries; then return 0; fi
    lost_parameters=$({ list_present_entries && list_next_entries; } | list_lost_parameters "$1" "${2:-}")
    if ! has_boot_entries "$1" && [ "$call" = apply ]; then
        if [ "$(list_next_entries | list_lost_parameters "$1" '')" = '' ] && [ -n "$(get_boot_tool)" ]; then
            stop {{ m("boot.stale_partition") }} {{ m("boot.stale_partition_do") }}
        fi
        stop {{ m("kernel.overridden") }} {{ m("kernel.overridden_do") }} "$(list_later_grub_files GRUB_CMDLINE_LINUX)"
    fi
    for lost_parameter in $lost_parameters; do report_lost_parameter "$lost_parameter"; done
    if [ -z "$lost_parameters$reboot_reasons" ] && has_boot_entries "$1"; then
        actual=$(echo "running default linux - $(cat /proc/cmdline)" | list_lost_parameters "$1" "${2:-}")
        leave_to_people {{ check("kernel.running") }} {{ m("kernel.running_todo") }} {{ m("kernel.running_do") }} test -z "$actual"
    fi
}

# list_lost_parameters PARAMETERS SELECTORS <ENTRIES: prints each parameter that a default entry lacks, or overrides by
# a later word. Only a parameter whose name is a selector can be overridden; the others add up.
list_lost_parameters() {
    parameters=$1 selectors=" $2 " awk '
        function get_name(word) {
            sub(/=.*/, "", word)
            gsub(/-/, "_", word)
            return word
        }
        BEGIN {
            count = split(ENVIRON["parameters"], wanted, " ")
            for (i = 1; i <= count; i++) last_wanted[get_name(wanted[i])] = wanted[i]
        }
        $2 == "default" && $3 == "linux" {
            split("", has)
            for (i = 5; i <= NF; i++) {
                has[$i] = 1
                last[get_name($i)] = $i
            }
            for (i = 1; i <= count; i++) {
                name = get_name(wanted[i])
                is_overridden = index(ENVIRON["selectors"], " " name " ") && last[name] != last_wanted[name]
                if ((is_overridden || !(wanted[i] in has)) && !seen[wanted[i]]++) print wanted[i]
            }
        }'
}

# report_lost_parameter PARAMETER: names the files that override it. If there is none and the entries lack it,
# want_current_boot_files has reported that.
report_lost_parameter() {
    overriding_files=$(list_later_grub_files "$(printf '%s' "${1%%=*}" | sed 's/[-_]/[-_]/g')")
    overriding_files=${overriding_files:-$(list_later_grub_files GRUB_CMDLINE_LINUX)}
    if [ -n "$overriding_files" ]; then
        report_override "$1" "$overriding_files"
    elif has_boot_entries "$1"; then
        report_override "$1" {{ m("boot.command_line") }}
    fi
}

# list_later_grub_files PATTERN: prints, in one line, the files that grub-mkconfig reads after ours, and that have the
# pattern outside of a comment. GRUB's own scripts only use the variables.
list_later_grub_files() {
    if [ "$(get_boot_loader)" = systemd-boot ]; then return 0; fi
    {
        printf '%s\n' /etc/default/grub.d/*.cfg | sed '1,/\/zz-pvegen[.]cfg$/d'
        if [ "$1" != GRUB_CMDLINE_LINUX ]; then printf '%s\n' /etc/grub.d/*; fi
    } | while read -r later_file; do grep -s -l -e "^[^#]*\<$1[=_ \"]" "$later_file"; done | paste -s -d ' ' -
}

# report_override SETTING SOURCE: reports that something else decides a described setting.
report_override() {
    actual=''
    leave_to_people {{ fault("boot.overridden", setting=v("$1"), source=v("$2")) }} "$1" {{ m("boot.overridden_todo") }} \
        {{ m("boot.overridden_do") }} false
}

# expect_module_options: tests that each option in /etc/modprobe.d/zz-pvegen.conf is in effect.
expect_module_options() {
    if [ "$phase" != want ] || is_outdated initramfs || is_outdated boot-entries; then return 0; fi
    boot_parameters=$(list_present_entries | print_default_parameters)
    for_each_line expect_module_option "$(read_modprobe_settings |
        awk '$1 == "/etc/modprobe.d/zz-pvegen.conf" && $3 != "blacklist" { print $2, $3 }')"
}

# expect_module_option 'MODULE OPTION': tests that the option is the last of its name that the module gets, and that
# the loaded module has its value. modprobe appends those of the command line (kmod_config_parse_kcmdline in libkmod).
expect_module_option() {
    tested_module=${1%% *} tested_option=${1#* }
    option_source=$({
        # modprobe reads its files in the order of their names, whatever their directories.
        read_modprobe_settings | sed -E 's,^[^ ]*/([^ ]*) ,\1 &,' | sort -s -k 1,1 | cut -d ' ' -f 2-
        printf '%s\n' "${boot_parameters:-$(cat /proc/cmdline)}" | tr ' ' '\n' | sed -n 's/^\([^.=]*\)[.]/- \1 /p'
    } | find_overriding_source "$tested_module" "$tested_option")
    case $option_source in
        '') is_word "$tested_module" "$reboot_reasons" || expect_loaded_option "$tested_module" "$tested_option" ;;
        -) report_override "$tested_module.$tested_option" {{ m("boot.command_line") }} ;;
        *) report_override "$tested_module.$tested_option" "$option_source" ;;
    esac
}

# find_overriding_source MODULE OPTION <SETTINGS: prints the source of the option's last value, if that is another one.
# SETTINGS has the lines "SOURCE MODULE OPTION", in the order in which they apply.
find_overriding_source() {
    option=$2 awk -v module="$1" '
        function get_name(word) {
            sub(/=.*/, "", word)
            gsub(/-/, "_", word)
            return word
        }
        function get_value(word) { return substr(word, length(get_name(word)) + 1) }
        { origin = $1; line_module = get_name($2); option = $3; wanted = ENVIRON["option"] }
        line_module != module || get_name(option) != get_name(wanted) { next }
        { source = get_value(option) == get_value(wanted) ? "" : origin }
        END { if (source != "" && source != "/etc/modprobe.d/zz-pvegen.conf") print source }'
}

# expect_loaded_option MODULE OPTION: tests the value in the running kernel. Modules show other values than numbers
# and switches in forms of their own, so those are not compared.
expect_loaded_option() {
    actual=$(cat "/sys/module/$1/parameters/$(printf '%s' "${2%%=*}" | tr - _)" 2>/dev/null)
    loaded_number=$(print_as_number "$actual") described_number=$(print_as_number "${2#*=}")
    if [ -z "$loaded_number" ] || [ -z "$described_number" ]; then return 0; fi
    leave_to_people {{ check("boot.option", module=v("$1"), option=v("$2")) }} {{ m("boot.option_todo") }} \
        {{ m("boot.option_do", module=v("$1")) }} test "$loaded_number" = "$described_number"
}

# print_as_number VALUE: prints a decimal number as it is, a switch as 0 or 1, and nothing for any other value.
print_as_number() {
    printf '%s\n' "$1" | sed -n -E 's/^[Yy]$/1/; s/^[Nn]$/0/; /^(0|[1-9][0-9]*)$/p'
}

# expect_modules_loadable MODULE...: tests that no modprobe rule or kernel parameter blocks these modules at boot.
expect_modules_loadable() {
    if [ "$phase" != want ] || is_outdated initramfs || is_outdated boot-entries; then return 0; fi
    modprobe_rules=$(read_modprobe_rules)
    blocked_modules=$(list_present_entries | print_default_parameters | tr ' -' '\n_' |
        sed -n -E 's/^(module_|modprobe[.])blacklist=//p' | tr ',\n' '  ')
    for loaded_module in "$@"; do
        blocking_rule=$(printf '%s\n' "$modprobe_rules" | find_blocking_rule "$loaded_module" | sed -n 's/^broken //p')
        if [ -n "$blocking_rule" ]; then
            report_override "$loaded_module" "$(list_rule_files "$blocking_rule")"
        elif is_word "$loaded_module" "$blocked_modules"; then
            report_override "$loaded_module" {{ m("boot.command_line") }}
        fi
    done
}

# expect_module_unloaded MODULE: tests that nothing loads a blacklisted module by its name at boot, and that it is not
# loaded, unless it is waiting for a reboot.
expect_module_unloaded() {
    if [ "$phase" != want ] || is_outdated initramfs; then return 0; fi
    # load_modules in initramfs-tools' functions ignores the blacklist; systemd-modules-load does not.
    if tr - _ <"$(existing /etc/initramfs-tools/modules)" | awk '{ print $1 }' | grep -q -x -e "$1"; then
        report_override "blacklist $1" /etc/initramfs-tools/modules
    elif ! is_word "$1" "$reboot_reasons"; then
        expect_no_such_module "$1"
    fi
}

# expect_no_such_module MODULE: tests that the module is not loaded. A failure shows the modules that use it.
expect_no_such_module() {
    actual=$(grep -s -e "^$1 " /proc/modules | cut -d ' ' -f 1-4)
    leave_to_people {{ check("kernel.unloaded", module=v("$1")) }} {{ m("kernel.unloaded_todo") }} \
        {{ m("kernel.unloaded_do", module=v("$1")) }} test -z "$actual"
}
