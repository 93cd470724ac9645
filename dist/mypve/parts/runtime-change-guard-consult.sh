# --- Asking a program about its configuration. Only the host code makes previews

# consult COMMAND...: runs a program that answers a condition. In the preview it sees the candidate files.
consult() {
    if [ -z "${preview_root:-}" ]; then
        "$@"
        return
    fi
    # The copies are in /run, which may forbid executing files. update-grub must execute those of /etc/grub.d.
    # shellcheck disable=SC2016 # for that shell
    unshare -m --propagation private /bin/sh -c '
        copies=$0
        while read -r original; do
            mount -n --bind "$copies$original" "$original" || exit 1
            mount -n -o remount,bind,exec "$original" || exit 1
        done <"$copies/mounts" && exec "$@"' "$preview_root" "$@"
}

