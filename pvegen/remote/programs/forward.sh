# Copies $file from this member to $folder/$name on the member $node, whose host key is verified as Proxmox VE does it
# (ssh_info_to_ssh_opts in PVE::SSHInfo).
address=$(get_member_address "$node")
[ -n "$address" ] || exit 1
known_hosts=/etc/pve/nodes/$node/ssh_known_hosts
[ -r "$known_hosts" ] || known_hosts=/root/.ssh/known_hosts
ssh -o BatchMode=yes -o ConnectTimeout=10 -o "HostKeyAlias=$node" -o "UserKnownHostsFile=$known_hosts" "root@$address" \
    "umask 077 && cat >$folder/$name.new && mv -f $folder/$name.new $folder/$name" <"$file"
