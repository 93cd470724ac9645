# --- The condition "boot": each boot entry starts the installed system, and each driver in use can be loaded
# An entry is a line "PLACE NAME STATE FILES PARAMETERS...". PLACE is /boot, the UUID of an EFI system partition (ESP),
# or "next" for what the boot loader's next update would write. NAME is "default" for the entry that starts by itself.
# STATE is "linux", or else names the entry's fault. A verdict is "works", "unsure" or "broken".

# shellcheck disable=SC2016 # awk text
awk_entry_faults={{ awk("guard/entry_faults") }}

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
    judge_drivers "$(select_default_entries "$boot_entries")"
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
                    entry_verdict=$(judge_entry_files "$entry_place" "$entry_name" "$entry_files" \
                        "$entry_verdict" </dev/null)
                fi
                ;;
            other) entry_verdict='unsure other' ;;
            *) entry_verdict="broken $entry_state $entry_parameters" ;;
        esac
        printf '%s\n' "$entry_place $entry_name $entry_verdict"
    done
}

# judge_entry_files PLACE NAME FILES VERDICT: prints the verdict, or a lower one if the entry's kernel or initramfs is
# missing. FILES is "KERNEL[,...,INITRAMFS]". Only packaged kernels count, because others can be on any partition.
judge_entry_files() {
    files_place=$1 kernel_file=${3%%,*} initramfs_file=${3##*,} files_verdict=$4
    # The node boots without an entry that is not the default.
    missing_verdict=unsure
    if [ "$2" = default ]; then missing_verdict=broken; fi
    case $3 in
        */vmlinuz-*,*)
            has_boot_file "$files_place" "$kernel_file" || files_verdict="$missing_verdict missing ${kernel_file##*/}"
            has_boot_file "$files_place" "$initramfs_file" ||
                files_verdict="$missing_verdict missing ${initramfs_file##*/}"
            ;;
        */vmlinuz-*)
            files_verdict='unsure missing initramfs'
            has_boot_file "$files_place" "$3" || files_verdict="$missing_verdict missing ${3##*/}"
            ;;
    esac
    printf '%s\n' "$files_verdict"
}

# has_boot_file PLACE PATH: returns whether a file that an entry names exists. GRUB's path to /boot depends on the
# partitions, so only the file's name counts there.
has_boot_file() {
    case $1 in
        /boot | next) boot_file_directory=/ ;;
        *) boot_file_directory=${2%/*}/ ;;
    esac
    read_boot_place "$1" ls "$boot_file_directory" | grep -q -x -i -F -e "${2##*/}"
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
            # Each link to the device is printed. /dev/disk/by-uuid/X is also printed as UUID=X, and so on.
            find -L /dev -maxdepth 3 -path /dev/fd -prune -o -samefile "$root_source" -print |
                sed -E 'p; s,^/dev/disk/by-((part)?(uuid|label))/,\U\1=,'
        fi
    done
} 2>/dev/null

# print_default_loss GOOD-ENTRIES TESTED-ENTRIES: prints the first cause if the tested default entry has a worse verdict
# than the good one, or renames a NIC. Otherwise it prints nothing.
print_default_loss() {
    good_entries=$1 tested_entries=$2
    if [ "$(rank_default_entries "$tested_entries")" -lt "$(rank_default_entries "$good_entries")" ]; then
        select_default_entries "$tested_entries" | judge_entries | print_entry_verdicts | cut -s -d '|' -f 3-
    else
        good_parameters=$(printf '%s\n' "$good_entries" | print_default_parameters)
        tested_parameters=$(printf '%s\n' "$tested_entries" | print_default_parameters)
        list_renamed_nics "$good_parameters" "$tested_parameters"
    fi | grep -m 1 -e .
}

# rank_default_entries ENTRIES: prints 2 if all default entries work, 1 if one is unsure, and 0 if one is broken.
rank_default_entries() {
    select_default_entries "$1" | judge_entries | awk '
        BEGIN { rank = 2 }
        $3 == "unsure" && rank == 2 { rank = 1 }
        $3 == "broken" { rank = 0 }
        END { print rank }'
}
