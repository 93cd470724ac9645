# --- Asking a program about its configuration. Only the host code makes previews

# consult COMMAND...: runs a program that answers a condition. In the preview it sees the candidate files.
consult() {
    if [ -z "${preview_root:-}" ]; then
        "$@"
        return
    fi
    # shellcheck disable=SC2016 # for that shell
    unshare -m --propagation private /bin/sh -c 'while read -r copy; do
            mount -n --bind "$0$copy" "$copy" && mount -n -o remount,bind,exec "$copy" || exit 1
        done <"$0/mounts" && exec "$@"' "$preview_root" "$@"
}

