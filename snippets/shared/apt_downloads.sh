# select_apt_proxy PROXY DIRECTORY: prints the described proxy, unless APT's configuration in DIRECTORY has its own. A
# setting for a single host does not count, because APT prefers it anyway (HttpServerState::Open in http.cc).
select_apt_proxy() {
    if [ -z "$1" ]; then return 0; fi
    if ! print_site_apt_configuration "$2" | apt-config dump -c /dev/stdin 2>/dev/null |
        grep -q -i -E -e '^Acquire::https?::Proxy(-?Auto-?Detect)? "[^"]'; then
        printf '%s\n' "$1"
    fi
}

# print_site_apt_configuration DIRECTORY: prints directives that replace APT's download options by those of the files in
# DIRECTORY, without 76pveproxy. Proxmox VE copies the datacenter's proxy to that file, but only once a day
# (update_database in PVE::API2::APT).
print_site_apt_configuration() {
    echo '#clear Acquire;'
    for apt_configuration_file in "$1"/apt.conf.d/* "$1/apt.conf"; do
        # APT ignores other characters and other extensions (GetListOfFilesInDir).
        case ${apt_configuration_file##*/} in
            76pveproxy | *[!A-Za-z0-9_.:-]*) continue ;;
            *.conf) ;;
            *.*) continue ;;
            *) ;;
        esac
        if [ -f "$apt_configuration_file" ]; then printf '#include "%s";\n' "$apt_configuration_file"; fi
    done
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
