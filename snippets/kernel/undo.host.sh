# --- The part of the step "kernel" that also undoes it. Its entries are the selectors of the parameters that it has
# put into /etc/kernel/cmdline, each with the words that were replaced.

# shellcheck disable=SC2016 # awk text
awk_cmdline={{ awk("kernel/cmdline") }}

# undo_kernel: takes out the described pin, parameters and module settings. Loaded modules stay.
undo_kernel() {
    undo_kernel_pin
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

# get_boot_tool: prints the program that copies kernels to the EFI system partitions, if the node uses it. It had
# another name before Proxmox VE 6.4.
get_boot_tool() {
    if [ -f /etc/kernel/proxmox-boot-uuids ]; then
        echo proxmox-boot-tool
    elif [ -f /etc/kernel/pve-efiboot-uuids ]; then
        echo pve-efiboot-tool
    fi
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
        path_differs /etc/kernel/cmdline {{ m("file.change") }} "$cmdline_change" edit_kernel_cmdline /etc/kernel/cmdline "$@" ||
            return 0
    elif [ "$phase" = want ]; then
        same /etc/kernel/cmdline
    fi
    # shellcheck disable=SC2086 # split into words
    undo_entries true $1 "$kernel_pin_entry"
}

# merge_kernel_cmdline text|changes|replaced SELECTORS PARAMETERS: see the awk program.
merge_kernel_cmdline() {
    gone=$gone_selectors selectors=$2 parameters=$3 awk -v Query="$1" "$awk_cmdline" "$(existing /etc/kernel/cmdline)"
}

# want_current_boot_files PARAMETERS: updates the boot files if their sources have changed, in this run or in one that
# was killed.
want_current_boot_files() {
    outdated_files=''
    if is_outdated initramfs; then outdated_files=initramfs; fi
    if is_outdated boot-entries || ! has_boot_entries "$1"; then outdated_files="$outdated_files boot-entries"; fi
    if [ -z "$outdated_files" ] || ! may_update_boot_files "$outdated_files"; then return 0; fi
    if is_word initramfs "$outdated_files"; then
        # shellcheck disable=SC2046 # split into words
        differs {{ fault("kernel.old_initramfs") }} initramfs {{ m("kernel.rebuild") }} '' update_boot_files initramfs $(get_initramfs_command)
    fi
    if is_word boot-entries "$outdated_files"; then want_new_boot_entries "$1"; fi
}

# may_update_boot_files 'initramfs|boot-entries...': returns whether the update leaves the default entry as good as it
# is, and reports it if not. The cause is then older than this step. Sets $present_entries and $next_entries.
may_update_boot_files() {
    present_entries='' next_entries=''
    # proxmox-boot-tool writes the entries after each new initramfs too.
    if [ "$call" = verify ] || [ "$1$(get_boot_tool)" = initramfs ]; then return 0; fi
    guard_conditions
    present_entries=$(list_present_entries)
    if [ -z "$present_entries" ]; then return 0; fi
    next_entries=$(with_described_files list_next_entries)
    set -- "$(with_described_files print_update_loss)"
    if [ -z "$1" ]; then return 0; fi
    if [ "$call" != rollback ]; then stop {{ m("boot.update_harmful", cause=v("$1")) }} {{ m("boot.update_harmful_do") }}; fi
    failed {{ fault("boot.update_harmful", cause=v("$1")) }} help {{ m("boot.update_harmful_do") }}
    return 1
}

# with_described_files FUNCTION: runs the function with the files that this run has written, or would write.
with_described_files() {
    if is_changing; then "$1"; else with_preview "${candidates:-}" "$1"; fi
}

# print_update_loss: prints the cause if $next_entries are worse than $present_entries.
print_update_loss() {
    print_default_loss "$present_entries" "$next_entries"
}

# want_new_boot_entries PARAMETERS: updates the entries, and shows the default one's command line before and after.
want_new_boot_entries() {
    line_before=$(printf '%s\n' "$present_entries" | print_default_parameters)
    line_after=$(printf '%s\n' "$next_entries" | print_default_parameters)
    entries_how={{ m("kernel.update") }}
    if [ -n "$line_before" ] && [ "$line_before" = "$line_after" ]; then entries_how={{ m("boot.update_unchanged") }}; fi
    line_before=$(hide_parameters "$line_before" "$1") line_after=$(hide_parameters "$line_after" "$1")
    entries_change=''
    if [ -n "$line_before" ]; then entries_change={{ m("boot.before", parameters=v("$line_before")) }}; fi
    if [ -n "$line_after" ]; then entries_change=$entries_change$line_break{{ m("boot.after", parameters=v("$line_after")) }}; fi
    # shellcheck disable=SC2046 # split into words
    differs {{ fault("kernel.old_entries") }} {{ m("kernel.entries") }} "$entries_how" "${entries_change#"$line_break"}" \
        update_boot_files boot-entries $(get_entries_command)
}

# hide_parameters COMMAND-LINE PARAMETERS: prints the command line. It shows only the words that are known to be
# harmless, or that have the name of one of the described PARAMETERS.
hide_parameters() {
    printf '%s\n' "$1" | described=" $2 " awk "$awk_kernel_parameters"'
        BEGIN { described = ENVIRON["described"]; gsub(/=[^ ]*/, "", described); gsub(/-/, "_", described) }
        {
            gsub(/"[^"]*("|$)|\047[^\047]*(\047|$)/, "(hidden)")
            for (i = 1; i <= NF; i++) {
                name = $i
                sub(/=.*/, "", name)
                gsub(/-/, "_", name)
                if (is_harmless_parameter(name) || index(described, " " name " ")) continue
                if ($i ~ /^(root=(\/dev\/|ZFS=|(PART)?(UUID|LABEL)=).*|boot=[a-z]+|r[ow]|quiet|splash)$/) continue
                $i = $i ~ /^[a-z][a-z_.-]*=[^=]/ ? name "=(hidden)" : "(hidden)"
            }
            print
        }'
}

# finish_boot_files: updates the boot files whose sources are described by [[file]], and reports a pending reboot.
finish_boot_files() {
    set -- "$(list_changed_services | grep -x -e initramfs -e boot-entries)"
    if [ -n "$1" ]; then want_current_boot_files ''; fi
    if [ -n "$1" ] && [ "$1 $(get_boot_loader)" != 'boot-entries systemd-boot' ]; then
        note "also: "{{ m("files.next_boot") }}
    fi
    if [ "$step" = files ] && ! is_kernel_step_ahead; then report_pending_reboot; fi
}

# is_kernel_step_ahead: returns whether this run has yet to come to the step "kernel", which knows more reasons for a
# reboot.
is_kernel_step_ahead() {
    if [ "$call" = rollback ] || is_word "$step" "${absent_steps:-}"; then return 1; fi
    set -- " $step_names "
    is_word kernel "${1#*" $step "}" && comes_to kernel
}

# runs_foreign_code STEP: returns whether the step can change the boot files without the runtime's knowledge.
runs_foreign_code() {
    case $1 in install | site-*) return 0 ;; esac
    return 1
}

# begin_foreign_code: records the boot files before the first change of such a step.
begin_foreign_code() {
    if runs_foreign_code "$step"; then earlier_boot_files=$(print_boot_checksums); fi
}

# finish_foreign_code: reports a pending reboot at the end of such a step.
finish_foreign_code() {
    if ! runs_foreign_code "$subtest" || [ "$phase" != want ]; then return 0; fi
    if [ -n "${earlier_boot_files:-}" ] && [ -z "${is_reverting:-}" ]; then note_boot_changes "$earlier_boot_files"; fi
    earlier_boot_files=''
    # A node may not boot after a step that has failed.
    if is_changing && [ "$points_bad" != 0 ]; then return 0; fi
    if ! is_kernel_step_ahead; then report_pending_reboot; fi
}

# print_boot_checksums: prints "ENTRY INITRAMFS", the checksums of the default entry and of the images' timestamps.
print_boot_checksums() {
    echo "$(print_entry_checksum) $(find /boot/ -maxdepth 1 -type f -name 'initr*' -printf '%p %T@\n' | sort | cksum)"
} 2>/dev/null

# print_entry_checksum: prints a checksum of the default boot entry's parameters, in which their order does not count.
print_entry_checksum() {
    list_present_entries | print_default_parameters | tr ' ' '\n' | sort -u | cksum | cut -d ' ' -f 1
}

# expect_grub_in_use PATH: tests that the node's boot loader reads this file of /etc/default/grub.d.
expect_grub_in_use() {
    if [ "$phase" != want ] || [ "$(get_boot_loader)" != systemd-boot ]; then return 0; fi
    actual=''
    leave_to_people {{ check("boot.grub_in_use", path=v("$1")) }} {{ m("boot.grub_in_use_todo") }} {{ m("boot.grub_in_use_do") }} false
}

# finish_kernel_step PARAMETERS: updates the boot files, and reports a pending reboot.
finish_kernel_step() {
    if [ "$phase" != want ]; then return 0; fi
    want_current_boot_files "$1"
    if ! is_changing || ! is_outdated boot-entries; then
        if [ -z "$(list_gone_entries "$kernel_pin_entry")" ]; then release_path /etc/kernel/cmdline; fi
        if ! grep -q -s -e '^pvegen_parameters=' /etc/sysconfig/grub2; then release_path /etc/sysconfig/grub2; fi
    fi
    report_pending_reboot
}

# is_outdated initramfs|boot-entries: returns whether these boot files have yet to be updated.
is_outdated() {
    [ -e "$state_dir/pending/$1" ] || { ! is_changing && is_word "$1" "$touched"; }
}

# has_boot_entries PARAMETERS: returns false if a default boot entry lacks one of the parameters.
has_boot_entries() {
    if [ -z "$1" ]; then return 0; fi
    has_grub_entry "$1" && [ -z "$(list_present_entries | while read -r _ entry_name entry_state _ entry_parameters; do
        if [ "$entry_name $entry_state" = 'default linux' ]; then list_missing_words "$1" "$entry_parameters"; fi
    done)" ]
}

# has_grub_entry PARAMETERS: returns false if the node boots by /boot/grub/grub.cfg, and no entry there has them all.
has_grub_entry() {
    if [ -z "$1" ] || [ -n "$(get_boot_tool)" ]; then return 0; fi
    grep -s -E -e '^[[:space:]]*linux(16|efi)?[[:space:]]' /boot/grub/grub.cfg | sed 's/$/ /' | grep -q -F -e " $1 "
}

# get_entries_command: prints the command that writes the boot entries.
get_entries_command() {
    set -- "$(get_boot_tool)"
    if [ -n "$1" ]; then printf '%s refresh\n' "$1"; else echo update-grub; fi
}

# get_initramfs_command: prints the command that rebuilds the initramfs of each kernel. With proxmox-boot-tool, its hook
# proxmox-boot-sync then copies them to the EFI system partitions.
get_initramfs_command() {
    if command -v make-initrd >/dev/null; then echo make_all_initrds; else echo 'update-initramfs -u -k all'; fi
}

# describe_update_boot_files NAME COMMAND...: describes the update of the initramfs or the boot entries, for a plan.
describe_update_boot_files() {
    describe_run "$@"
}

# report_pending_reboot: reports the changes that are not in effect yet, and sets $reboot_reasons.
report_pending_reboot() {
    reboot_reasons=$(list_reboot_reasons | paste -s -d ' ' -)
    if [ -n "${awaited_kernel:-}" ]; then reboot_reasons=$awaited_kernel${reboot_reasons:+ $reboot_reasons}; fi
    if [ -z "$reboot_reasons" ] || [ "$reboot_reasons" = "${reported_reasons:-}" ]; then return 0; fi
    reported_reasons=$reboot_reasons
    case $call in
        verify) failed {{ fault("kernel.reboot", found=v("$reboot_reasons")) }} help {{ m("kernel.reboot_do") }} ;;
        rollback) point ok {{ m("kernel.reboot", found=v("$reboot_reasons")) }} ;;
        *) report_task {{ fault("kernel.reboot", found=v("$reboot_reasons")) }} {{ m("kernel.reboot_todo") }} ;;
    esac
}
