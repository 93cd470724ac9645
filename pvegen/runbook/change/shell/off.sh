# is_done_off NODE [ADDRESS]: ADDRESS is given for a node that leaves permanently, and must no longer answer.
is_done_off() {
    if is_member "$1"; then
        has_left "$1" || { ! is_up "$1" && ! is_reachable "$1"; }
    else
        [ -z "${2:-}" ] || ! ping -c 1 -W 1 "$2" >/dev/null 2>&1
    fi
}
list_blockers_off() {
    if ! is_member "$1"; then
        echo "$1 was removed from the cluster, but still answers at $2. On $1: poweroff"
    elif ! is_up "$1" && [ "$host" != "$1" ]; then
        echo "$1 is isolated from the cluster, but still running. On its console: poweroff"
    elif [ -n "$asked" ] && [ "$host" != "$1" ]; then
        echo "This is $host; step $number must be run on $1."
    fi
}
do_off() {
    echo 'Continue on another node: sh change.sh'
    run poweroff
    exit
}
