# ---------------------------------------------------------------------------
# CHAPTER shared-awk_users 3e0b79d7411557b47e3e344d358588d55264047901bc7b1d2caccacf9a89f370

# awk_users: skips all lines that are not entries. For the rules that follow it, $0 is "TYPE:FIELD:FIELD..." without the
# blanks around the fields, and without a user's second factor (parse_user_config in PVE::AccessControl).
# shellcheck disable=SC2016 # awk text
awk_users='
    /[ \t\r]/ { gsub(/[ \t\r]*:[ \t\r]*/, ":"); gsub(/^[ \t]+|[ \t\r]+$/, "") }
    !/^(user|token|group|role|pool|acl):/ { next }
    match($0, /^[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:[^:]*:/) { $0 = substr($0, 1, RLENGTH - 1) }
'

