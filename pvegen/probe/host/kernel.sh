# print_kernel: prints the kernel parameters, modules and module settings that an administrator has configured.
print_kernel() {
    print_kernel_parameters
    sed 's/[#;].*//' /etc/modules /etc/modules-load.d/*.conf 2>/dev/null | while read -r module _; do
        # A list may name modules that this kernel no longer has.
        if [ -n "$module" ] && modprobe -n -q -- "$module"; then fact kernel-module "$module"; fi
    done
    read_modprobe_settings | while read -r file module setting; do
        case $file in /etc/*) ;; *) continue ;; esac
        if dpkg-query -S "$file" >/dev/null 2>&1 || rpm -q -f "$file" >/dev/null 2>&1; then continue; fi
        # Short numbers, switches and PCI IDs are harmless.
        if [ "$setting" = blacklist ]; then
            fact kernel-blacklist "$module"
        elif printf '%s\n' "$setting" | grep -q -x -E -e '[a-z0-9_]+=(-?[0-9]{1,12}|[YyNn]|([0-9a-f]{4}:[0-9a-f]{4},?)+)'; then
            fact kernel-option "$module" "$setting"
        else
            fact kernel-hidden "$module"
        fi
    done
}

# print_kernel_parameters: prints the running parameters that are also configured for the next boot, if they are known
# to be harmless, and the names of the others that have a value.
print_kernel_parameters() {
    configured=$(sed 's/^[[:space:]]*#.*//' /etc/default/grub /etc/default/grub.d/*.cfg /etc/kernel/cmdline 2>/dev/null) awk '
        BEGIN {
            configured = " " ENVIRON["configured"] " "
            gsub(/["\047\n\t]/, " ", configured)
            harmless = "(intel_|amd_)?iommu|iommu[.][a-z]+|pcie_(acs_override|aspm|port_pm)|pci|video|nomodeset|nofb" \
                "|initcall_blacklist|modprobe[.]blacklist|module_blacklist|vfio_pci[.][a-z0-9_]+|console|consoleblank" \
                "|vfio_iommu_type1[.][a-z_]+|(kvm|kvm_intel|kvm_amd|i915|nvme_core|usbcore|zswap|cpufreq)[.][a-z_]+" \
                "|(default_)?hugepages(z)?|transparent_hugepage|isolcpus|nohz_full|rcu_nocbs|(intel|amd)_pstate|nosmt" \
                "|(processor|intel_idle)[.]max_cstate|mitigations|split_lock_detect|nmi_watchdog|panic|rootdelay" \
                "|ipv6[.]disable|libata[.]force|clocksource|tsc|numa_balancing|systemd[.]unified_cgroup_hierarchy"
        }
        {
            gsub(/"[^"]*"/, "\"")
            for (i = 1; i <= NF; i++) {
                name = $i
                sub(/=.*/, "", name)
                gsub(/-/, "_", name)
                if (!index(configured, " " $i " ") || name ~ /^(root|boot)$/) continue
                if (name ~ ("^(" harmless ")$")) print "kernel-parameter", $i
                else if ($i ~ /^[a-z][a-z_.-]*=[^=]/) print "kernel-hidden", name
            }
        }' /proc/cmdline
}
