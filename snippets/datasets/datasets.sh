# ---------------------------------------------------------------------------
# ZFS datasets and their properties. Nothing is destroyed, unmounted or reset, and the system's datasets are refused.
# CHAPTER datasets {{ digest }}
{!# want_dataset sets $dataset_name and $dataset_pool for the other functions. #!}

# want_dataset NAME [PROPERTY=VALUE...]: creates the ZFS file system unless it exists, and sets its properties.
want_dataset() {
    if [ "$phase" = need ] && [ "$call" = verify ]; then return 0; fi
    dataset_name=$1 dataset_pool=${1%%/*}
    shift
    # The requirements are tested in both phases, because earlier steps may fill a mount point.
    if is_system_dataset "$dataset_name"; then
        refuse_dataset {{ fault("datasets.system", name=v("$dataset_name")) }} {{ m("datasets.system_do", pool=v("$dataset_pool")) }}
    elif [ "$#" -gt 0 ] && is_pool_read_by_grub "$dataset_pool"; then
        refuse_dataset {{ fault("datasets.grub", name=v("$dataset_name")) }} {{ m("datasets.grub_do") }}
    else
        dataset_type=$(get_dataset_property "$dataset_name" type)
        case $?:$dataset_type in
            0:filesystem) want_existing_dataset "$@" ;;
            0:*) refuse_dataset {{ fault("datasets.volume", name=v("$dataset_name")) }} {{ m("datasets.volume_do") }} ;;
            124:*) refuse_dataset {{ fault("datasets.no_answer", name=v("$dataset_name")) }} {{ m("datasets.no_answer_do", pool=v("$dataset_pool")) }} ;;
            *) want_new_dataset "$@" ;;
        esac
        find_stated_value sync "$@"
        expect_stated_key "zfs/$dataset_name" dataset.sync "$found_stated_value" \
            get_dataset_property "$dataset_name" sync
    fi
}

# want_implied_dataset NAME: creates the dataset of a storage, or a parent of a dataset, if its pool lacks it.
want_implied_dataset() {
    if works get_dataset_property "$1" type; then
        if [ "$phase" = want ]; then same {{ m("datasets.exists", name=v("$1")) }}; fi
    elif has_dataset_pool "${1%%/*}"; then
        want_dataset "$1"
    elif [ "$phase" = want ]; then
        # Proxmox VE imports the pool of a storage on demand, and the step "storage" tests that.
        point ok "zfs/$1" "SKIP "{{ m("datasets.pool_unavailable") }}
    fi
}

# refuse_dataset --fault ID TEXT ADVICE: reports that the dataset cannot be made as described.
refuse_dataset() {
    if [ "$phase" = need ]; then
        need_failed "$@"
    elif [ "$call" = verify ]; then
        failed "$1" "$2" "$3" help "$4"
    else
        stop "$3" "$4"
    fi
}

# query_dataset NAME PROPERTIES: prints "PROPERTY VALUE SOURCE", with tabs, for each of the comma-separated properties.
# Ends with status 124 if the pool does not respond, and with another failure if the dataset does not exist.
query_dataset() {
    read_kernel_pool_state "${1%%/*}"
    if [ "$zfs_health" = SUSPENDED ]; then return 124; fi
    dataset_rows=$(run_query limit_disk_query zfs get -H -p -o property,value,source "$2" "$1")
    dataset_status=$?
    if [ "$dataset_status" = 124 ]; then accept_failed_queries; fi # the callers report that
    if [ "$dataset_status" != 0 ]; then return "$dataset_status"; fi
    printf '%s\n' "$dataset_rows" | normalize_zfs_properties
}

# get_dataset_property NAME PROPERTY: prints its value. Fails like query_dataset.
get_dataset_property() {
    dataset_row=$(query_dataset "$1" "$2") || return
    printf '%s\n' "$dataset_row" | cut -f 2
}

# has_dataset_pool POOL: returns whether the pool is imported and responds, or an earlier step will create it.
has_dataset_pool() {
    will_provide dataset "$1" || works get_dataset_property "$1" type
}

# want_new_dataset [PROPERTY=VALUE...]: handles a dataset that does not exist.
want_new_dataset() {
    if ! has_dataset_pool "$dataset_pool"; then
        refuse_dataset {{ fault("datasets.no_pool", name=v("$dataset_name"), pool=v("$dataset_pool")) }} {{ m("datasets.no_pool_do") }}
        return 0
    fi
    if [ "$dataset_name" = "$dataset_pool" ]; then
        # The top dataset comes with its pool.
        if [ "$phase" = want ]; then want_dataset_properties "$@"; fi
        return 0
    fi
    dataset_path=$(print_dataset_mount_point "$dataset_name")
    provide dataset "$dataset_name"
    provide mount "$dataset_path"
    # ZFS would mount the dataset over the files, and hide them (the property "overlay" in zfsprops(7)).
    if [ "${dataset_path#/}" != "$dataset_path" ] && ! is_free_mount_point "$dataset_path"; then
        refuse_dataset {{ fault("datasets.mount_point", name=v("$dataset_name"), path=v("$dataset_path")) }} \
            {{ m("datasets.mount_point_do", path=v("$dataset_path"), again=v("$again")) }}
    elif [ "$phase" = want ]; then
        dataset_options=''
        for dataset_option in "$@"; do dataset_options="$dataset_options -o $dataset_option"; done
        # shellcheck disable=SC2086 # split into words
        set -- zfs create $dataset_options "$dataset_name"
        differs {{ fault("datasets.exists", name=v("$dataset_name")) }} \
            "zfs/$dataset_name" {{ m("unit.to_run", command=v("$*")) }} '' run "zfs/$dataset_name" "$@"
    fi
}

# print_dataset_mount_point NAME: prints the mount point that the dataset has or would inherit. The result does not
# start with a slash if ZFS does not mount the dataset.
print_dataset_mount_point() {
    if get_dataset_property "$1" mountpoint; then return 0; fi
    case $1 in
        */*) printf '%s/%s\n' "$(print_dataset_mount_point "${1%/*}" | sed 's|/$||')" "${1##*/}" ;;
        *) printf '/%s\n' "$1" ;;
    esac
}

