# set_sysctl KEY VALUE: sets a value. If the kernel rejects it or makes another one of it, the run stops, and the key
# keeps its value.
set_sysctl() {
    if [ ! -e "$(get_sysctl_path "$1")" ]; then stop {{ m("sysctl.no_key", key=v("$1")) }} {{ m("sysctl.no_key_do") }}; fi
    write_sysctl "$1" "$2" || stop {{ m("sysctl.rejected", key=v("$1"), value=v("$2")) }} {{ m("sysctl.rejected_do") }}
    sysctl_result=$(read_sysctl "$1")
    if [ "$sysctl_result" = "$2" ]; then return 0; fi
    write_sysctl "$1" "$sysctl_found"
    stop {{ m("sysctl.altered", key=v("$1"), value=v("$2"), result=v("$sysctl_result")) }} {{ m("sysctl.altered_do") }}
}
