# need_release FILE PATTERN [MAJOR-VERSION]: requires this OS release and Proxmox VE major version.
need_release() {
    read -r release 2>/dev/null <"$1" || release=${release:-}
    pve_version=$(pveversion 2>/dev/null) # pve-manager/VERSION/COMMIT (running kernel: ...)
    case $pve_version in */*) pve_version=${pve_version#*/} ;; *) pve_version='' ;; esac
    pve_version=${pve_version%%/*}
    # shellcheck disable=SC2254 # match as a pattern
    case $release in $2) release_fits=${3:-${pve_version%%.*}} ;; *) release_fits='' ;; esac
    need --fault "need.release|file=$1|wanted=$2|series=${3:--}|found=$release|version=${pve_version:--}" "wrong system: the script needs Proxmox VE ${3:--} and $2 in $1; found: $release, ${pve_version:--}" \
        "$1 matches $2, and the Proxmox VE major version is ${3:--}; found: $release, ${pve_version:--}" "The script was built for $target. If this node is being upgraded, or Proxmox VE is not installed yet, finish that first. Otherwise build the script for the system that this node runs; to list the targets: pvegen targets" \
        is_word "${pve_version%%.*}" "$release_fits"
}

# need_packages NAME...: requires that these packages are installed.
need_packages() {
    packages=$line_break$(installed "$@")
    missing=''
    for package in "$@"; do
        case $packages in *"${line_break}installed $package "*) ;; *) missing="$missing$package " ;; esac
    done
    need --fault "need.packages|names=$*|missing=${missing% }" "packages are not installed: ${missing% }" \
        "packages are installed: $*" "Install the missing packages first: apt-get update && apt-get install ${missing% }. If the node's APT repositories do not have them, set another repository in [packages] in the description." \
        test -z "$missing"
}

# installed PACKAGE...: prints "installed NAME VERSION" for each of the packages that is installed.
installed() {
    dpkg-query -W -f "\${db:Status-Status} \${Package} \${Version}\n" "$@" ||
        rpm -q --qf 'installed %{NAME} %{VERSION}\n' "$@"
} 2>/dev/null

# package_older NAME VERSION: returns whether the package is installed and older than VERSION.
package_older() {
    package_version=$(installed "$1")
    case $package_version in installed*) package_version=${package_version##* } ;; *) return 1 ;; esac
    ! printf '%s\n' "$2" "${package_version#*:}" | tr - . | sort -c -V 2>/dev/null
}

