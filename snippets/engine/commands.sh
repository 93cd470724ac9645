# ---------------------------------------------------------------------------
# Required commands that only some descriptions need.
# CHAPTER commands {{ digest }}

# need_commands NAME...: requires that these commands are installed.
need_commands() {
    missing=''
    for needed in "$@"; do
        if ! command -v "$needed" >/dev/null; then missing="$missing $needed"; fi
    done
    need {{ check("need.commands", names=v("$*"), missing=v("$missing")) }} {{ m("need.commands_do", missing=v("$missing")) }} test -z "$missing"
}
