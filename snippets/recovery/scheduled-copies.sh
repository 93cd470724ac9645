# --- The encrypted copies of [copies]

explain_scheduled_copies() {
    say "The scheduled copies are on their storage, in pvegen-copies/$cluster/. Their names start with the date." \
        'Bring the last one from before the failure to this node, and run: sh dead_cluster.sh restore FILE'
}

# open_scheduled_copy FILE: decrypts it into the folder $copy, and sets $copy_date and $copy_node. The folder is in
# memory, and is removed when this run ends, or after a SIGKILL by the next one.
open_scheduled_copy() {
    copy=/run/pvegen/opened-copy
    trap 'rm -rf "$copy"' EXIT
    trap 'exit 1' HUP INT PIPE QUIT TERM
    { rm -rf "$copy" && mkdir "$copy"; } || exit 1
    print_secret | decrypt_copy "$1" >"$copy/archive"
    case $? in
        0) ;;
        2) refuse "$1 is not a copy, or a newer release of pvegen wrote it." ;;
        3) refuse "the secret is wrong for $1." 'A copy needs the secret that was set when it was written.' ;;
        4) refuse "$1 was changed or truncated." 'Bring it here again, or choose another copy.' ;;
        *) refuse "$1 could not be decrypted." 'Enter its secret, and check that the file can be read.' ;;
    esac
    tar -x -z -f "$copy/archive" -C "$copy" || refuse "$1 could not be unpacked. See: df -h /run"
    read -r copy_cluster copy_node copy_date <"$copy/origin"
    [ "$copy_cluster" = "$cluster" ] ||
        refuse "$1 is a copy of $copy_node in $copy_cluster, but this script is for $cluster." \
            "Choose a copy of $cluster, or use the dead_cluster.sh of $copy_cluster."
}

# print_secret: passes on the first line of standard input. On a terminal, it asks for it with echo turned off.
print_secret() (
    if [ -t 0 ]; then
        terminal_settings=$(stty -g) || exit 1
        trap 'stty "$terminal_settings"; echo >&2' EXIT
        trap 'exit 1' HUP INT QUIT TERM
        stty -echo
        # The reader itself prompts. A signal just before its start would leave the trap waiting for a line.
        sh -c 'printf "Secret of the copies: " >&2 && exec head -n 1'
    else
        say 'Reading the secret from standard input.' >&2
        head -n 1
    fi
)
