# is_update_unfinished: returns whether update.sh has begun an update, an upgrade or a stop, and has not ended it.
is_update_unfinished() {
    [ -e /etc/pve/pvegen-upgrade ] || [ -n "$(query_tree /etc/pve/pvegen-update)" ]
}

# is_update_script FILE: returns whether it is the update.sh of any pvegen release.
is_update_script() {
    [ -f "$1" ] && grep -q -e '^cluster=' "$1" && grep -q -x -E -e '(lock_dir|turn)=/etc/pve/pvegen-update' "$1"
}

