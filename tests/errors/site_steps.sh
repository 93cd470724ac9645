set -eu
for node in pve1 pve2; do
    want_directory "/srv/$node"
done
