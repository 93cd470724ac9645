say() {
    printf '%s\n' "$@"
}

refuse() {
    say "Nothing was changed: $1" >&2
    exit 78
}

fail() {
    say "$@" >&2
    exit 1
}

# hide_credentials: copies APT's output or a command, without the user and password of any URL. It does not buffer.
hide_credentials() {
    sed -u 's|://[^ ]*@|://(hidden)@|g'
}

# format_command ACTION: prints the command line for it.
format_command() {
    say "sh update.sh $1${source_dir:+ $source_dir}"
}

# join_lines SEPARATOR: prints the standard input as one line.
join_lines() {
    awk -v separator="$1" 'NF { printf "%s%s", count++ ? separator : "", $0 } END { if (count) print "" }'
}

# print_marker WORD...: prints a line for `pvegen update`, which reads no other text. Other callers get none.
print_marker() {
    [ -z "${PVEGEN_MARKERS:-}" ] || say "pvegen-$*"
}

# confirm REASON: asks the administrator.
confirm() {
    if [ -n "${PVEGEN_MARKERS:-}" ]; then say "$1"; else printf '%s Type yes to go on: ' "$1"; fi
    print_marker question
    read -r answer
    [ -t 0 ] || say ''
    [ "$answer" = yes ] || refuse 'not confirmed.'
}

# wait_for SECONDS WHAT COMMAND...: repeats the command until it succeeds. The limit includes the time that it takes.
wait_for() {
    wait_deadline=$(($(read_uptime) + $1)) wait_notice="Waiting for $2 ..."
    shift 2
    until "$@" >/dev/null; do
        [ "$(read_uptime)" -lt "$wait_deadline" ] || return 1
        [ -z "$wait_notice" ] || say "$wait_notice" >&2
        wait_notice=''
        sleep 1
    done
}

# read_uptime: prints seconds that, unlike the clock, do not jump when the time service starts.
read_uptime() {
    cut -d . -f 1 /proc/uptime
}

# follow_log: shows the output of the installation until it ends.
follow_log() {
    process=$(systemctl show -p MainPID --value "$unit")
    if [ "${process:-0}" -gt 0 ]; then
        tail -n +1 -f --pid="$process" "$log"
    else
        cat "$log"
    fi | hide_credentials
}
