# ---------------------------------------------------------------------------
# Functions that only custom steps call. pvegen's own steps use the general functions behind them.
# CHAPTER custom-steps {{ digest }}
{!# FIXED options cannot change later, and $other_do is the advice if one differs. "provide site-change" lets the
    requirements of later steps assume that the object may exist by then. #!}

# want_realm TYPE NAME FIXED... -- KEY=VALUE...: ensures that the authentication realm exists with these options. See
# want_thing.
want_realm() {
    realm_type=$1 realm_name=$2
    shift 2
    # These two realms are built in.
    realm_add="pvesh create /access/domains --realm $realm_name --type $realm_type"
    if is_word "$realm_name" 'pam pve'; then realm_add="pvesh set /access/domains/$realm_name"; fi
    other_do={{ m("realm.other_do", name=v("$realm_name")) }}
    want_thing "realm/$realm_name" "$realm_add" "pvesh set /access/domains/$realm_name" "type=$realm_type" "$@"
}

# want_role NAME WORD...: ensures that the role exists with these pveum options.
want_role() {
    want_by_pveum role "$@"
}

# want_group NAME WORD...: ensures that the group exists with these pveum options.
want_group() {
    want_by_pveum group "$@"
}

# want_user NAME WORD...: ensures that the user exists with these pveum options.
want_user() {
    want_by_pveum user "$@"
}

# want_by_pveum KIND NAME WORD...: ensures that a role, group or user exists with these pveum options. See want_thing.
want_by_pveum() {
    by_pveum=$1 pveum_name=$2
    shift 2
    provide site-change "$by_pveum/$pveum_name"
    want_thing "$by_pveum/$pveum_name" "pveum ${by_pveum}add $pveum_name" "pveum ${by_pveum}mod $pveum_name" "$@"
}

# need_series SERIES: requires one of these major versions of Proxmox VE.
need_series() {
    need {{ check("need.series", wanted=v("$1"), version=v("$pve_version"), not_in_id="version") }} {{ m("need.release_do", target=v("$target")) }} \
        is_word "${pve_version%%.*}" "$1"
}

# need_writable DIRECTORY...: requires writable directories with enough free space. See need_space.
need_writable() {
    need_space "$@"
}

# want_closed: reports a temporary root password login, if one is active.
want_closed() {
    if [ "$phase" = want ] && [ -e /run/pvegen/sshd_config ]; then same {{ m("admit.open") }}; fi
}
