# add_keys FILE LINES: appends the keys by replacing the file, as Proxmox VE does.
add_keys() {
    {
        keys_now=$(awk 1 "$(existing "$1")" && printf x) &&
            printf '%s%s' "${keys_now%x}" "$2" >"$1.pvegen" &&
            mv -f "$1.pvegen" "$1"
    } 2>/dev/null || stop {{ m("ssh.keys_unwritten", path=v("$1")) }} {{ m("ssh.keys_unwritten_do") }}
}
