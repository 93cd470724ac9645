# --- The cluster's record of the described users of realms, and of their groups. A script without them only empties it

realm_user_record=/etc/pve/pvegen-realm-users

# read_realm_user_record: prints "user/NAME" for each such user who has existed, and "user/NAME/group/GROUP" for each
# membership that was applied. If the node's last script kept no record, all that it described counts as applied.
read_realm_user_record() {
    if [ -e "$realm_user_record" ]; then
        cat "$realm_user_record"
    elif [ -n "${last_objects:-}" ] && ! grep -q -s -e '^realm_user_record=' "$state_dir/newest.sh"; then
        printf '%s\n' "$last_objects" | awk -F / '$1 == "user" && $2 !~ /@(pam|pve)$/'
    fi
}

