# print_records: prints "record STEP KEY [VALUE]" for each host setting that a node script has recorded, and that a
# script without it would undo. Their values come from an earlier description. Of files, only the paths are printed.
print_records() {
    # Older probes printed no records. This fact tells the importer that they are here.
    fact reads records
    # A store is named after its cluster. The one that was used last comes first.
    # shellcheck disable=SC2012 # these names have no special characters
    ls -t /var/lib/pvegen/*/index 2>/dev/null | while read -r store_index; do
        store=${store_index%/index}
        fact store "${store##*/}"
        [ ! -e "$store/paths" ] || print_recorded_paths "$store" || fact record store "$store/paths"
        [ ! -e "$store/entries" ] || print_recorded_entries "$store" || fact record store "$store/entries"
    done
    print_described_access | sort -u | sed 's/^/described-access /'
}

# print_described_access: prints the users, tokens and permissions that a node script would name if it lacked them.
print_described_access() {
    {
        cat /etc/pve/pvegen-described /var/lib/pvegen/*/described
        sed -n '/^    set_described_objects <</,/^END$/p' /var/lib/pvegen/*/newest.sh
    } 2>/dev/null | grep -E '^(user|token|acl)/'
}

# print_recorded_paths STORE: prints the records of the files that the steps with an undo have written. Those of the
# login steps only follow from their entries.
print_recorded_paths() {
    recorded_paths=$(awk -v steps=' {{ undo_steps }} ' '
        $1 ~ /^(accounts|root-keys|password-login)$/ { next }
        index(steps, " " $1 " ") { print $1, substr($0, index($0, " /") + 1) }
    ' "$1/paths") || return 1
    printf '%s\n' "$recorded_paths" | sort -u | while read -r recorded_step recorded_path; do
        case $recorded_step:$recorded_path in
            : | kernel:/etc/kernel/cmdline) ;; # GRUB's settings have the same parameters
            kernel:* | sysctl:*)
                print_written_settings "$recorded_path" "$1/written$recorded_path" 2>/dev/null ||
                    fact record files "$recorded_path"
                ;;
            *) fact record "$recorded_step" "$recorded_path" ;;
        esac
    done
}

# print_written_settings PATH COPY: prints the records in the store's copy of a file of the step kernel or sysctl. A
# value is withheld if its name suggests a credential.
print_written_settings() {
    awk -v path="$1" '
        function print_setting(kind, setting) {
            if (tolower(setting) ~ /(key|secret|password|token)[= ]/) sub(/[= ].*/, "", setting)
            else if (kind != "sysctl") setting = setting " known"
            print "record", kind, setting
        }
        /^#/ || !NF { next }
        path ~ /sysctl/ { sub(/ = /, " "); print_setting("sysctl", $0) }
        path ~ /modules-load/ { print_setting("module", $1) }
        path ~ /modprobe/ && $1 == "blacklist" { print_setting("blacklist", $2) }
        path ~ /modprobe/ && $1 == "options" { for (i = 3; i <= NF; i++) print_setting("module-option", $2 "." $i) }
        sub(/^pvegen_parameters=\047/, "") && sub(/\047$/, "") {
            for (i = 1; i <= NF; i++) print_setting("parameter", $i)
        }
    ' "$2"
}

# print_recorded_entries STORE: prints the records of the store's list "entries".
print_recorded_entries() {
    recorded_entries=$(cut -d ' ' -f 1,2 "$1/entries") || return 1
    printf '%s\n' "$recorded_entries" | while read -r recorded_step recorded_key; do
        case $recorded_step:$recorded_key in
            : | kernel:* | sysctl:* | accounts:*/*) ;; # printed with their files and accounts
            accounts:*) print_recorded_account "$1" "$recorded_key" ;;
            root-keys:*) print_recorded_root_key "$recorded_key" ;;
            files:* | apt-files:*) fact record "$recorded_step" "${recorded_key%%|*}" ;;
            units:*) fact record units "$recorded_key" "$(get_service_state "$recorded_key")" ;;
            install:*) fact record install "$recorded_key" "$(get_package_state "$recorded_key")" ;;
            password-login:*)
                ! grep -q -s -e '^# BEGIN pvegen .*: password login$' /etc/ssh/sshd_config /etc/openssh/sshd_config ||
                    fact record password-login disabled
                ;;
            *) fact record "$recorded_step" "$recorded_key" ;;
        esac
    done
}

# print_recorded_account STORE NAME: prints the account, with only those of its keys and groups that are recorded.
print_recorded_account() {
    list_regular_accounts | cut -d ' ' -f 1 | grep -q -x -F -e "$2" || return 0
    print_linux_account "$2" | awk -v name="$2" '
        !is_fact { if ($1 == "accounts") is_recorded[$2]; next }
        $3 ~ /^(key|shared|group)$/ {
            entry = name "/" ($3 == "group" ? "group" : "key") "/" $4
            if (!(entry in is_recorded)) next
            print "record accounts", entry
        }
        $3 == "uid" || $4 == "with-access" { print "record accounts", name }
        { print }' "$1/entries" is_fact=1 -
}

# print_recorded_root_key FINGERPRINT: prints the record of one of root's keys, if it can still log in.
print_recorded_root_key() {
    root_keys=${root_keys:-$(print_user_keys root)}
    printf '%s\n' "$root_keys" | awk -v key="$1" '
        $2 == key && $1 == "cluster" { sub(/^cluster /, ""); print "record root-keys", $0 }
        $2 == key && $1 ~ /^(own|shared)$/ { print "record root-keys", key }'
}

# get_service_state UNIT: prints the state of [[service]] that the unit has, or nothing if it has none of them.
get_service_state() {
    systemctl show -p UnitFileState,ActiveState,Type -- "$1" 2>/dev/null | awk -F = '
        { unit[$1] = $2 }
        END {
            is_active = unit["ActiveState"] ~ /^(active|activating|reloading)$/
            if (!("ActiveState" in unit)) exit
            if (unit["UnitFileState"] == "masked") print (is_active ? "" : "masked")
            else if (unit["UnitFileState"] == "enabled") print (is_active || unit["Type"] == "oneshot" ? "running" : "")
            else if (!is_active) print "stopped"
            else print (unit["UnitFileState"] == "disabled" ? "" : "running")
        }'
}

# get_package_state NAME: prints the key of [packages] that describes the package as it is.
get_package_state() {
    if [ -e /etc/altlinux-release ]; then
        rpm -q -- "$1"
    else
        dpkg-query -s -- "$1" | grep -q -e '^Status: .* installed$'
    fi >/dev/null 2>&1 && echo install || echo remove
}
