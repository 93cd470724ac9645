# is_done_reach NODE=ADDRESS=STEP...: succeeds if each node has its address on the new link, or a later link step is
# done.
is_done_reach() {
    [ "$last_link_step" -gt "$number" ] || [ -z "$(list_blockers_reach "$@")" ]
}
list_blockers_reach() {
    for word do
        address=${word#*=} address=${address%=*}
        # A firewall may drop the ping, but the neighbour table then still has an entry.
        ping -c 1 -W 1 "$address" >/dev/null 2>&1 || ip neigh show to "$address" | grep -q lladdr ||
            {
                echo "${word%%=*} does not have $address yet. Run there: sh ${word%%=*}.sh apply --only ${word##*=}"
                warn_if_script_outdated "${word%%=*}"
            }
    done
}
