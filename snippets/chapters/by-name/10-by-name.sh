# ---------------------------------------------------------------------------
# Words for steps of a site's own: what pvegen's own say in other words.
# CHAPTER by-name {{ digest }}

# want_realm TYPE NAME FIXED... -- KEY=VALUE...: see want_thing.
want_realm() {
    realm_type=$1 realm_name=$2
    shift 2
    # PVE has these two by itself.
    realm_add="pvesh create /access/domains --realm $realm_name --type $realm_type"
    if is_word "$realm_name" 'pam pve'; then realm_add="pvesh set /access/domains/$realm_name"; fi
    other_do={{ m("realm.other_do", name=v("$realm_name")) }}
    want_thing "realm/$realm_name" "$realm_add" "pvesh set /access/domains/$realm_name" "type=$realm_type" "$@"
}

# want_role NAME WORD...: has the cluster keep a role of this name, with these options of pveum.
want_role() {
    want_by_pveum role "$@"
}

# want_group NAME WORD...: does the same for a group.
want_group() {
    want_by_pveum group "$@"
}

# want_user NAME WORD...: does the same for a user.
want_user() {
    want_by_pveum user "$@"
}

# want_by_pveum KIND NAME WORD...: see want_thing.
want_by_pveum() {
    by_pveum=$1 pveum_name=$2
    shift 2
    want_thing "$by_pveum/$pveum_name" "pveum ${by_pveum}add $pveum_name" "pveum ${by_pveum}mod $pveum_name" "$@"
}

# need_series SERIES: the major version of Proxmox VE is one of these.
need_series() {
    need {{ check("need.series", wanted=v("$1"), version=v("$pve_version"), not_in_id="version") }} {{ m("need.release_do", target=v("$target")) }} \
        is_word "${pve_version%%.*}" "$1"
}

# need_writable DIRECTORY...: see need_space.
need_writable() {
    need_space "$@"
}

# want_closed: an admission that is under way is told.
want_closed() {
    if [ "$phase" = want ] && [ -e /run/pvegen/sshd_config ]; then same {{ m("admit.open") }}; fi
}
