# --- One run of update.sh on a member. print_marker and say_as in update.sh define its markers
# A marker is a line that starts with "pvegen-". The output of each command is between pvegen-begin and pvegen-end.
# "pvegen-next NODE ACTION" names the next step, and "pvegen-state NODE TEXT" its reason.
{!# PVEGEN_MARKERS turns the markers on, and PVEGEN_CONSOLE names this node, which is updated after its peers. The
    survey only reads the state of all nodes. $update_source is the folder with the packages, if any. #!}

# run_update_script NODE ACTION: runs the action, or with '' the survey. It stores the status for has_status, and sets
# $due_step to the step that the script names.
run_update_script() {
    rm -f "$results/$1.status" "$results/answers"
    mkfifo "$results/answers" || finish 1 'Cannot write to /run/pvegen.'
    # shellcheck disable=SC2016,SC2094 # for the node's shell; the answers return through the FIFO
    {
        on_node "$1" env PVEGEN_MARKERS=yes "PVEGEN_CONSOLE=$here" sh -c '
            run_folder=$1
            shift
            (umask 077 && mkdir -p "$run_folder") && echo "$$" >"$run_folder/pid" || exit 1
            exec sh /root/update.sh "$@" 2>&1' sh "$run_folder" ${2:+"$2"} ${update_source:+"$update_source"}
        echo "$?" >"$results/$1.status"
    } <"$results/answers" 2>&1 | tee "$results/update.output" | relay_update "$1" "$2" 3>"$results/answers"
    due_step=$(awk '
        { marker = $1; node = $2 }
        marker == "pvegen-state" { reasons[node] = substr($0, length(marker node) + 3) }
        marker == "pvegen-next" { action = $3; step = node " " action " " reasons[node] }
        END { print step }' "$results/update.output")
}

# relay_update NODE ACTION <OUTPUT 3>ANSWERS: shows the output, and asks its questions. A console cannot scroll back, so
# only the warnings of a command stay on the screen, and its last lines if it fails.
relay_update() {
    place=script # who prints the current line: the script, or a command
    carriage_return=$(printf '\r')
    while IFS= read -r update_line; do
        update_line=${update_line%"$carriage_return"} # ssh ends its own messages with one
        if [ "$2" = reboot ] && is_disconnection "$update_line"; then continue; fi
        case $place:$update_line in
            *:pvegen-begin) place='command' && true >"$results/command.output" ;;
            *pvegen-end) place=script ;;
            *:pvegen-failed) print_for_node "$1" "$(tail -n 12 "$results/command.output")" ;;
            command:*) relay_command_line "$1" "$update_line" ;;
            *:pvegen-question) if ask_yes "$1: Type yes to go on:"; then echo yes >&3; else echo no >&3; fi ;;
            *:pvegen-state\ *)
                survey_row=${update_line#* }
                [ -n "$2" ] || print_for_node "${survey_row%% *}" "${survey_row#* }"
                ;;
            *:pvegen-progress\ *) print_progress_line "$1: ${update_line#* }" ;;
            *:pvegen-advice\ * | *:pvegen-option\ * | *:pvegen-refusal\ *) print_for_node "$1" "${update_line#* }" ;;
            script:pvegen-* | script:) ;;
            *) print_for_node "$1" "$update_line" ;;
        esac
    done
    # The connection was lost.
    if [ "$place" = command ] && [ -s "$results/command.output" ]; then
        print_for_node "$1" "$(tail -n 2 "$results/command.output")"
    fi
    print_progress_line ''
}

# is_disconnection LINE: returns whether it is a message of ssh about a connection that the other side has ended.
is_disconnection() {
    case $1 in
        'Connection to '*' closed by remote host.') true ;;
        'Read from remote host '* | 'client_loop: send disconnect: '*) true ;;
        *) false ;;
    esac
}

# relay_command_line NODE LINE
relay_command_line() {
    printf '%s\n' "$2" >>"$results/command.output"
    case $2 in
        [WE]:\ * | *WARN* | *ERROR* | *[Ww]arning[:!]* | *[Ee]rror[:!]* | *[Ff]ailed*) print_for_node "$1" "$2" ;;
        *) print_progress_line "$1: $2" ;;
    esac
}

# print_for_node NODE TEXT: prints it in place of the progress line.
print_for_node() {
    print_progress_line ''
    print_wrapped "$1: $2"
}
