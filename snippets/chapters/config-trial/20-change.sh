# --- The copy is a temporary directory in /run that only root can read. Nothing else is written

# make_trial_copy RULE PREFIX PATH FUNCTION...: copies the files whose paths start with PREFIX into $trial_root, as they
# will be after this step. The function RULE prints a sed program that points the include directives to the copy.
make_trial_copy() {
    trial_root=$(mktemp -d /run/pvegen-trial.XXXXXX) || return 1
    include_rule=$("$1")
    shift
    find -L "$1"* -type f ! -name 'ssh_host_*' ! -name '*known_hosts*' -exec cp -L --parents -t "$trial_root" '{}' + ||
        return 1
    for trial_file in $(list_recorded_files "$1"); do
        rm -f "$trial_root$trial_file"
        if [ -f "$state_dir/first$trial_file" ]; then cp "$state_dir/first$trial_file" "$trial_root$trial_file"; fi
    done
    shift
    while [ "$#" -gt 0 ]; do
        { mkdir -p "$trial_root${1%/*}" && "$2" >"$trial_root$1"; } || return 1
        shift 2
    done
    find "$trial_root" -type f -exec sed -i -E -e "$include_rule" '{}' +
}

# with_broken_trial_file PATH FUNCTION: runs the function while the copy of PATH has a syntax error.
with_broken_trial_file() {
    mv "$trial_root$1" "$trial_root/intact"
    printf 'pvegen ! error\n' >"$trial_root$1"
    "$2"
    set -- "$1" "$?"
    mv "$trial_root/intact" "$trial_root$1"
    return "$2"
}

# remove_trial_copy: removes the copy.
remove_trial_copy() {
    if [ -n "$trial_root" ]; then rm -rf "$trial_root"; fi
}
