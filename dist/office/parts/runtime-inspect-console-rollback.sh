# --- The question before a rollback. It uses the terminal itself, because the output may go to a file

# confirm_rollback: at a terminal, lists what the rollback undoes, and exits unless the user agrees.
confirm_rollback() {
    if [ -n "$is_confirmed" ] || [ ! -t 0 ] || ! { true </dev/tty; } 2>/dev/null; then return 0; fi
    need_this_host
    if [ ! -e "$state_dir/paths" ]; then return 0; fi
    rollback_rows=$(
        print_wrapped "A rollback does not undo only the last change: it returns to the state before the first apply on $node. It restores or removes these files, services, accounts, keys and settings:" ''
        for listed_step in ${only:-$(list_rollback_steps)}; do
            print_rollback_items "$listed_step" | awk -v step="$listed_step" '
                !seen[$0]++ { items = items (items == "" ? "" : ", ") $0 }
                END { if (items != "") print "  " step ": " items }'
        done | wrap_for_screen
    )
    { page_rows '' "$rollback_rows$line_break" && ask_yes 'Roll all of this back? Type yes:'; } >/dev/tty ||
        end_call 78 'Nothing was changed, because the answer was not yes.'
}

# print_rollback_items STEP: prints the files, units, accounts and other entries that a rollback of the step restores.
# An entry that pvegen has only found, or has closed, stays as it is.
print_rollback_items() {
    list_for_rollback "$1" paths
    list_for_rollback "$1" units | sed -n '/try-restart$/!s/\(.*\):\(.*\)/\2 \1/p'
    awk -v step="$1" '$1 == step && $3 !~ /^(found|expired)$/ { sub(/[|].*/, "", $2); print $2 }' \
        "$(existing "$state_dir/entries")"
}

