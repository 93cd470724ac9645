#!/bin/sh
{{ ("Installs Proxmox VE on a plain Debian server that is a node of " ~ cluster ~ ". Run it as root, on that server.") | comment }}
#   sh install_pve.sh          shows the plan and the next command; it changes nothing
#   sh install_pve.sh apply    installs; if the login is lost, it continues, and the same command shows or finishes it
#   sh install_pve.sh reboot   boots Proxmox's kernel on trial
#   sh install_pve.sh confirm  after that reboot: keeps Proxmox's kernel, and ends the installation
#   --rename                   allows apply to change the host name
#   --force                    allows reboot although the node has running guests or is in a cluster
#   --node NAME                refuses any other node; by default, the server's address selects the node
# Exit status: 0 done, 2 the installation is pending, 1 failed, 78 refused.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root
umask 022

suite={{ suite | string }} debian_major={{ debian | string }}
described_proxy={{ proxy | string }}
keyring={{ keyring | string }}
key_fingerprints={{ fingerprints | string }}
source_kinds={{ sources | map(attribute="kind") | join(" ") | string }}
# This directory exists from the first change until the confirmation. See begin_installation.
state_dir=/var/lib/pvegen-install
backup_dir=/var/backups/pvegen-install
run_dir=/run/pvegen-install
unit=pvegen-install log=/var/log/pvegen-install.log

# list_described_nodes: prints "NAME FQDN ADDRESS HOSTS-ADDRESS MAC MACHINE-ID PREFIX GATEWAY MAIN-NICS NICS", with "-"
# for an unspecified value. The NICs are separated by commas; the main ones carry the address.
list_described_nodes() {
    cat {{ nodes | heredoc }}
}

# print_described_source KIND: prints the APT source file for one of $source_kinds.
print_described_source() {
{% for one in sources %}
    [ "$1" != {{ one.kind }} ] || cat {{ one.text | heredoc }}
{% endfor %}
}

# print_mirror_key KIND: prints the described key of that mirror, or nothing.
print_mirror_key() {
{% for one in mirror_keys %}
    [ "$1" != {{ one.kind }} ] || cat {{ one.text | heredoc }}
{% else %}
    true
{% endfor %}
}

print_signing_key() {
    base64 -d {{ key | heredoc }}
}

{% include 'install/commands.change.sh' %}

{% include 'install/files.change.sh' %}

{% include 'install/access.change.sh' %}

{% include 'install/packages.change.sh' %}

{% include 'install/boot.change.sh' %}

{% include 'install/plan.sh' %}

{% include 'install/host.sh' %}

{% include 'install/packages.sh' %}

{% include 'install/boot.sh' %}

{% include 'install/boot-loader.sh' %}

{% include 'install/network.sh' %}

{% include 'install/described-network.sh' %}

{% include 'install/nic-names.sh' %}

{% include 'install/advertisements.sh' %}

{% include 'secrets/failed-queries.fragment.sh' %}

{% include 'secrets/apt-output.fragment.sh' %}

{% include 'install/main.sh' %}

main "$@"
