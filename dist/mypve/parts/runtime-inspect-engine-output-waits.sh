# --- Waiting. A wait of more than two seconds is announced

# expect [--fault ID TEXT] CONDITION SECONDS ADVICE COMMAND...: tests the running system with the command. apply retries
# it for that many seconds. The command may set $actual to what it found.
expect() {
    if [ "$phase" != want ] || [ "$call" = check ]; then return 0; fi
    read_fault "$@"
    shift "$fault_words" # 3 with --fault, otherwise 0
    expect_what=$1 expect_within=$2 expect_hint=$3 actual=''
    shift 3
    expect_failure="$fault_text (waited $expect_within s)"
    if [ "$fault_words" = 0 ]; then
        expect_failure="after $expect_within s still not true: $expect_what"
    fi
    if [ "$call" = apply ]; then
        wait_for "$expect_what" "$expect_within" "$@" || stop "$expect_failure" "$expect_hint" "$actual"
    elif ! "$@"; then
        failed --fault "$fault_id" "$fault_text" found "$actual" help "$expect_hint"
        return 0
    fi
    same "$expect_what"
}

# wait_for WHAT SECONDS COMMAND...: works like "within", and announces a long wait.
wait_for() {
    wait_what=$1 wait_seconds=$2
    shift 2
    if within 2 "$@"; then return 0; fi
    forget_failed_queries
    announce_progress "waiting up to $wait_seconds s: $wait_what"
    within "$wait_seconds" "$@"
}

# within SECONDS COMMAND...: repeats the command every second until it succeeds. Fails after SECONDS.
within() {
    require_answers # only the failures of its own tries are forgotten
    within_left=$(($1 * 100)) within_since=''
    shift
    until "$@"; do
        forget_answers
        read -r within_now _ </proc/uptime # unaffected by changes of the system time
        # In hundredths of a second, or the wait could end a second early. The 1 keeps .08 from being read as octal.
        within_now=$((${within_now%.*} * 100 + 1${within_now#*.} - 100))
        within_since=${within_since:-$within_now} # try at least twice, even if one try is slow
        if [ $((within_now - within_since)) -ge "$within_left" ]; then return 1; fi
        forget_failed_queries
        sleep 1
    done
}

# log_command FILE COMMAND...: logs the command as a user would type it, without the wrapper that passes it text or a
# secret. On a terminal, a slow command is also shown. FILE exists while the command runs.
log_command() {
    command_file=$1
    shift
    command_text=$(as_typed "$@")
    case $1 in in_utf8 | with_[a-z_]* | show_token) command_text=${command_text#"$1 "} ;; esac
    if [ "$1" = in_utf8 ]; then command_text=$(decode_escapes "$command_text"); fi
    note "+ $command_text"
    # A command with a timeout is expected to be slow. On a screen, that word would read like an error.
    case $command_text in 'timeout '*)
        command_text=$(printf '%s\n' "$command_text" | sed -E '1s/^timeout( --foreground| -[ks] [^ ]+)* [^ ]+ //')
        announce_progress "running: $command_text"
        return 0
        ;;
    esac
    if [ -t 1 ]; then announce_if_slow "$command_text" "$command_file" 9>&- & fi
}

# announce_if_slow COMMAND FILE: shows COMMAND if it is still running after two seconds, that is, if FILE still exists.
announce_if_slow() {
    sleep 2
    if [ ! -e "$2" ] || [ "$2" = /dev/null ]; then return 0; fi
    skip_earlier_output
    announce "$1"
}

# print_lock_holder: prints the end of a sentence that names the process holding the lock. It runs in a subshell.
print_lock_holder() {
    exec 9>&- # otherwise it would find itself
    lock_pid=$(find /proc/[0-9]*/fd -lname /run/pvegen/lock 2>/dev/null | cut -d / -f 3 |
        sort -n | grep -v -x -m 1 -e $$)
    if [ -z "$lock_pid" ]; then return 0; fi
    lock_since=$(ps -o lstart= -p "$lock_pid")
    lock_command=$(ps -o args= -p "$lock_pid" | cut -c -100)
    printf '%s\n' ". It is process $lock_pid, since $lock_since: $lock_command"
}