# want_existing_dataset [PROPERTY=VALUE...]: tests that the dataset is mounted if it should be, and sets its properties.
want_existing_dataset() {
    if [ "$phase" = need ]; then return 0; fi
    same {{ m("datasets.exists", name=v("$dataset_name")) }}
    dataset_state=$(query_dataset "$dataset_name" canmount,mounted,mountpoint | cut -f 2 | paste -s -d ' ' -)
    case $dataset_state in
        'on '*' /'*) # it can be mounted, and has a path for that
            actual=''
            leave_to_people {{ check("datasets.mounted", name=v("$dataset_name")) }} \
                {{ m("datasets.mounted_todo") }} {{ m("datasets.mounted_do", name=v("$dataset_name")) }} \
                test "${dataset_state%% /*}" = 'on yes'
            ;;
    esac
    want_dataset_properties "$@"
}

# want_dataset_properties [PROPERTY=VALUE...]: sets each property on the dataset itself. An inherited value does not
# count, because it changes with the parent's.
want_dataset_properties() {
    for dataset_setting in "$@"; do
        dataset_key=${dataset_setting%%=*} dataset_value=${dataset_setting#*=}
        # Quotas are never inherited, so their source does not matter.
        dataset_found=$(query_dataset "$dataset_name" "$dataset_key" | awk -F '\t' '
            { print $2 ($3 ~ /^(local|received)$/ || $1 ~ /quota$/ ? "" : " (" $3 ")") }')
        if [ "$dataset_found" = "$dataset_value" ]; then
            same {{ m("disks.property", pool=v("zfs/$dataset_name"), property=v("$dataset_key"), value=v("$dataset_value"), found="") }}
            continue
        fi
        differs {{ fault("disks.property", pool=v("zfs/$dataset_name"), property=v("$dataset_key"), value=v("$dataset_value"), found=v("$dataset_found")) }} \
            "zfs/$dataset_name" {{ m("unit.to_run", command=v("zfs set $dataset_setting $dataset_name")) }} \
            "$dataset_key: ${dataset_found:--} -> $dataset_value" \
            run "zfs/$dataset_name" zfs set "$dataset_setting" "$dataset_name"
    done
}
