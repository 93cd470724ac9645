# APT's proxy, and its failed downloads. PROXY is the described one, or empty. DIRECTORY is /etc/apt, or a copy of it.

# select_apt_proxy PROXY DIRECTORY: prints the described proxy, or else the datacenter's present one, unless APT's
# configuration in DIRECTORY has its own. The result may have a password, so never make it an argument of a program.
select_apt_proxy() {
    selected_proxy=${1:-$(read_datacenter_proxy)}
    if [ -n "$selected_proxy" ] && [ -z "$(read_site_apt_proxy "$2")" ]; then printf '%s\n' "$selected_proxy"; fi
}

# print_apt_proxy_option PROXY DIRECTORY: prints the selected proxy as a line of APT's configuration, if there is one.
print_apt_proxy_option() {
    select_apt_proxy "$1" "$2" | sed 's/"/%22/g; s/.*/Acquire::http::Proxy "&";/'
}

# read_datacenter_proxy: prints the proxy that is set in the web interface.
read_datacenter_proxy() {
    sed -n 's/^http_proxy: *//p' /etc/pve/datacenter.cfg 2>/dev/null
}

# read_site_apt_proxy DIRECTORY: prints the proxy of APT's own configuration. A setting for a single host does not
# count, because APT prefers it anyway (HttpServerState::Open in http.cc).
read_site_apt_proxy() {
    {
        echo '#clear Acquire;'
        list_site_apt_files "$1" | sed 's/.*/#include "&";/'
    } | apt-config dump -c /dev/stdin 2>/dev/null |
        sed -n -E 's/^Acquire::https?::Proxy(-?Auto-?Detect)? "([^"]+)".*/\2/Ip' | sed -n 1p
}

# list_site_apt_files DIRECTORY: prints APT's configuration files in DIRECTORY, without 76pveproxy. Proxmox VE copies
# the datacenter's proxy to that file, but only once a day (update_database in PVE::API2::APT).
list_site_apt_files() {
    for apt_configuration_file in "$1"/apt.conf.d/* "$1/apt.conf"; do
        # APT ignores other characters and other extensions (GetListOfFilesInDir).
        case ${apt_configuration_file##*/} in
            76pveproxy | *[!A-Za-z0-9_.:-]*) continue ;;
            *.conf) ;;
            *.*) continue ;;
            *) ;;
        esac
        if [ -f "$apt_configuration_file" ]; then printf '%s\n' "$apt_configuration_file"; fi
    done
}

# locate_undescribed_apt_proxy PROXY DIRECTORY: prints "FILE:LINE URL", without credentials, if APT uses a proxy that
# does not come from the description. DIRECTORY is /etc/apt, or a copy of it.
locate_undescribed_apt_proxy() {
    configured_proxy=$(read_site_apt_proxy "$2")
    # The branches print the files to search.
    if [ -n "$configured_proxy" ]; then
        [ "$configured_proxy" != DIRECT ] || return 0
        list_site_apt_files "$2"
    elif [ -z "$1" ]; then
        printf '%s\n' "$2/apt.conf.d/76pveproxy" /etc/pve/datacenter.cfg
    fi | while read -r proxy_file; do
        grep -s -H -n -i -E -e '^[^/#]*proxy(-?auto-?detect)?:?[[:blank:]]*("[^"]|http)' "$proxy_file"
    done | awk -v directory="$2" '
        # The last setting is the one in effect.
        {
            split($0, field, ":")
            place = field[1] ":" field[2]
            match(tolower($0), /proxy(-?auto-?detect)?:?[ \t]*("[^"]|http)/)
            url = substr($0, RSTART)
            sub(/^[A-Za-z-]*:?[ \t]*"?/, "", url)
            sub(/:\/\/.*@/, "://(hidden)@", url)
            sub(/".*/, "", url)
        }
        END {
            if (index(place, directory "/") == 1) place = "/etc/apt" substr(place, length(directory) + 1)
            if (place != "") print place, url
        }'
}

# classify_apt_errors OUTPUT: prints why APT has rejected a repository, or nothing if the cause is another one:
#   future    its date is after the node's (pkgAcqMetaBase::VerifyVendor). In Debian 13, sqv rejects the signature first
#   expired   its Valid-Until date has passed
#   http      a download has failed, and may have gone through a proxy
classify_apt_errors() {
    case $1 in
        *' is not valid yet '* | *'Not live until '*) echo future ;;
        *' is expired (invalid since '*) echo expired ;;
        *'Failed to fetch http'*) echo http ;;
        *) ;;
    esac
}

# list_missing_local_packages <OUTPUT: reads the output of "apt-get --print-uris", and prints the packages whose file in
# a local repository is absent or cut off. APT's simulation does not notice that, because it reads only the indexes.
list_missing_local_packages() {
    list_local_downloads | while read -r package_name package_size package_path; do
        [ "$(stat -L -c %s "$package_path" 2>/dev/null)" = "$package_size" ] || printf '%s\n' "$package_name"
    done | sort -u
}

# list_local_downloads: reads the lines "'URI' FILE SIZE HASH" of --print-uris, and prints "PACKAGE SIZE PATH" for those
# in local repositories. APT encodes characters such as + and ~ in a URI.
list_local_downloads() {
    awk '
        BEGIN { for (n = 32; n < 256; n++) Character[sprintf("%02x", n)] = sprintf("%c", n) }
        sub(/^.(file|copy):\/+/, "/", $1) {
            sub(/.$/, "", $1)
            sub(/_.*/, "", $2)
            count = split($1, part, "%")
            path = part[1]
            for (n = 2; n <= count; n++) path = path Character[tolower(substr(part[n], 1, 2))] substr(part[n], 3)
            print $2, $3, path
        }'
}
