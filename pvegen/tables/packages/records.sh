# print_install_record STORE NAME: prints the record of a package, with its present state.
print_install_record() {
    fact record install "$2" "$(get_package_state "$2")"
}

# get_package_state NAME: prints the key of [packages] that describes the package as it is.
get_package_state() {
    if [ -e /etc/altlinux-release ]; then
        rpm -q -- "$1"
    else
        dpkg-query -s -- "$1" | grep -q -e '^Status: .* installed$'
    fi >/dev/null 2>&1 && echo install || echo remove
}
