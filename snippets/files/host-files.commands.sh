# --- The commands of [[file]]: a validator tests a new content, and a command follows the change. check runs neither.
# The entry "PATH|due" marks a command that has yet to succeed, and "PATH|run" has the one that ran last. $on_change
# names the file's service, as UNIT or daemon-reload+UNIT, and $touched lists those that need a reload.

# with_validator FUNCTION COPY COMMAND...: runs a function that may change a file, whose new content is first tested at
# the path COPY. FUNCTION calls its arguments, followed by "shown" or "hidden" for the output, and by the validator.
with_validator() {
    file_validator=$1 validated_copy=$2
    shift 2
    "$@"
    file_validator=''
}

# call_validator FUNCTION: calls "FUNCTION shown|hidden COMMAND..." with the validator of the file, if it has one.
call_validator() {
    if has_validator; then "$file_validator" "$1"; fi
}

# has_validator: returns whether the current file has one.
has_validator() {
    [ -n "${file_validator:-}" ]
}

{!# $run_output is the validator's output. Clearing $differs_how and $differs_shown keeps "differs", the caller,
    from reporting the file as changed. #!}
# report_rejected_file PATH: reports that the validator has rejected the new content. That stops the run, unless the
# validator may need a secret file that the same unit is waiting for.
report_rejected_file() {
    if ! is_word "$(print_unit_of_file)" "${units_without_secret:-}"; then
        stop {{ m("files.invalid", path=v("$1")) }} {{ m("files.invalid_do") }} "$run_output"
    fi
    actual=$run_output
    leave_to_people {{ fault("files.invalid_without_secret", path=v("$1")) }} "$1" {{ m("files.supply_secret") }} \
        {{ m("files.invalid_do") }} false
    postpone_file_command
    differs_how='' differs_shown=''
}

# print_unit_of_file: prints the unit that the current file names, without ".service", or "-".
print_unit_of_file() {
    set -- "${on_change%.service}"
    set -- "${1#*+}"
    printf '%s\n' "${1:--}"
}

# describe_validator shown|hidden COMMAND...: prints the validator as a detail of a change, for a plan.
describe_validator() {
    shift
    print_plan_command run "$@"
}

# with_command COMMAND...: runs a function that may change the file in its first argument. That makes its command due.
with_command() {
    file_with_command=$2
    "$@"
    file_with_command=''
}

# has_file_command: returns whether a command follows a change of the current file.
has_file_command() {
    [ -n "${file_with_command:-}" ]
}

# postpone_file_command: keeps the command of the current file from running, because the file is left as a task.
postpone_file_command() {
    postponed_commands="${postponed_commands:-} $phase:${file_with_command:-}"
}

# want_file_command PATH shown|hidden COMMAND...: runs the command if the file has changed, also in an interrupted run,
# or if it has never run for the file. verify passes in that last case.
want_file_command() {
    if is_word "$phase:$1" "${postponed_commands:-}"; then
        # "pvegen apply" goes on to set the missing secrets, which runs their commands.
        if [ "$phase" = want ] && [ "$2" = hidden ]; then conditionally plan_file_command "$@"; fi
        return 0
    fi
    due_command=$(shift 2 && as_typed "$@")
    if ! will_provide change "$1" && ! has_entry "$1|due"; then
        if [ "$call" = verify ] || [ "$(read_entry "$1|run")" = "$due_command" ]; then return 0; fi
    fi
    require_twice need_file_program "$2" "$3"
    if [ "$phase" != want ]; then return 0; fi
    # The unit must load what the command produces, even if it has been reloaded since the file changed.
    touched="$touched $on_change"
    differs {{ fault("files.command_due", path=v("$1"), command=v("$due_command")) }} \
        "$1" {{ m("unit.to_run", command=v("$due_command")) }} '' run_due_command "$@"
}

# plan_file_command PATH shown|hidden COMMAND...: reports the command and the reload that follow a later change.
plan_file_command() {
    planned_command=$(shift 2 && as_typed "$@")
    differs "$1" {{ m("unit.to_run", command=v("$planned_command")) }} '' run_due_command "$@"
    plan_file_reload
}

# plan_file_reload: reports the reload that follows a later change of the current file. It must run in a subshell.
plan_file_reload() {
    touched=$on_change units_without_secret=''
    reload_after_files
}

# describe_run_due_command PATH shown|hidden COMMAND...: describes the command of a file, for a plan.
describe_run_due_command() {
    shift 2
    describe_call run "$@"
}

# need_file_program shown|hidden PROGRAM [ARGUMENT...]: requires that the program exists, or that this run may bring it.
need_file_program() {
    file_program=$2
    if will_provide package || will_provide file "$file_program"; then return 0; fi
    case $file_program in
        /*) set -- "$file_program" ;;
        *) set -- "/usr/sbin/$file_program" "/usr/bin/$file_program" "/sbin/$file_program" "/bin/$file_program" ;;
    esac
    if [ -n "$(find -L "$@" -prune -type f -perm -100 2>/dev/null)" ]; then return 0; fi
    need_failed {{ fault("files.no_program", program=v("$file_program")) }} {{ m("files.no_program_do") }}
}
