# Prints the values that a clone shares with its original. The machine ID salts checksums, so only a hash of it leaves.
if grep -q -s -x -E -e '[0-9a-f]{32}' /etc/machine-id; then
    { echo pvegen-identity && head -c 32 /etc/machine-id; } | sha256sum | sed 's/ .*//; s/^/pvegen-identity /'
fi
grep -h -s -o -E -e 'AAAA[^ ]+' /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub | sed 's/^/pvegen-identity /'
