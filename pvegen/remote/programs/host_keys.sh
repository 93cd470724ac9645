# Prints this node's public SSH host keys.
cat /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub 2>/dev/null
:
