# ---------------------------------------------------------------------------
# Options in Ceph's configuration database. Options that are not described are left unchanged.
# The options of the database, and those of ceph.conf, are read as records "SECTION NAME VALUE".
# CHAPTER ceph-config {{ digest }}
{!# report_outcome tests that the command has worked. In awk, appending "" forces a text comparison. #!}

# want_ceph_setting SECTION NAME VALUE: ensures that the database has this value, and that ceph.conf has no other.
want_ceph_setting() {
    if [ "$phase" = need ]; then return 0; fi
    thing={{ m("ceph.setting", section=v("$1"), name=v("$2")) }}
    setting_section=$1 setting_name=$2 setting_value=$3
    in_its_cluster "$thing" && can_use_ceph || return 0
    if has_ceph_monitor && ! read_ceph_settings; then
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
    elif is_ceph_setting_stored; then
        same "$thing"
    elif change_thing timeout 300 ceph -c /etc/pve/ceph.conf config set "$@"; then
        report_outcome is_ceph_setting_stored
    fi
    if [ "$1" = global ]; then warn_of_specific_settings; fi
    actual=$(read_ceph_conf | list_overriding_settings "$@")
    if [ -n "$actual" ]; then
        leave_to_people {{ fault("ceph.setting_overridden", section=v("$1"), name=v("$2")) }} "$thing" \
            {{ m("ceph.setting_overridden_todo") }} {{ m("ceph.setting_overridden_do") }} false
    fi
}

# warn_of_specific_settings: warns of each section that overrides the global option, as after a moved line.
warn_of_specific_settings() {
    for specific_section in $(printf '%s\n' "${ceph_settings:-}" | awk -v name="$setting_name" \
        -v wanted="$setting_value" "$awk_ceph_value"'
        $1 ~ /^(mon|mgr|osd|mds)$/ && $2 == name && normalize_value($3) != wanted "" { print $1 }'); do
        note_warning {{ m("ceph.setting_specific", section=v("$specific_section"), name=v("$setting_name")) }}
    done
}

# read_ceph_settings: sets $ceph_settings to the records of list_ceph_settings; fails if Ceph does not answer.
read_ceph_settings() {
    has_answer ceph_settings || { ceph_settings=$(list_ceph_settings) && remember_answer ceph_settings; }
}

# is_ceph_setting_stored: returns whether the database has $setting_value. Sets $thing_lacks to the difference.
is_ceph_setting_stored() {
    stored_value=''
    if has_ceph_monitor && read_ceph_settings; then
        stored_value=$(printf '%s\n' "$ceph_settings" | awk -v section="$setting_section" -v name="$setting_name" \
            "$awk_ceph_value"'$1 == section && $2 == name { print normalize_value($3) }')
    fi
    thing_lacks="${stored_value:+-$setting_name=$stored_value$line_break}+$setting_name=$setting_value"
    [ "$stored_value" = "$setting_value" ]
}

# list_overriding_settings SECTION NAME VALUE <OPTIONS: prints the options of read_ceph_conf that give a daemon of the
# section another value. Any line of the file takes precedence over the database (CONF_FILE and CONF_MON in config.h).
list_overriding_settings() {
    awk -v section="$1" -v name="$2" -v wanted="$3" "$awk_ceph_value"'
        $2 == name && (section == "global" || $1 == "global" || index($1 ".", section ".") == 1) {
            value = substr($0, length($1 $2) + 3)
            sub(/ *;.*/, "", value)
            gsub(/["\047]/, "", value)
            if (wanted ~ /^(true|false)$/ && value ~ /^[0-9]+$/) value = value + 0 ? "true" : "false"
            if (normalize_value(value) != wanted "") print "[" $1 "] " name " = " value
        }'
}

# awk_ceph_value: defines normalize_value(TEXT), which returns a size such as 8G in bytes (strict_iecstrtoll in Ceph),
# a number without trailing zeros, and other text in lower case.
awk_ceph_value='
    function normalize_value(text,    size, power) {
        if (text ~ /^[0-9]+[KMGT]i?B?$/) {
            match(text, /[KMGT]/)
            size = substr(text, 1, RSTART - 1)
            for (power = index("KMGT", substr(text, RSTART, 1)); power > 0; power--) size *= 1024
            return sprintf("%.0f", size)
        }
        if (text !~ /^[0-9]*[.][0-9]+$/) return tolower(text)
        text = sprintf("%.6f", text)
        sub(/[.]?0+$/, "", text)
        return text
    }
'
