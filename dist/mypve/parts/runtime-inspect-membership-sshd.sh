# need_valid_sshd_config: requires that "sshd -t" accepts the present configuration.
need_valid_sshd_config() {
    need --fault 'ssh.fine' 'the sshd configuration is invalid' \
        'the sshd configuration is valid' 'Fix the errors that sshd -t reports. Otherwise nobody can log in after sshd restarts.' sshd_accepts
}

# sshd_accepts [FILE]: returns whether sshd accepts FILE, by default its current configuration.
sshd_accepts() {
    if sshd_error=$(/usr/sbin/sshd -t ${1:+-f "$1"} 2>&1); then return 0; fi
    note "$sshd_error"
    actual=$sshd_error
    return 1
}

# ssh_to [NAME=]ADDRESS COMMAND...: runs the command there as root, with key authentication and without prompts. With
# NAME, the host key is looked up as Proxmox VE does for that member.
ssh_to() {
    name_to_ssh "$1"
    ssh_address=${1#*=}
    shift
    # Processes that ssh leaves running must not inherit the lock and the log.
    # shellcheck disable=SC2086 # split into words
    LC_PVE_TICKET=pvegen ssh -n $ssh_options -o BatchMode=yes -o ConnectTimeout="$limit_ssh" \
        -o ServerAliveInterval=5 ${ssh_socket:+-S "$ssh_socket"} "root@$ssh_address" "$@" 8>&- 9>&-
}

# name_to_ssh [NAME=]ADDRESS: sets $ssh_options to the options with which Proxmox VE verifies a member (PVE/SSHInfo.pm:
# ssh_info_to_ssh_opts): its name and, since pve-cluster 8.0.6, its host key in /etc/pve.
name_to_ssh() {
    ssh_options=''
    if [ "$1" != "${1#*=}" ]; then ssh_options="-o HostKeyAlias=${1%%=*}"; fi
    known_file=/etc/pve/nodes/${1%%=*}/ssh_known_hosts
    if [ -r "$known_file" ] && ! package_older pve-cluster 8.0.6; then
        ssh_options="$ssh_options -o UserKnownHostsFile=$known_file -o GlobalKnownHostsFile=none"
    fi
}

