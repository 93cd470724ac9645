# --- The cluster's record of the described users of realms, and of their groups. A script without them only empties it

realm_user_record=/etc/pve/pvegen-realm-users

# read_realm_user_record: prints "user/NAME" for each such user who has existed, and "user/NAME/group/GROUP" for each
# membership that was applied.
read_realm_user_record() {
    if [ -e "$realm_user_record" ]; then
        cat "$realm_user_record"
    else
        list_realm_users_of_old_script
    fi
}

