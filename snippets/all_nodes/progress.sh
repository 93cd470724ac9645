# --- The progress line. It is overwritten in place, because a console cannot scroll back

progress_width=''

# follow_script NODE COMMAND [ARGUMENT...]: runs the node's script, saves its output, and shows its progress.
follow_script() {
    run_script "$@" | tee "$results/$1.output" | show_progress "$1" "$2"
}

# show_progress NODE COMMAND <TAP: shows each step, and apply's messages about waits. awk would buffer its input.
show_progress() {
    code_announcement={{ m("plan.code", code="") }}
    current_step=$2
    show_step "$1" "$current_step"
    while IFS= read -r tap_line; do
        case $2:$tap_line in
            "$2:# Subtest: "*) current_step=${tap_line#*: } ;;
            "apply:    # ... $code_announcement"*) continue ;;
            'apply:    # ... '*)
                if grep -q -s -x -F -e "$tap_line" "$results/$1.shown"; then continue; fi # before a lost login
                print_progress_line ''
                print_wrapped "$1: ${tap_line#*... }"
                ;;
            *) continue ;;
        esac
        show_step "$1" "$current_step"
    done
    show_step "$1" ''
}

# show_step NODE STEP: shows it beside the steps of the other nodes. An empty STEP means that the node has finished.
show_step() {
    [ -t 1 ] || return 0
    printf '%s\n' "$2" >"$results/$1.step"
    running_steps=''
    for shown_node in $selected_nodes; do
        read -r shown_step <"$results/$shown_node.step" || continue
        if [ -n "$shown_step" ]; then running_steps="$running_steps$shown_node: $shown_step ...  "; fi
    done 2>/dev/null
    print_progress_line "$running_steps"
}

# print_progress_line TEXT: it needs no escape sequence, which a serial console may lack.
print_progress_line() {
    [ -t 1 ] || return 0
    progress_width=${progress_width:-$(($(get_screen_size columns) - 1))}
    printf "\\r%-$progress_width.${progress_width}s\\r" "$1" 2>/dev/null
}
