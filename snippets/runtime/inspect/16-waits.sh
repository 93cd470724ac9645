# --- What a run waits for: whoever reads along is told after two seconds

# expect [--fault ID TEXT] CONDITION SECONDS ADVICE COMMAND...: tests the running system with the command. apply retries
# it for that many seconds.
expect() {
    if [ "$phase" != want ] || [ "$call" = check ]; then return 0; fi
    read_fault "$@"
    shift "$fault_words"
    expect_what=$1 expect_within=$2 expect_hint=$3 actual=''
    shift 3
    expect_failure={{ m("expect.timed_out", fault=v("$fault_text"), seconds=v("$expect_within")) }}
    if [ "$fault_words" = 0 ]; then
        expect_failure={{ m("expect.failed", what=v("$expect_what"), seconds=v("$expect_within")) }}
    fi
    if [ "$call" = apply ]; then
        wait_for "$expect_what" "$expect_within" "$@" || stop "$expect_failure" "$expect_hint" "$actual"
    elif ! "$@"; then
        failed --fault "$fault_id" "$fault_text" found "$actual" help "$expect_hint"
        return 0
    fi
    same "$expect_what"
}

# wait_for WHAT SECONDS COMMAND...: waits until the command succeeds, and says for what.
wait_for() {
    wait_what=$1 wait_seconds=$2
    shift 2
    if within 2 "$@"; then return 0; fi
    announce {{ m("text.waits", what=v("$wait_what"), seconds=v("$wait_seconds")) }}
    within "$wait_seconds" "$@"
}

# within SECONDS COMMAND...: waits until the command succeeds, and looks each second.
within() {
    within_left=$1 within_since=''
    shift
    until "$@"; do
        read -r within_now _ </proc/uptime # the clock may be set meanwhile
        within_since=${within_since:-${within_now%%.*}} # one look may take long: there are two at least
        if [ $((${within_now%%.*} - within_since)) -ge "$within_left" ]; then return 1; fi
        sleep 1
    done
}

# tell_command FILE COMMAND...: logs it as people would type it, without the function that hands it text or a secret.
# On a terminal it is shown, too, if it takes long; the file is there as long as it runs.
tell_command() {
    told_file=$1
    shift
    told_typed=$(as_typed "$@" | sed -E 's/^(in_utf8|with_[a-z_]+|show_token) //')
    if [ "$1" = in_utf8 ]; then told_typed=$(in_letters "$told_typed"); fi
    # What has a time limit may take long.
    case $told_typed in 'timeout '*) announce "$told_typed" && return 0 ;; esac
    note "+ $told_typed"
    if [ -t 1 ]; then tell_if_slow "$told_typed" "$told_file" 9>&- & fi
}

# tell_if_slow COMMAND FILE: says that it still runs if the file, which goes with its end, is there after two seconds.
tell_if_slow() {
    sleep 2
    if [ ! -e "$2" ] || [ "$2" = /dev/null ]; then return 0; fi
    tap="# Subtest: $subtest$line_break" shown=1 # nothing else is to be shown
    announce "$1"
}

# lock_holder: says which process has the lock, to end a sentence. It runs in a subshell.
lock_holder() {
    exec 9>&- # or it would find itself
    lock_pid=$(find /proc/[0-9]*/fd -lname /run/pvegen/lock 2>/dev/null | cut -d / -f 3 |
        sort -n | grep -v -x -m 1 -e $$)
    if [ -z "$lock_pid" ]; then return 0; fi
    lock_since=$(ps -o lstart= -p "$lock_pid")
    lock_command=$(ps -o args= -p "$lock_pid" | cut -c -100)
    printf '%s\n' {{ m("lock.holder", process=v("$lock_pid"), since=v("$lock_since"), command=v("$lock_command")) }}
}
