# check_upgrade: refuses the way to the next branch where a node would not come back from it.
check_upgrade() {
{% if leaves_etcnet %}
    if ! has_interfaces; then
        say "Proxmox VE of $suite does not read /etc/net. This is the network as it is now, for $interfaces:" ''
        as_interfaces
        refuse "put that into $interfaces, see that nothing is missing, and type this again."
    fi
    # Left over from p9, they have a file that the new openssl-config has as well.
    if rpm -qa libcrypto10 libssl10 | grep -q .; then
        refuse "they are in the way of $suite: apt-get remove libcrypto10 libssl10. Then type this again."
    fi
{% else %}
    :
{% endif %}
}
{% if leaves_etcnet %}

interfaces=/etc/network/interfaces

own_address() {
    list_members | awk -v name="$here" '$1 == name { print $3 }'
}

has_interfaces() {
    grep -q -s -E "^[[:space:]]*address[[:space:]]+$(own_address)(/|[[:space:]]|$)" "$interfaces"
}

# as_interfaces: what the node has now of NICs, bonds and bridges, in the form of /etc/network/interfaces.
as_interfaces() {
    say 'auto lo' 'iface lo inet loopback'
    for path in /sys/class/net/*; do
        name=${path##*/}
        case $name in lo | tap* | veth* | fw*) continue ;; *) ;; esac
        address=$(ip -o addr show dev "$name" scope global | awk '{ print "    address " $4 }')
        say '' "auto $name" "iface $name inet $([ -n "$address" ] && echo static || echo manual)"
        if [ -n "$address" ]; then
            say "$address"
        fi
        ip route show default dev "$name" | sed -n 's/.*via \([^ ]*\).*/    gateway \1/p'
        if [ -d "$path/bridge" ]; then
            ports=$(find "$path/brif/" -mindepth 1 | sed 's/.*\///' |
                grep -v -e ^tap -e ^veth -e ^fw | paste -s -d ' ' -)
            say "    bridge-ports ${ports:-none}" '    bridge-stp off' '    bridge-fd 0'
        elif [ -d "$path/bonding" ]; then
            say "    bond-slaves $(cat "$path/bonding/slaves")" "    bond-mode $(sed 's/ .*//' "$path/bonding/mode")"
        fi
    done
}
{% endif %}

get_major_version() {
    rpm -q --qf '%{VERSION}' pve-manager | sed 's/[.].*//'
}

is_partly_installed() {
    rpm -q rpm >/dev/null || return 0
    replaced_in_part | grep -q .
}

# replaced_in_part: "NAME VERSION" of the older one where rpm was killed between two. Kernels are there side by side.
replaced_in_part() {
    rpm -qa --qf '%{INSTALLTIME} %{NAME} %{VERSION}-%{RELEASE}\n' | sort -rn | grep -v -e ' kernel-' -e ' gpg-pubkey ' |
        awk 'seen[$2]++ { print $2, $3 }'
}

# get_next_kernel: the one that the next boot starts.
get_next_kernel() {
    readlink /boot/vmlinuz | sed 's/.*vmlinuz-//'
}

# find_newer_kernel: "FLAVOUR VERSION" of the newest one on offer, where it is not installed. dist-upgrade brings none.
find_newer_kernel() {
    flavour=$(uname -r | sed 's/^[^-]*-\(.*\)-alt.*/\1/')
{% if leaves_etcnet %}
    # This branch calls them by their number: kernel-image-6.12#1:6.12.41-alt1.
    if [ "$(get_major_version)" -ge "$oldest_major" ]; then
        flavour='[0-9.]*'
    fi
{% endif %}
    call_apt cache pkgnames kernel-image- |
        sed -n "s/^kernel-image-\($flavour\)#\([0-9]*:\)*\([^-:]*\)-\([^:@]*\).*/\1 \3 \4/p" |
        sort -V -k 2 | tail -n 1 | while read -r flavour version release; do
        if [ ! -e "/boot/vmlinuz-$version-$flavour-$release" ]; then
            say "$flavour $version-$release"
        fi
    done
}

# list_package_files PACKAGE...: prints the files of those that are installed.
list_package_files() {
    rpm -ql "$@" 2>/dev/null
}

# describe_held_packages OUTPUT: names the updates that APT's simulation keeps back.
describe_held_packages() {
    list_kept_back_packages "$1" | join_lines ' ' | sed 's/^/kept back: /'
}

# describe_pinned_kernel: ALT has no pins. The link /boot/vmlinuz selects the kernel.
describe_pinned_kernel() {
    :
}
