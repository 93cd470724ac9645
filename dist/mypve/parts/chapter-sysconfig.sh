# ---------------------------------------------------------------------------
# ALT's settings in /etc/sysconfig, and its example configuration for corosync.
# CHAPTER sysconfig 0e7b695d06ee25e0988a10716c580c2751ca0ce6021c2554c8cb71d62c833587

# want_copy PATH SOURCE...: ensures that the file is a copy of the first source that exists.
want_copy() {
    copied=$1
    shift
    for copy_source in "$@"; do
        if [ -f "$copy_source" ]; then
            want_file "$copied" <"$copy_source"
            return 0
        fi
    done
    if [ "$phase" = need ] && [ ! -f "$copied" ]; then
        need_failed --fault "file.no_source|path=$copied|sources=$*" "cannot create $copied: none of $* exists" 'Reinstall the package that provides one of these files.'
    fi
}

# reads_interfaces_file PACKAGE VERSION: returns whether the package is older than this version. If not, it reports that
# /etc/network/interfaces is not needed.
reads_interfaces_file() {
    if [ "$phase" = need ] && package_older "$1" "$2"; then is_interfaces_file_read=yes; fi
    if [ -n "${is_interfaces_file_read:-}" ]; then return 0; fi
    if [ "$phase" = want ]; then same "this version of $1 reads the etcnet files directly"; fi
    return 1
}

# want_setting PATH NAME VALUE: ensures that the file, if it exists, has the line NAME=VALUE. In a file with
# sections, it changes only the first one that has NAME.
want_setting() {
    if [ ! -e "$1" ]; then return 0; fi
    # shellcheck disable=SC2016 # awk text
    setting_content=$(with_planned_file "$1" awk -v name="$2" -v value="$3" '
        { setting = $0; sub(/^[ \t]+/, "", setting) }
        setting ~ /^\[[^ \t].*\][ \t\r]*([#;].*)?$/ { section = substr(setting, 1, index(setting, "]")) }
        index(setting, name "=") != 1 || done && section != own_section { print; next }
        # The first assignment gets the value, unless it has it in quotes. Further ones in its section are dropped.
        !done++ {
            own_section = section
            plain = $0
            gsub(/["\047]/, "", plain)
            print (plain == name "=" value ? $0 : name "=" value)
        }
        END { if (!done) print name "=" value }
    ' && printf x) || setting_content=''
    want_content "$1" "$setting_content" '' edited
}

# want_directory PATH: ensures that the directory exists.
want_directory() {
    if [ ! -d "$1" ]; then
        path_differs "$1/" 'create' '' make_directory "$1"
    elif [ "$phase" = want ]; then
        same "$1/"
    fi
}

# want_no_example [PATH]: deletes the file, but only if it is the package's unchanged example. At its first start
# pve-cluster would treat that as a real cluster. Any other corosync.conf is refused, because a new cluster would
# destroy the one that it belongs to.
want_no_example() {
    example=${1:-/etc/corosync/corosync.conf}
    if [ ! -e "$example" ] || [ -e /etc/corosync/authkey ] || is_member; then
        return 0
    elif is_as_packaged "$example"; then
        want_absent "$example"
    elif [ "$phase" = need ] && { [ -n "$other_nodes" ] || [ ! -e /var/lib/pve-cluster/config.db ]; }; then
        need_failed --fault 'stub.taken' '/etc/corosync/corosync.conf belongs to a cluster that this node is not in, and Proxmox VE would use or overwrite it' 'Inspect the file. If it is not needed, move it away: mv /etc/corosync/corosync.conf /root/'
    fi
}

# is_as_packaged FILE: returns whether the file belongs to an RPM package and is unmodified.
is_as_packaged() {
    rpm -q -f "$1" >/dev/null 2>&1 && ! rpm -V --nodeps -f "$1" 2>/dev/null | grep -q -e "^..5.* $1\$"
}

