# The arguments are NODE=ADDRESS, as described. Prints "pvegen-address NODE OLD USERS" for each member that has another
# IPv4 address, or whose address change is unfinished. USERS are the settings of corosync and Ceph that need OLD.
member_records=$(read_members)
for described do
    node=${described%%=*} new=${described#*=}
    old=$(printf '%s\n' "$member_records" | sed -n "s/^node $node .* \([0-9.]*\)\$/\1/p")
    # If the description was reverted during a change, the steps that end it are due for the abandoned address.
    if [ "$old" = "$new" ]; then old=$(read_address_record "$node" | sed -n "s/ $new\$//p; s/^$new //p"); fi
    [ -n "$old" ] || continue
    echo "pvegen-address $node $old $(list_address_users "$node" "$old" "$new" | paste -s -d , - | sed 's/,/, /g')"
done
