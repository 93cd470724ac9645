# For all_nodes.sh: starts $script in its own session, prints its output, and exits with its status. The script outlives
# this login. A second call with the same $job starts nothing, and prints the output again from the beginning.
if mkdir "$job" 2>/dev/null; then
    rm -f "$receipt"
    true >"$job/output" || exit 1
    # shellcheck disable=SC2016
    setsid sh -c '
        run_folder=$1 job=$2
        shift 2
        sh "$@" &
        echo "$!" >"$run_folder/pid"
        wait "$!"
        echo "$?" >"$job/status"
    ' sh "$run_folder" "$job" "$script" "$@" --receipt "$receipt" >>"$job/output" 2>&1 &
    echo "$!" >"$job/pid"
fi
if [ -s "$job/pid" ]; then tail -n +1 -f -s 0.3 --pid "$(cat "$job/pid")" "$job/output"; fi
if [ -s "$job/status" ]; then exit "$(cat "$job/status")"; fi
echo "The script has left no result. The node may have restarted, or its /run may be full. See /var/log/pvegen there."
exit 137
