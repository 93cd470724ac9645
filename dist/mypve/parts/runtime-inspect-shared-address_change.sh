# resolve_host HOST: prints the addresses of a host name, or HOST itself if it is an address.
resolve_host() {
    case $1 in
        *:*) echo "$1" ;;
        *[!0-9.]*) getent ahosts "$1" | awk '!seen[$1]++ { print $1 }' ;;
        *) echo "$1" ;;
    esac
}

