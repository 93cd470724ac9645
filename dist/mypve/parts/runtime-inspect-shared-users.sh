# awk_users: skips all lines that are not entries. For the rules that follow it, $0 is "TYPE:FIELD:FIELD..." without the
# blanks around the fields, and without a user's second factor (parse_user_config in PVE::AccessControl).
# shellcheck disable=SC2016 # awk text
awk_users='
    /[ \t\r]/ { gsub(/[ \t\r]*:[ \t\r]*/, ":"); gsub(/^[ \t]+|[ \t\r]+$/, "") }
    !/^(user|token|group|role|pool|acl):/ { next }
    match($0, /^[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:/) { $0 = substr($0, 1, RLENGTH - 1) }
'

# read_user_entries: prints the entries of awk_users for this cluster.
read_user_entries() {
    [ -r /etc/pve/user.cfg ] || return 0
    run_query awk "$awk_users"'{ print }' /etc/pve/user.cfg
}

