# ---------------------------------------------------------------------------
# Required commands that only some descriptions need.
# CHAPTER commands 436ee8f975c35f2b9aa372f380914da7fef6c320000d20436055811fd8148057

# need_commands NAME...: requires that these commands are installed.
need_commands() {
    missing=''
    for needed in "$@"; do
        if ! command -v "$needed" >/dev/null; then missing="$missing $needed"; fi
    done
    need --fault "need.commands|names=$*|missing=$missing" "commands are missing:$missing" \
        "commands are installed: $*" "Install the packages that provide them:$missing" test -z "$missing"
}

