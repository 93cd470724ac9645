{!# The output and questions of update.sh. Programs that run it set PVEGEN_MARKERS, and then get lines that start
    with "pvegen-". $source_dir is the medium with the packages, if any. $saved_script is this script's copy in
    /root. #!}
say() {
    printf '%s\n' "$@"
}

# say_as LABEL LINE...: prints the lines, with a label for `pvegen update`. That command shows all lines without one.
#   routine    only the console needs it
#   progress   it is shown while it lasts
#   advice     how to go on; it ends with a command that `pvegen update` can replace
#   option     another way to go on, which `pvegen update` shows only with -v
#   refusal    why nothing was changed
say_as() {
    (shift && say "$@") | sed "s/^/${PVEGEN_MARKERS:+pvegen-$1 }/"
}

refuse() {
    show_failed_queries
    say_as refusal "Nothing was changed: $1" >&2
    exit 78
}

# fail CAUSE [ADVICE [ALTERNATIVE...]]: `pvegen update` shows the cause and the advice, or its own if that is empty.
fail() {
    show_failed_queries
    say "$1" >&2
    [ -z "${2:-}" ] || say_as advice "$2" >&2
    if [ $# -gt 2 ]; then
        shift 2
        say_as option "$@" >&2
    fi
    exit 1
}

{!# "reboot" and "back" need no directory if the lock file records that the packages came from this medium. #!}
# format_command ACTION: prints the command line for it. At a console, that may be typed in another directory.
format_command() (
    typed_script=update.sh typed_dir=$source_dir
    if [ "$0" = "$saved_script" ] && [ -t 2 ] && [ -z "${PVEGEN_MARKERS:-}" ]; then
        typed_script=$0
    fi
    case $1 in
        reboot | back*) [ "$(list_notes downloaded | tail -n 1)" != "$source_dir" ] || typed_dir='' ;;
        *) ;;
    esac
    say "sh $typed_script${1:+ $1}${typed_dir:+ $typed_dir}"
)

# format_medium_options: prints a space and the options with which apt-get uses this run's medium, if there is one.
format_medium_options() {
    [ -z "$source_dir" ] || say " -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=$(get_medium_sources)"
}

# join_lines SEPARATOR: prints the standard input as one line.
join_lines() {
    awk -v separator="$1" 'NF { printf "%s%s", count++ ? separator : "", $0 } END { if (count) print "" }'
}

# print_marker WORD...: prints a line for `pvegen update`, which reads no other text. Other callers get none.
#   question                     the script waits for an answer
#   state NODE TEXT              the reason for the node's next action
#   node NODE ACTION KIND TEXT   a row of the survey
#   next NODE ACTION             the action that is due; "mount" is for the administrator
#   begin, end                   enclose the output of a command, of which only warnings are shown
#   failed                       that command has failed, so its last lines are shown too
#   guest STATE NODE NAME        where a guest is, or how it would leave
#   package NAME                 the update changes this package
#   done ACTION                  the action has succeeded; "detach" means that a stop no longer needs the login
print_marker() {
    [ -z "${PVEGEN_MARKERS:-}" ] || say "pvegen-$*"
}

# confirm REASON: asks the administrator. On a terminal, an unclear answer such as "y" asks again.
confirm() {
    if [ -n "${PVEGEN_MARKERS:-}" ]; then say "$1"; else printf '%s Type yes to go on: ' "$1"; fi
    print_marker question
    read -r answer
    [ -t 0 ] || say ''
    case $answer in
        [Yy][Ee][Ss]) ;;
        '' | [Nn] | [Nn][Oo] | [Qq]) refuse 'not confirmed.' ;;
        *)
            [ -t 0 ] || refuse 'not confirmed.'
            say 'Type the whole word, or no to cancel.'
            confirm "$1"
            ;;
    esac
}

# wait_for SECONDS WHAT COMMAND...: repeats the command until it succeeds. The limit includes the time that it takes.
wait_for() {
    wait_deadline=$(($(read_uptime) + $1)) wait_notice="Waiting for $2 ..."
    was_unanswered='' # only the failures of its own tries are forgotten
    if has_unanswered_query; then was_unanswered=yes; fi
    shift 2
    until "$@" >/dev/null; do
        [ "$(read_uptime)" -lt "$wait_deadline" ] || return 1
        [ -z "$wait_notice" ] || say_as progress "$wait_notice" >&2
        wait_notice=''
        [ -n "$was_unanswered" ] || forget_failed_queries
        sleep 1
    done
}

# read_uptime: prints seconds that, unlike the clock, do not jump when the time service starts.
read_uptime() {
    cut -d . -f 1 /proc/uptime
}

# follow_log: shows the output of the installation until it ends.
follow_log() {
    print_marker begin
    follow_unit "$unit" "$log" | hide_live_credentials
    print_marker end
}

# follow_unit UNIT LOG: prints the log until the unit ends.
follow_unit() {
    process=$(systemctl show -p MainPID --value "$1")
    if [ "${process:-0}" -gt 0 ]; then
        tail -n +1 -f --pid="$process" "$2"
    else
        cat "$2"
    fi
}
