# --- The condition "boot": each boot entry starts the installed system, and each driver in use can be loaded

# shellcheck disable=SC2016 # awk text
awk_entry_faults={{ awk("guard/entry_faults") }}
# shellcheck disable=SC2016 # awk text
awk_text_options={{ awk("guard/text_options") }}
modprobe_directories='/etc/modprobe.d /run/modprobe.d /usr/local/lib/modprobe.d /usr/lib/modprobe.d /lib/modprobe.d'

# list_boot_inputs: prints the sources of the boot files, and the boot files.
list_boot_inputs() {
    # shellcheck disable=SC2086 # split into words
    printf '%s\n' /etc/default/grub /etc/default/grub.d /etc/sysconfig/grub2 /etc/grub.d /etc/kernel/cmdline /boot \
        /etc/initramfs-tools/modules $modprobe_directories
    # The ESPs have no timestamps to compare. proxmox-boot-tool creates a mount point in this directory for each visit.
    echo /var/tmp/espmounts
}

# print_boot_repair: prints the advice for a node that would not boot.
print_boot_repair() {
    say {{ m("condition.boot_do") }}
}

# judge_boot: prints the verdict on each boot entry and each driver in use.
judge_boot() {
    boot_entries=$(list_present_entries; list_next_entries)
    printf '%s\n' "$boot_entries" | grep -e . | judge_entries | print_entry_verdicts
    judge_drivers "$(printf '%s\n' "$boot_entries" | grep -e '^[^ ]* default ')"
}

# judge_entries <ENTRIES: prints "PLACE NAME VERDICT [FAULT DETAIL]" for each.
judge_entries() {
    used_drivers=$(list_used_drivers) root_names=$(list_root_names)
    # shellcheck disable=SC2086 # split into words
    needed_modules=$(list_needed_modules $used_drivers)
    while read -r entry_place entry_name entry_state entry_files entry_parameters; do
        case $entry_state in
            linux)
                entry_verdict=$(printf '%s\n' "$entry_parameters" | running=$(cat /proc/cmdline) roots=$root_names \
                    drivers=$used_drivers needed=$needed_modules awk "$awk_entry_faults")
                if [ "${entry_verdict%% *}" != broken ]; then
                    entry_verdict=$(judge_entry_files "$entry_verdict" </dev/null)
                fi
                ;;
            other) entry_verdict='unsure other' ;;
            *) entry_verdict="broken $entry_state $entry_parameters" ;;
        esac
        printf '%s\n' "$entry_place $entry_name $entry_verdict"
    done
}

# judge_entry_files VERDICT: prints the verdict, or a lower one if the entry's kernel or initramfs is missing. Only
# packaged kernels count, because others can be on any partition. The node boots without an entry that is not the
# default.
judge_entry_files() {
    case $entry_files in
        */vmlinuz-*,*) set -- "$1" "${entry_files%%,*}" "${entry_files##*,}" ;;
        */vmlinuz-*) set -- 'unsure missing initramfs' "$entry_files" ;;
    esac
    files_verdict=$1
    shift
    for entry_file in "$@"; do
        case $entry_place in /boot | next) entry_file=/${entry_file##*/} ;; esac
        if ! read_boot_place "$entry_place" ls "${entry_file%/*}/" | grep -q -x -i -F -e "${entry_file##*/}"; then
            files_verdict="unsure missing ${entry_file##*/}"
            if [ "$entry_name" = default ]; then files_verdict="broken ${files_verdict#* }"; fi
        fi
    done
    printf '%s\n' "$files_verdict"
}

# print_entry_verdicts <JUDGED-ENTRIES: prints the output of judge_entries as verdicts with human-readable texts.
print_entry_verdicts() {
    while read -r entry_place entry_name entry_verdict entry_fault entry_detail; do
        case $entry_place in
            next) entry_place={{ m("boot.place_next") }} ;;
            /boot) entry_place={{ m("boot.place_grub") }} ;;
            *) entry_place={{ m("boot.place_esp", uuid=v("$entry_place")) }} ;;
        esac
        case $entry_name in
            default) entry_name={{ m("boot.default_entry", place=v("$entry_place")) }} ;;
            *) entry_name={{ m("boot.entry", name=v("$entry_name"), place=v("$entry_place")) }} ;;
        esac
        case $entry_fault in
            root) entry_fault={{ m("boot.wrong_root", parameter=v("$entry_detail")) }} ;;
            stops) entry_fault={{ m("boot.stops", name=v("$entry_detail")) }} ;;
            blocks) entry_fault={{ m("boot.blocks", module=v("$entry_detail")) }} ;;
            untested) entry_fault={{ m("boot.untested", name=v("$entry_detail")) }} ;;
            dropped) entry_fault={{ m("boot.dropped", name=v("$entry_detail")) }} ;;
            missing) entry_fault={{ m("boot.missing", name=v("$entry_detail")) }} ;;
            fails) entry_fault={{ m("boot.update_fails") }}${entry_detail:+: $entry_detail} ;;
            waits) entry_fault={{ m("boot.waits") }} ;;
            locked) entry_fault={{ m("boot.locked") }} ;;
            none | other) entry_fault={{ m("boot.no_kernel") }} ;;
        esac
        printf '%s\n' "$entry_verdict|$entry_name${entry_fault:+|$entry_fault}"
    done
}

