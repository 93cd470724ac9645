# ---------------------------------------------------------------------------
# Resource pools and their storages.
# CHAPTER pools {{ digest }}
{!# $later_storages are the Ceph storages that another node adds. #!}

# want_pool NAME KEY=VALUE...: ensures that the resource pool exists. Its guests are not managed.
want_pool() {
    thing=$1
    shift
    set_pool_update_command "$thing"
    want_thing "pool/$thing" "pvesh create /pools --poolid $thing" "$pool_set" "$@"
}

# set_pool_update_command NAME: sets $pool_set to the command that changes the pool. A nested pool cannot be part of an
# API path (PVE::API2::Pool).
set_pool_update_command() {
    case $1 in
        */*) pool_set="pvesh set /pools --poolid $1" ;;
        *) pool_set="pvesh set /pools/$1" ;;
    esac
}

# want_in_pool POOL STORAGE...: ensures that these storages are in the pool. Other members are kept.
want_in_pool() {
    if [ "$phase" = need ] || ! in_its_cluster "pool/$1"; then return 0; fi
    pool=$1
    set_pool_update_command "$1"
    shift
    for pool_storage in "$@"; do
        thing={{ m("pool.storage", pool=v("$pool"), storage=v("$pool_storage")) }}
        if [ "$call" = apply ] && is_word "$pool_storage" "${later_storages:-}" && is_new_storage "$pool_storage"; then
            point ok "$thing" {{ m("thing.after", what=v("storage/$pool_storage")) }}
            continue
        fi
        # shellcheck disable=SC2086 # split into words on purpose
        make_so is_in_pool $pool_set --storage "$pool_storage"
    done
}

# is_in_pool: returns whether $pool contains $pool_storage.
is_in_pool() {
    value_of "pool/$pool" storage && is_word "$pool_storage" "$(printf '%s' "$value" | tr ',;' '  ')"
}
