# --- State-changing functions of "apply --ask"

# run_own_command WORD...: runs another command of this script, whose advice then names "apply --ask".
run_own_command() {
    is_part_of_ask=yes /bin/sh "$script_file" "$@"
}

# make_ask_folder: sets $ask_folder to a private directory for the plans, which is removed when the script exits.
make_ask_folder() {
    private_directories /run/pvegen
    ask_folder=$(mktemp -d /run/pvegen/ask.XXXXXX) || refuse {{ m("call.no_text") }}
    trap 'rm -rf "$ask_folder"' EXIT
}