# list_root_names: prints the values of root= that name the mounted root file system.
list_root_names() {
    findmnt -n -v -o FSTYPE,SOURCE / | while read -r root_type root_source; do
        if [ "$root_type" = zfs ]; then
            printf '%s\n' "ZFS=$root_source" "zfs:$root_source"
        elif [ -b "$root_source" ]; then
            find -L /dev -maxdepth 3 -path /dev/fd -prune -o -samefile "$root_source" -print |
                sed -E 'p; s,^/dev/disk/by-((part)?(uuid|label))/,\U\1=,'
        fi
    done
} 2>/dev/null

# list_used_drivers: prints the loadable modules of the NICs that are up, of the root file system, and of its disks.
list_used_drivers() {
    {
        findmnt -n -o FSTYPE /
        list_essential_devices | while read -r essential_device; do
            list_device_modules "$essential_device"
            sed -n 's/^DEVTYPE=vlan$/8021q/p; s/^DEVTYPE=bond$/bonding/p; s/^DEVTYPE=bridge$/bridge/p' \
                "$essential_device/uevent"
        done
    } 2>/dev/null | sort -u | while read -r used_driver; do
        if [ -e "/sys/module/$used_driver/initstate" ]; then printf '%s\n' "$used_driver"; fi
    done
}

# list_needed_modules MODULE...: prints the loaded modules that these depend on.
list_needed_modules() {
    for holder in "$@"; do
        for held in /sys/module/*/holders/"$holder"; do
            if [ -L "$held" ]; then printf '%s\n' "$held"; fi
        done
    done | cut -d / -f 4 | sort -u
}

# list_essential_devices: prints the sysfs directory of each NIC that is up, and of each disk of the root file system.
list_essential_devices() {
    grep -s -l -x up /sys/class/net/*/operstate | sed 's|/operstate$||'
    # /proc/self/mounts may call the device /dev/root.
    findmnt -n -v -o SOURCE,FSTYPE / | while read -r root_source root_type; do
        if [ "$root_type" = zfs ]; then
            zpool list -H -v -L -P "${root_source%%/*}" | awk '$1 ~ /^\// { print $1 }'
        else
            printf '%s\n' "$root_source"
        fi
    done | while read -r root_device; do
        lsblk -n -r -s -o KNAME "$root_device" 2>/dev/null | sed 's|^|/sys/class/block/|'
    done
}

