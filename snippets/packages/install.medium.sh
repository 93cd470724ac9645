# --- Installing from the medium of --medium. It is tried first, because an air-gapped node would wait for timeouts.
# $medium_dir is its folder, and $apt_dir has APT's temporary lists. During the trial, reject_packages only remembers a
# fault, in $medium_fault_id and its companions.
{!# A medium is an offline copy of the repositories. want_packages has set $missing_packages and $unwanted_packages,
    the packages to install and to remove. need_safe_simulation sets $package_changes, and calls
    need_suitable_medium. APT's output is in $apt_output, and its errors are in $actual. $plan_from is the file of
    --plan. #!}

# call_lacks_packages: the command lacks-packages, whose status tells all_nodes.sh whether this node needs the medium.
call_lacks_packages() {
    phase=need
    step_install
    [ -n "${missing_packages:-}" ]
}

# try_medium: simulates the change with the medium alone. If that is safe, it sets $uses_medium. Otherwise the temporary
# lists are for the node's repositories again.
try_medium() {
    uses_medium='' medium_fault_id=''
    if [ -z "${medium_dir:-}" ] || [ -z "$missing_packages" ]; then return 0; fi
    is_trying_medium=yes
    if read_medium_lists; then need_safe_simulation; else reject_medium "$actual"; fi
    is_trying_medium=''
    if [ -n "$medium_fault_id" ]; then
        restore_apt_sources
        return 0
    fi
    uses_medium=yes
    medium_date=$(sed -n 's/^Date: //p' "$apt_dir"/lists/*Release | date -u -f - +%F 2>/dev/null | sort | tail -n 1)
}

# is_medium_on_trial: returns whether try_medium is running.
is_medium_on_trial() {
    [ -n "${is_trying_medium:-}" ]
}

# reject_medium ERRORS: reports that APT cannot use the medium.
reject_medium() {
    unusable_advice={{ m("packages.not_on_medium_do", cluster=v("$cluster")) }}
    private_folder=$(find_private_folder "$medium_dir" "$1")
    if [ -n "$private_folder" ]; then
        unusable_advice={{ m("packages.private_medium_do", path=v("$private_folder")) }}
    elif [ "$(classify_apt_errors "$1")" = future ]; then
        unusable_advice=$(print_apt_advice "$1" '')
    fi
    unfetched_files=$(printf '%s\n' "$1" | grep -e '^E: Failed to fetch' | sed -n 1,2p)
    reject_packages {{ fault("packages.medium_unusable") }} "$unusable_advice" "${unfetched_files:-$1}"
}

# need_suitable_medium: requires that the medium on trial has the planned versions in intact files, and returns whether
# it has. For a local file, APT's download only compares the checksum.
need_suitable_medium() {
    if ! is_medium_on_trial; then return 0; fi
    if [ -n "$(list_unplanned_packages)" ]; then
        reject_packages {{ fault("packages.medium_unplanned") }} {{ m("plan.again_do", again=v("$again")) }} "$(format_package_changes)"
        return 1
    fi
    # shellcheck disable=SC2046 # one argument for each package
    query_apt -o Debug::NoLocking=true -o "Dir::Cache::archives=$apt_dir/lists" --download-only -y install \
        $(print_apt_arguments "$missing_packages" "$unwanted_packages") && return 0
    reject_medium "$(printf '%s\n' "$apt_output" | grep -e '^E:')"
    return 1
}

# list_unplanned_packages: prints how $package_changes differ from the plan of --plan. need_plan reports a damaged one.
list_unplanned_packages() {
    [ -f "$plan_from" ] && read_plan || return 0
    compare_with_plan "$(format_change packages install "$(format_package_changes)" change_packages)"
}

# reject_packages --fault ID TEXT ADVICE [FOUND]: reports a failed requirement, or stops apply before APT changes
# anything. A fault of the medium is held back until the node's repositories have failed too.
reject_packages() {
    if is_medium_on_trial; then
        medium_fault_id=$2 medium_fault=$3 medium_advice=$4 medium_errors=${5:-}
        return 0
    fi
    if [ "${medium_fault_id:-$2}" != "$2" ]; then
        report_package_fault "$medium_fault_id" "$medium_fault" "$medium_advice" "$medium_errors"
    fi
    report_package_fault "$2" "$3" "$4" "${5:-}"
}

# report_package_fault ID TEXT ADVICE FOUND: reports one fault for reject_packages.
report_package_fault() {
    if [ "$phase" = need ]; then
        need_failed --fault "$1" "$2" "$3" '' "$4"
    else
        note "id: $1"
        stop "$2" "$3" "$4"
    fi
}
