# --- The accounts and keys on which the login of this run depends

# is_login_account NAME: returns whether the administrator of this run depends on the account. verify changes nothing,
# so it has nobody to protect.
is_login_account() {
    [ "$call" != verify ] && print_login 2>/dev/null | grep -q -x -F -e "account $1"
} 2>/dev/null

# is_login_key NAME FINGERPRINT: returns whether the administrator of this run may depend on this key of the account.
is_login_key() {
    if [ "$call" = verify ]; then return 1; fi
    key_login=$(print_login)
    key_use=$(printf '%s\n' "$key_login" | awk -v name="$1" -v key="$2" '
        $1 != "ssh" || $2 != name { next }
        index($0 " ", " " key " ") { print "certain"; exit }
        $3 ~ /^(unknown|relayed)$/ { print "possible"; exit }')
    case $key_use in
        certain) return 0 ;;
        possible) ! is_relayed_from_console "$key_login" ;;
        *) return 1 ;;
    esac
}

# leave_access --fault ID TEXT ADVICE: reports a change of access that this run must not, or cannot, make. It fails, so
# that an undo keeps its record.
leave_access() {
    case $call in
        check | apply) point 'not ok' "$3" "TODO by hand: $4" ;;
        *) failed "$1" "$2" "$3" help "$4" ;;
    esac
    return 1
}

# spare_login_account NAME CHANGE: reports that the change is left out, because it could lock out the administrator.
spare_login_account() {
    leave_access --fault "login.account|name=$1|change=$2" "account $1 started this run, so this change is left out: $2" 'repeat this from a login of root or of another account'
}

