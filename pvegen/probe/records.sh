# print_records: prints "record STEP KEY [VALUE]" for each host setting that a node script has recorded, and that a
# script without it would undo. Their values come from an earlier description. Of files, only the paths are printed.
print_records() {
    # Older probes printed no records. This fact tells the importer that they are here.
    fact reads records
    # A store is the node scripts' folder for one cluster. Its file "paths" lists the files that each step has written,
    # and "entries" the other settings, as "STEP KEY ...". The store that was used last comes first.
    # shellcheck disable=SC2012 # these names have no special characters
    ls -t /var/lib/pvegen/*/index 2>/dev/null | while read -r store_index; do
        store=${store_index%/index}
        fact store "${store##*/}"
        [ ! -e "$store/paths" ] || print_recorded_paths "$store" || fact record store "$store/paths"
        [ ! -e "$store/entries" ] || print_recorded_entries "$store" || fact record store "$store/entries"
    done
    print_applied_settings applied-root-login
    print_described_objects | sort -u | sed 's/^/described-access /'
    [ ! -r /etc/pve/pvegen-guests ] || print_guest_references
}

# print_guest_references: prints the references in the cluster's record, and which of them have lost their guest.
# A reference is a setting that names a guest by number. The identity is that guest's UUID or its MAC addresses.
print_guest_references() {
    awk NF /etc/pve/pvegen-guests | while read -r reference guest identity applied_value; do
        case $reference in deleted:*) continue ;; esac
        [ -n "$applied_value" ] || continue
        printf 'guest-reference %s %s\n' "$reference" "$guest"
        case $(judge_recorded_guest "$reference" "${guest#*:}" "$identity") in
            lost) printf 'lost-guest %s %s\n' "$reference" "$guest" ;;
            doubtful) printf 'doubtful-guest %s %s\n' "$reference" "$guest" ;;
            *) ;;
        esac
    done
}

# judge_recorded_guest REFERENCE NUMBER IDENTITY: prints "lost" if the guest is known to be deleted or replaced, and
# "doubtful" for a container with other MAC addresses: "pct set" without hwaddr gives it a new one (parse_lxc_network in
# PVE::LXC::Config).
judge_recorded_guest() {
    [ "$3" != none ] || return 0
    guest_lines=$(print_guest_lines /etc/pve/nodes/*/qemu-server/"$2.conf" /etc/pve/nodes/*/lxc/"$2.conf") || return 0
    if [ -z "$guest_lines" ]; then echo lost && return 0; fi
    # A place in a backup job passes to the next guest.
    case $1 in job/*:exclude) ;; job/*) return 0 ;; *) ;; esac
    [ "$3" != unknown ] || return 0
    printf '%s\n' "$guest_lines" | awk -v identity="$3" "$awk_properties$awk_guests"'
        Section != "-" || Key !~ /^(smbios1|net[0-9]+)$/ { next }
        index("," identity ",", "," tolower(get_property($0, Key == "smbios1" ? "uuid" : "hwaddr")) ",") { found = 1 }
        END { if (!found) print (GuestType == "lxc" && identity ~ /:/ ? "doubtful" : "lost") }'
}

# print_described_objects: prints the objects that a node script would remove or name if it lacked them.
print_described_objects() {
    {
        cat /etc/pve/pvegen-described /var/lib/pvegen/*/described
        list_applied_objects
    } 2>/dev/null | sed 's/^object //; s|^firewall |firewall/|' | grep -E '^[^ ]+/[^ ]+$'
}

# print_recorded_paths STORE: prints the records of the files that the steps with an undo have written. Those of the
# login steps only follow from their entries.
print_recorded_paths() {
    recorded_paths=$(awk -v steps=' {{ undo_steps }} ' '
        $1 ~ /^(accounts|root-keys|password-login|bundle)$/ { next }
        index(steps, " " $1 " ") { print $1, substr($0, index($0, " /") + 1) }
    ' "$1/paths") || return 1
    printf '%s\n' "$recorded_paths" | sort -u | while read -r recorded_step recorded_path; do
        case $recorded_step:$recorded_path in
            : | kernel:/etc/kernel/cmdline) ;; # GRUB's settings have the same parameters
            kernel:* | sysctl:*)
                print_written_settings "$recorded_path" "$1/written$recorded_path" 2>/dev/null ||
                    fact record store "$1/written$recorded_path"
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

# print_recorded_entries STORE: prints the records of the store's list "entries". A table's records.sh can define
# print_STEP_record STORE KEY, which then decides what is printed.
print_recorded_entries() {
    recorded_entries=$(cut -d ' ' -f 1,2 "$1/entries") || return 1
    printf '%s\n' "$recorded_entries" | while read -r recorded_step recorded_key; do
        record_printer=print_$(printf '%s' "$recorded_step" | tr -c 'a-z0-9' _)_record
        if command -v "$record_printer" >/dev/null; then
            "$record_printer" "$1" "$recorded_key"
        elif [ -n "$recorded_step" ]; then
            fact record "$recorded_step" "$recorded_key"
        fi
    done
}