# list_device_modules DIRECTORY: prints the modules that drive a device, and the controllers that it is attached to.
list_device_modules() {
    device_path=$(readlink -f "$1")
    while [ -n "$device_path" ]; do
        if [ -L "$device_path/driver/module" ]; then readlink "$device_path/driver/module"; fi
        device_path=${device_path%/*}
    done | sed 's|.*/||'
}

# judge_drivers COMMAND-LINES: prints the verdict on each driver in use, for a boot with these kernel parameters.
judge_drivers() {
    used_drivers=$(list_used_drivers)
    if [ -z "$used_drivers" ]; then return 0; fi
    modprobe_rules=$(read_modprobe_rules) || return 0
    for used_driver in $used_drivers; do
        driver_subject={{ m("boot.driver", module=v("$used_driver")) }}
        blocking_rule=$(printf '%s\n' "$modprobe_rules" | find_blocking_rule "$used_driver")
        invalid_option=$(printf '%s\n' "$modprobe_rules" | find_invalid_option "$used_driver" "$1")
        if [ -n "$invalid_option" ]; then
            printf '%s\n' "broken|$driver_subject|"{{ m("boot.no_number", option=v("$invalid_option")) }}
        elif [ -n "$blocking_rule" ]; then
            rule_text=${blocking_rule#* }
            rule_files=$(list_rule_files "$rule_text")
            printf '%s\n' "${blocking_rule%% *}|$driver_subject|"{{ m("boot.rule", rule=v("$rule_text"), files=v("$rule_files")) }}
        else
            printf '%s\n' "works|$driver_subject"
        fi
    done
}

# find_invalid_option MODULE COMMAND-LINES <RULES: prints "MODULE.NAME" for an option of the module or a dependency that
# must be a number, and is none. The kernel would not load the module (parse_args in kernel/params.c).
find_invalid_option() {
    modules=" $1 $(list_needed_modules "$1" | tr '\n' ' ')" parameters=$2 running=$(cat /proc/cmdline) \
        awk "$awk_text_options" | while read -r option_module option_name; do
        if is_numeric_option "$option_module" "$option_name"; then printf '%s\n' "$option_module.$option_name"; fi
    done | sed -n 1p
}

# is_numeric_option MODULE NAME: returns whether the loaded module shows a number, and does not declare it as text.
is_numeric_option() {
    grep -q -s -x -E -e '-?[0-9]+(,-?[0-9]+)*' "/sys/module/$1/parameters/$2" &&
        ! modinfo -F parmtype "$1" 2>/dev/null | grep -q -x -E -e "$2:(array of )?(charp|string|bint)"
}

# read_modprobe_rules: prints modprobe's configuration, without the aliases that the modules bring. Fails without an
# answer.
read_modprobe_rules() {
    modprobe_rules=$(consult modprobe -n -c 2>/dev/null) || return 1
    printf '%s\n' "$modprobe_rules" | sed '/^# End of configuration/,$d'
}

# find_blocking_rule MODULE <RULES: prints "broken|unsure KIND MODULE" for a rule that keeps the module from loading at
# boot. An install rule replaces the loading, also of a dependency (kmod_module_probe_insert_module in libkmod). A
# blacklist does not apply to a module that is loaded by its name, as the initramfs does with those that it lists.
find_blocking_rule() {
    needed=" $(list_needed_modules "$1" | tr '\n' ' ')" by_name=$(list_modules_loaded_by_name) awk -v module="$1" '
        $1 == "install" && ($2 == module || index(ENVIRON["needed"], " " $2 " ")) && !/--ignore-install| -i |insmod/ {
            verdict = $NF ~ /(^|\/)(true|false|:|[0-9]+)$/ ? "broken" : "unsure"
        }
        $1 == "alias" && $2 == module && $3 != module { verdict = "unsure" }
        $1 == "blacklist" && $2 == module { verdict = index(ENVIRON["by_name"], "," module ",") ? "unsure" : "broken" }
        verdict && (found == "" || verdict == "broken") { found = verdict " " $1 " " $2 }
        { verdict = "" }
        END { if (found != "") print found }'
}

# list_modules_loaded_by_name: prints, between commas, the modules that the initramfs lists, and those that the running
# kernel's command line blacklists. If one of the latter is in use, something has loaded it by name.
list_modules_loaded_by_name() {
    printf ',%s,' "$({
        awk '{ print $1 }' "$(existing /etc/initramfs-tools/modules)"
        tr ' ' '\n' </proc/cmdline | sed -n 's/^modprobe[.]blacklist=//p'
    } | tr '\n-' ',_')"
}

# list_rule_files 'KIND MODULE': prints, in one line, the files that have this rule. modprobe also takes rules from the
# running kernel's command line.
list_rule_files() {
    rule_pattern=$(printf '%s' "$1" | sed 's/_/[-_]/g; s/ /[[:space:]]+/')
    # shellcheck disable=SC2086 # split into words
    consult grep -R -s -l -E --include='*.conf' -e "^[[:space:]]*$rule_pattern([[:space:]]|\$)" $modprobe_directories |
        awk -F / '!seen[$NF]++ { files = files " " $0 } END { print files == "" ? "/proc/cmdline" : substr(files, 2) }'
}

# print_default_loss ENTRIES OTHER-ENTRIES: prints the cause if the default entry among the others has a worse verdict,
# or renames a NIC. Otherwise it prints nothing.
print_default_loss() {
    if [ "$(rank_default_entries "$2")" -lt "$(rank_default_entries "$1")" ]; then
        printf '%s\n' "$2" | grep -e '^[^ ]* default ' | judge_entries | print_entry_verdicts | cut -s -d '|' -f 3-
    else
        list_renamed_nics "$(printf '%s\n' "$1" | print_default_parameters)" \
            "$(printf '%s\n' "$2" | print_default_parameters)"
    fi | grep -m 1 -e .
}

# rank_default_entries ENTRIES: prints 2 if all default entries work, 1 if one is unsure, and 0 if one is broken.
rank_default_entries() {
    printf '%s\n' "$1" | grep -e '^[^ ]* default ' | judge_entries | awk '
        $3 == "broken" { is_broken = 1 }
        $3 == "unsure" { is_unsure = 1 }
        END { print is_broken ? 0 : 2 - is_unsure }'
}
