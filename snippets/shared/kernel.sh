# The kernel settings that take effect only after a reboot.
#
# Before a node script changes any, it notes in /run/pvegen/kernel what the running kernel was started with:
#   parameters WORD...    the described parameters at that time
#   module NAME SETTINGS  a loaded module, with the output of get_module_settings
#   updated               the boot entries have been written since
#   interrupted           the node has booted while the boot files were outdated

# get_described_parameters: prints the kernel parameters that a node script has configured.
get_described_parameters() {
    sed -n "s/^pvegen_parameters='\(.*\)'\$/\1/p" /etc/default/grub.d/zz-pvegen.cfg /etc/sysconfig/grub2 2>/dev/null
}

# list_missing_words WORDS TEXT: prints each of WORDS that is not a word of TEXT.
list_missing_words() {
    words=$1 text=$2 awk 'BEGIN {
        for (i = split(ENVIRON["text"], word); i; i--) has[word[i]]
        for (count = split(ENVIRON["words"], word); ++i <= count;) if (!(word[i] in has)) print word[i]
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

# list_reboot_reasons: prints the name of each parameter and module whose change is waiting for a reboot.
list_reboot_reasons() {
    [ -r /run/pvegen/kernel ] || return 0
    while read -r boot_note boot_subject boot_settings; do
        case $boot_note in
            parameters)
                # The parameters that are no longer described, except those that the kernel does not have anyway.
                boot_removed=$(list_missing_words "$boot_subject $boot_settings" "$(get_described_parameters)")
                list_missing_words "$boot_removed" "$(list_missing_words "$boot_removed" "$(cat /proc/cmdline)")"
                ;;
            updated) list_missing_words "$(get_described_parameters)" "$(cat /proc/cmdline)" ;;
            interrupted) echo /boot ;;
            *)
                if grep -q -e "^$boot_subject " /proc/modules &&
                    [ "$(get_module_settings "$boot_subject")" != "$boot_settings" ]; then echo "$boot_subject"; fi
                ;;
        esac
    done </run/pvegen/kernel | awk -F = '!seen[$1]++ { print $1 }'
}
