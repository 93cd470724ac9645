# is_harmless_parameter(NAME) returns whether a kernel parameter of this name is known to hold no secret.
# shellcheck disable=SC2016 # awk text
awk_kernel_parameters='
function is_harmless_parameter(name) {
    return name ~ ("^((intel_|amd_)?iommu|iommu[.][a-z]+|pcie_(acs_override|aspm|port_pm)|pci|video|nomodeset|nofb" \
        "|initcall_blacklist|modprobe[.]blacklist|module_blacklist|vfio_pci[.][a-z0-9_]+|console|consoleblank" \
        "|vfio_iommu_type1[.][a-z_]+|(kvm|kvm_intel|kvm_amd|i915|nvme_core|usbcore|zswap|cpufreq)[.][a-z_]+" \
        "|(default_)?hugepages(z)?|transparent_hugepage|isolcpus|nohz_full|rcu_nocbs|(intel|amd)_pstate|nosmt" \
        "|(processor|intel_idle)[.]max_cstate|mitigations|split_lock_detect|nmi_watchdog|panic|rootdelay" \
        "|ipv6[.]disable|libata[.]force|clocksource|tsc|numa_balancing|systemd[.]unified_cgroup_hierarchy)$")
}
'

# get_described_parameters: prints the kernel parameters that a node script has configured.
get_described_parameters() {
    sed -n "s/^pvegen_parameters='\(.*\)'\$/\1/p" /etc/default/grub.d/zz-pvegen.cfg /etc/sysconfig/grub2 2>/dev/null
}

# list_missing_words WORDS TEXT: prints each of WORDS that is not a word of TEXT.
list_missing_words() {
    words=$1 text=$2 awk 'BEGIN {
        for (i = split(ENVIRON["text"], word); i; i--) has[word[i]]
        count = split(ENVIRON["words"], word)
        for (i = 1; i <= count; i++) if (!(word[i] in has)) print word[i]
    }'
}

# read_modprobe_settings: prints "FILE MODULE blacklist" and "FILE MODULE OPTION" for modprobe's configuration. A file
# hides those of the same name in later directories (conf_files_insert_sorted in libkmod-config.c).
read_modprobe_settings() {
    find /etc/modprobe.d/ /run/modprobe.d/ /usr/local/lib/modprobe.d/ /lib/modprobe.d/ -maxdepth 1 -name '*.conf' \
        2>/dev/null | awk -F / '
        seen[$NF]++ { next }
        {
            while ((getline line <$0) > 0) {
                while (sub(/\\$/, "", line) && (getline rest <$0) > 0) line = line rest
                count = split(line, word, " ")
                gsub(/-/, "_", word[2])
                if (word[1] == "blacklist") print $0, word[2], "blacklist"
                for (i = 3; word[1] == "options" && i <= count; i++) print $0, word[2], word[i]
            }
            close($0)
        }'
}

# get_module_settings MODULE: prints the module's options, and "blacklist" if it is blacklisted, in one sorted line.
get_module_settings() {
    read_modprobe_settings | awk -v module="$1" '$2 == module { print $3 }' | sort -u | paste -s -d ' ' -
}

# list_reboot_reasons: prints the name of each parameter and module whose change is waiting for a reboot. If
# there is none, it prints /boot if the initramfs or the default boot entry has changed in another way.
list_reboot_reasons() {
    [ -r /run/pvegen/kernel ] || return 0
    boot_kept=$(sed -n 's/^kept //p' /run/pvegen/kernel)
    while read -r boot_note boot_subject boot_settings; do
        case $boot_note in
            parameters)
                # The parameters that are no longer described, except those that the kernel does not have anyway.
                boot_removed=$(list_missing_words "$boot_subject $boot_settings" \
                    "$(get_described_parameters) $boot_kept")
                list_missing_words "$boot_removed" "$(list_missing_words "$boot_removed" "$(cat /proc/cmdline)")"
                ;;
            updated) list_missing_words "$(get_described_parameters)" "$(cat /proc/cmdline)" ;;
            kept) ;;
            interrupted) echo /boot ;;
            entry | initramfs) printf '%s\n' "=$boot_note=$boot_subject" ;;
            *)
                if grep -q -e "^$boot_subject " /proc/modules &&
                    [ "$(get_module_settings "$boot_subject")" != "$boot_settings" ]; then echo "$boot_subject"; fi
                ;;
        esac
    done </run/pvegen/kernel | awk -F = '
        # A line is a reason, NAME[=VALUE], or a note, "=entry=CHECKSUM" or "=initramfs=".
        $1 != "" && !seen[$1]++ { print $1; is_named = 1 }
        $1 == "" && $2 == "initramfs" { is_rebuilt = 1 }
        $1 == "" && $2 == "entry" { last = $3; if (first == "") first = $3 }
        END { if (!is_named && (is_rebuilt || first != last)) print "/boot" }'
}

