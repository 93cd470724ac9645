# --- The secrets filter for APT's output, which also hides the directories of a URL that are not known to be harmless

# hide_credentials <TEXT: filters APT's output, its source files, or a command.
hide_credentials() {
    awk -v IsFromApt=1 "$awk_secret_text"'{ print hide_in_text($0) }'
}

# hide_live_credentials <TEXT: prints each line as soon as it arrives, whereas mawk would wait for a full buffer.
hide_live_credentials() {
    while IFS= read -r live_line || [ -n "$live_line" ]; do
        case $live_line in
            *://* | *_dists_* | *=*) printf '%s\n' "$live_line" | hide_credentials ;;
            *) printf '%s\n' "$live_line" ;;
        esac
    done
}
