# Prints the receipt of the latest scheduled check or, failing that, of the latest verify or apply.
logs=/var/log/pvegen
for receipt in "$logs/$cluster.watch.receipt" /run/pvegen/watch.receipt; do
    [ ! -s "$receipt" ] || exec cat "$receipt"
done
receipt=$(grep -l -s -e '^call [av]' "$logs/$cluster".*.receipt "/root/$node.receipt" | xargs -r ls -t | head -n 1)
[ -z "$receipt" ] || cat "$receipt"
