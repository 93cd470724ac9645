# sshd_accepts [FILE]: it can read this configuration, or its own as it is.
sshd_accepts() {
    if sshd_error=$(/usr/sbin/sshd -t ${1:+-f "$1"} 2>&1); then return 0; fi
    note "$sshd_error"
    actual=$sshd_error
    return 1
}

# ssh_to [NAME=]ADDRESS COMMAND...: runs it there as root, by key alone, never asking; a member is known by its name.
ssh_to() {
    name_to_ssh "$1"
    ssh_address=${1#*=}
    shift
    # The lock and the log are not for what ssh leaves running.
    # shellcheck disable=SC2086 # they are words
    LC_PVE_TICKET=pvegen ssh -n $ssh_options -o BatchMode=yes -o ConnectTimeout="$limit_ssh" \
        -o ServerAliveInterval=5 "root@$ssh_address" "$@" 8>&- 9>&-
}

# name_to_ssh [NAME=]ADDRESS: sets $ssh_options, by which Proxmox VE knows a member (PVE/SSHInfo.pm:
# ssh_info_to_ssh_opts): its name, and from pve-cluster 8.0.6 on the host key that it has put into /etc/pve.
name_to_ssh() {
    ssh_options=''
    if [ "$1" != "${1#*=}" ]; then ssh_options="-o HostKeyAlias=${1%%=*}"; fi
    known_file=/etc/pve/nodes/${1%%=*}/ssh_known_hosts
    if [ -r "$known_file" ] && ! package_older pve-cluster 8.0.6; then
        ssh_options="$ssh_options -o UserKnownHostsFile=$known_file -o GlobalKnownHostsFile=none"
    fi
}
