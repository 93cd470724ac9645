# --- State-changing functions for undoing the command of a [[file]]

# repeat_file_command PATH COMMAND SERVICE: runs the command, which as_typed has quoted, and forgets it if it succeeds.
# Its output may quote a secret. A failure does not stop the run, whose later steps may revoke access.
repeat_file_command() {
    mark_pending "$3"
    guard_site_code
    empty_source=''
    # These programs fail without their file, and make an empty table from an empty one.
    if is_postfix_table_command "$2" && ! is_there "$1"; then
        empty_source=$1
        (umask 077 && set -C && true >"$1") 2>/dev/null || empty_source=''
    fi
    if run "$1" /bin/sh -c "exec timeout --foreground -k 10 600 $2 >/dev/null 2>&1"; then
        forget_entry "$1|run"
    else
        failed --fault "files.command_failed|path=$1" "the command for $1 failed, or took more than ten minutes" \
            help "To see its output: $2. The next plan repeats it. To dismiss it, add \"run$1\" to except in [exclusive]."
        differs_how=''
    fi
    if [ -n "$empty_source" ]; then rm -f "$empty_source"; fi
    guard_conditions
}

