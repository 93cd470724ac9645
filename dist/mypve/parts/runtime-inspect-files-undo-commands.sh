# --- Undoing what the command of a [[file]] has produced: it runs again after the file is restored or removed.

# undo_other_commands KEPT-KEY...: undoes the commands of the files that are not among these keys.
undo_other_commands() {
    described_file_keys=$*
    undo_entries undo_command_entry "$@"
}

# undo_command_entry KEY DATA: undoes one entry of a command. It stays while its file is described, even without "run".
undo_command_entry() {
    commanded_file=${1%'|'*}
    if is_word "$commanded_file" "$described_file_keys"; then return 1; fi
    if is_word "$commanded_file|lines" "$described_file_keys"; then return 1; fi
    if is_path_excepted "$commanded_file"; then return 1; fi
    case $1 in
        *'|twins-'* | *'|template' | *'|value') return 1 ;; # see undo_twins_entry and undo_other_values
        *'|run') undo_file_command "$commanded_file" "$2" ;;
        *'|'*) ! has_entry "$commanded_file|run" ;;
        *) return 1 ;; # a directory whose undo has failed
    esac
}

# undo_file_command PATH COMMAND: handles the command as a removal. Returns whether its entry is no longer needed.
undo_file_command() {
    if [ "$call" = rollback ] || is_undo_declined "run$1"; then
        note "also: ""the undo does not remove or update what this command has produced from $1: $2"
    elif has_path_record "$1" && ! will_provide original "$1"; then
        return 1 # the file is kept, and has been reported
    elif ! can_repeat_command "$1" "$2"; then
        report_skipped_command "$1" "$2"
    else
        repeat_task="run again, because the file is no longer described: $2"
        request_undo "run$1" "$repeat_task" --fault "files.products|path=$1|command=$2" "$1 is no longer described, but this command has not succeeded since: $2" || return 1
        command_service=$(read_entry "$1|reload")
        touched="$touched $command_service"
        differs "run$1" "$repeat_task" '' repeat_file_command "$1" "$2" "${command_service:--}"
        ! has_entry "$1|run"
    fi
}

# report_skipped_command PATH COMMAND: reports a command that cannot run again as a manual task, and then fails. Only
# the effect of systemctl on a unit is known, so that task ends by itself. Any other must be dismissed.
report_skipped_command() {
    skipped_advice="Remove what the command has produced. Then add \"run$1\" to except in [exclusive], which dismisses this task."
    case "/${2%% *} $1" in
        */systemctl\ */systemd/system/*/*) ;;
        */systemctl\ */systemd/system/*)
            if is_unit_gone "${1##*/}"; then return 0; fi
            skipped_advice="Run: systemctl stop ${1##*/}; find /etc/systemd/system -name ${1##*/} -xtype l -delete. To dismiss this task instead, add \"run$1\" to except in [exclusive]."
            ;;
    esac
    actual=''
    leave_to_people --fault "files.command_skipped|path=$1|command=$2" "$1 is no longer described, but its command cannot run again, because it names that file or its program is gone: $2" "$1" \
        'undo it manually' "$skipped_advice" false
    return 1
}

# can_repeat_command PATH COMMAND: returns whether its program still exists, and does not need a file that is removed.
can_repeat_command() {
    repeated_program=${2%% *}
    command -v "$repeated_program" >/dev/null || return 1
    if is_postfix_table_command "$2"; then return 0; fi
    if will_provide original "$1"; then restored_file=$state_dir/first$1; else restored_file=$1; fi
    if is_there "$restored_file"; then return 0; fi
    # A command may name the file without its directory, and a unit without its suffix.
    file_name=${1##*/}
    case " $2 " in *[!A-Za-z0-9_.-]"$file_name"[!A-Za-z0-9_./-]* | *" ${file_name%.service} "*) return 1 ;; esac
}

# is_postfix_table_command COMMAND: returns whether it replaces a table of Postfix by the content of a file.
is_postfix_table_command() {
    case /${1%% *} in */postmap | */postalias) ;; *) return 1 ;; esac
}

# describe_repeat_file_command PATH COMMAND SERVICE: describes the removal, for a plan.
describe_repeat_file_command() {
    printf '%s\n' "removal run$1" "run $2"
    print_effect 4 "$repeat_task"
}

