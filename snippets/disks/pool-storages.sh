# ---------------------------------------------------------------------------
# The storages of local pools. As with add_storage in the API, each node adds itself to the storage that has the name of
# its pool (PVE::API2::Storage::Config, create_or_update). Unlike add_storage, this can be repeated after an interruption.
# The preceding want_ function has set $pool_name and $pool_id, and $pool_differs if the pool is not as described.
# CHAPTER pool-storages {{ digest }}

# want_pool_storage TYPE LOCATION... -- OPTION...: ensures that this node has a storage on the preceding pool. LOCATION
# and OPTION are KEY=VALUE. An existing storage must have the same LOCATION, and keeps its other options.
want_pool_storage() {
    storage_id=$pool_name
    if [ -n "$pool_differs" ]; then return 0; fi
    if [ "$phase" = want ] && ! in_its_cluster "storage/$storage_id"; then
        conditionally want_node_in_storage "$@"
        return 0
    fi
    if ! is_new_storage "$storage_id" && ! has_storage_location "$storage_id" "type=$1" "$@"; then
        # A node that joins during this run sees the cluster's storages only after its requirements were tested.
        set -- {{ fault("disks.storage", pool=v("$pool_id"), id=v("$storage_id")) }}
        if [ "$phase" = need ]; then
            need_failed "$@" {{ m("disks.storage_do") }}
        elif [ "$call" = apply ]; then
            failed "$@" help {{ m("disks.storage_do") }}
        fi
    elif [ "$phase" = need ]; then
        return 0
    elif is_storage_on_node "$storage_id"; then
        same "storage/$storage_id"
    else
        want_node_in_storage "$@"
    fi
}

# want_node_in_storage TYPE KEY=VALUE...: handles a storage that this node lacks. The change is the same whether or not
# another node creates the storage first, so the plans of all nodes stay valid.
want_node_in_storage() {
    differs {{ fault("disks.no_storage", pool=v("$pool_id"), id=v("$storage_id")) }} \
        "storage/$storage_id" {{ m("disks.add_storage") }} '' add_node_to_storage "$storage_id" "$@"
}

# describe_add_node_to_storage ID TYPE KEY=VALUE...: describes that change for a plan.
describe_add_node_to_storage() {
    printf 'object storage/%s\n' "$1"
    print_plan_command call add_node_to_storage "$@"
}

# has_storage_location ID WORD...: returns whether the storage has each KEY=VALUE that comes before a "--".
has_storage_location() {
    storage_path=storage/$1
    shift
    for storage_word in "$@"; do
        case $storage_word in
            --) break ;;
            *=*) value_of "$storage_path" "${storage_word%%=*}" && [ "$value" = "${storage_word#*=}" ] || return 1 ;;
        esac
    done
}

# is_storage_on_node ID: returns whether the storage exists, and is for all nodes or lists this one.
is_storage_on_node() {
    if is_new_storage "$1"; then return 1; fi
    ! value_of "storage/$1" nodes || is_word "$node" "$(printf '%s\n' "$value" | tr ',;' '  ')"
}
