# --- Deleted kernel settings that stay in effect, because somebody else's file has them too. That file is never edited.
# A setting is "blacklist MODULE", "options MODULE OPTION", "module MODULE" or "parameter WORD".

# warn_of_kept_settings DESCRIBED-SETTING...: names those files. Sets $is_initramfs_current if that is all that changes
# for modprobe. The files that this run changes, which $candidates lists, do not count.
warn_of_kept_settings() {
    is_initramfs_current=''
    if [ "$phase" != want ] || [ "$call" = verify ]; then return 0; fi
    kept_settings=$({ printf 'described %s\n' "$@" && list_kernel_settings; } |
        changed=$line_break$(printf '%s\n' "${candidates:-}" | cut -d '|' -f 1)$line_break awk '
        { file = $1; setting = substr($0, length($1) + 2); if (setting != "") all[setting] }
        file == "described" { is_described[setting] = 1; next }
        file ~ /pvegen[.](conf|cfg)$/ { is_ours[setting] = 1; next }
        !index(ENVIRON["changed"], "\n" file "\n") { others[setting] = others[setting] file " " setting "\n" }
        END {
            for (setting in all) {
                if (is_ours[setting] == is_described[setting]) continue
                if (is_ours[setting] && setting in others) printf "%s", others[setting]
                else if (setting ~ /^(blacklist|options) /) print "rebuild"
            }
        }' | sort -u)
    for_each_line warn_of_kept_setting "$kept_settings"
}

# warn_of_kept_setting 'PATH SETTING': names the file that keeps one setting in effect. The last line may be "rebuild".
warn_of_kept_setting() {
    case $1 in
        rebuild) is_initramfs_current='' && return 0 ;;
        *' parameter '*) if is_changing; then note_kept_parameter "${1##* }"; fi ;;
        *' blacklist '* | *' options '*) is_outdated initramfs || is_initramfs_current=yes ;;
    esac
    note_warning "${1%% *} has this deleted setting too, so it stays in effect: ${1#* }. To end it, remove it from that file."
}

# list_kernel_settings: prints "FILE SETTING" for the settings of all files.
list_kernel_settings() {
    read_modprobe_settings | awk '{ print $1, ($3 == "blacklist" ? "blacklist " $2 : "options " $2 " " $3) }'
    for modules_file in /etc/modules /etc/modules-load.d/*.conf /usr/lib/modules-load.d/*.conf; do
        if [ "$(readlink "$modules_file")" = ../modules ]; then continue; fi
        awk '/^[A-Za-z0-9]/ { gsub(/-/, "_"); print FILENAME, "module", $1 }' "$(existing "$modules_file")"
    done
    for own_parameter in $(get_described_parameters); do
        printf '%s parameter %s\n' zz-pvegen.cfg "$own_parameter"
        for parameter_file in /etc/default/grub /etc/default/grub.d/*.cfg; do
            if [ "$(get_boot_loader)" = systemd-boot ]; then parameter_file=$state_dir/first/etc/kernel/cmdline; fi
            sed '/^ *#/d; /^pvegen_parameters=/d' "$(existing "$parameter_file")" | tr " \"'" '[\n*]' |
                grep -q -x -F -e "$own_parameter" || continue
            printf '%s parameter %s\n' "${parameter_file#"$state_dir/first"}" "$own_parameter"
        done
    done
}

