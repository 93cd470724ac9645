# --- A run: its lock, its log, its commands, its receipt

# take_lock [SECONDS]: keeps other runs from changing this node. With SECONDS it waits that long for one that does.
# A run frees the lock at its end; if it is killed, the command that it was running holds the lock until that ends.
take_lock() {
    command -v flock >/dev/null || refuse {{ m("lock.no_flock") }}
    private_directories /run/pvegen
    # The file is tried first, for an exec that fails would end the shell without our message.
    true >>/run/pvegen/lock || refuse {{ m("lock.failed") }}
    exec 9>>/run/pvegen/lock
    trap 'flock -u 9' EXIT
    if flock -n 9; then return 0; fi
    lock_held={{ m("lock.held") }}$(lock_holder)
    if [ "${1:-0}" = 0 ]; then refuse "$lock_held"; fi
    announce {{ m("text.waits", what=v("$lock_held"), seconds=v("$1")) }}
    flock -w "$1" 9 || refuse "$lock_held"
}

# private_directories PATH...: makes those that are missing, and refuses any that others than root can write to.
private_directories() {
    (umask 077 && mkdir -p "$@") || refuse {{ m("lock.no_place", paths=v("$*")) }}
    if [ -n "$(others_write "$@")" ]; then refuse {{ m("lock.planted", paths=v("$*")) }}; fi
}

# begin_changes: opens the log and the store. From here on the node may be changed, and all that is said is logged.
begin_changes() {
    private_directories /var/log/pvegen
    log_file=/var/log/pvegen/$cluster.log
    { [ ! -L "$log_file" ] && true >>"$log_file"; } || refuse {{ m("log.failed") }}
    private_directories /var/lib/pvegen
    log=$log_file
    exec 8>>"$log"
    printf '\n# %s %s %s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$node" "$call${overwrite:+ --overwrite}" >&8
    # A network that waits for the next boot gives way to a run that includes the step "bridge".
    if [ -e "$switch/is-for-reboot" ] && comes_to bridge; then
        end_switch
        remark {{ m("switch.cancelled") }}
    fi
    open_store
    forget_receipts
    if [ "$call" = apply ]; then remember_build; fi
}

# run WHAT COMMAND...: runs it and returns its exit status. Its output is logged; $run_output has the last lines.
run() {
    run_what=$1
    shift
    # The output goes to a file: a pipe would break if we are killed. Without room for a file it is thrown away.
    run_file=$(mktemp /run/pvegen/output.XXXXXX 2>/dev/null) || run_file=/dev/null
    tell_command "$run_file" "$@"
    "$@" </dev/null >"$run_file" 2>&1 8>&-
    run_status=$?
    run_output=$(tail -n 5 "$run_file")
    if [ -n "$run_output" ]; then out "$(margin '    #   ' "$(cat "$run_file")")" lines; fi
    if [ "$run_file" != /dev/null ]; then rm -f "$run_file"; fi
    if [ "$run_status" != 0 ]; then note {{ m("run.status", what=v("$run_what"), status=v("$run_status")) }}; fi
    return "$run_status"
}

# forget_receipts [verify]: removes earlier receipts, or those of verify alone, so that a killed run leaves no old "ok".
forget_receipts() {
    rm -f "/var/log/pvegen/$cluster.${1:-}"*receipt* 2>/dev/null
}

# write_receipt STATUS: writes the receipt to $receipt_to, and prints its digest. It runs in a subshell.
write_receipt() {
    umask 077
    # It has no control characters, and no blanks at the ends of lines: copying the text may lose those.
    receipt_text=$(receipt_lines "$1" | tr -d '\000-\011\013-\037\177' | sed 's/ *$//')
    receipt_sum=$(printf '%s\n' "$receipt_text" | sha256sum | short_digest)
    if [ -z "$receipt_sum" ]; then return 1; fi
    mkdir -p "${receipt_to%/*}/" || return 1
    if [ -n "$(others_write "${receipt_to%/*}/.")" ]; then return 1; fi
    receipt_new=$receipt_to.new.$$ # verify takes no lock, so several may write at a time
    trap 'rm -f "$receipt_new"' EXIT
    printf '%s\n' "$receipt_text" "digest $receipt_sum" >"$receipt_new" || return 1
    replace "$receipt_new" "$receipt_to" && printf '%s\n' "$receipt_sum"
}
