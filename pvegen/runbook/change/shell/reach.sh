# is_done_reach NODE=ADDRESS=STEP...: succeeds if each node has its address on the new link, or a later link step is
# done.
is_done_reach() {
    [ "$last_link_step" -gt "$number" ] || [ -z "$(list_blockers_reach "$@")" ]
}
list_blockers_reach() {
    for word do
        address=${word#*=} address=${address%=*}
        does_machine_respond "$address" ||
            {
                echo "${word%%=*} does not have $address yet." \
                    "Run there: sh ${word%%=*}.sh apply --ask --only ${word##*=}"
                warn_if_script_outdated "${word%%=*}"
            }
    done
}
