# --- The report: a tar archive with the nodes' receipts and plans, and the facts of one node. It never has a log

# write_report: writes it beside the bundle, or else to /root, and prints where it is.
write_report() {
    if [ -z "$is_interrupted" ]; then fetch_facts; fi
    # The new report may replace the reviewed one. A repeated apply --plan must find the same plans, and no others.
    if [ -n "$reviewed_report" ]; then
        rm -f "$results"/*.plan
        cp "$results"/reviewed/*.plan "$results/"
    fi
    printf '%s\n' 'pvegen-report 1' "cluster $cluster" "call $call" "node $here" \
        "ended $(date -u '+%s %Y-%m-%dT%H:%M:%SZ')" >"$results/report"
    bundle_folder=$(print_bundle_folder)
    if save_report "$bundle_folder" 2>/dev/null; then
        print_wrapped "Report: $report_path"
    elif save_report /root 2>/dev/null; then
        print_wrapped "Report: $report_path, because $bundle_folder is read-only, full, or writable by other users."
    else
        print_wrapped "No report: it could be written neither to $bundle_folder nor to /root."
        return 1
    fi
    return 0
}

print_bundle_folder() {
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        dirname "$PVEGEN_BUNDLE"
    elif [ "${folder##*/}" = "$cluster" ]; then
        dirname "$folder"
    else
        printf '%s\n' "$folder"
    fi
}

# save_report FOLDER: replaces $report_path atomically, unless another user could plant a file or a link there.
save_report() {
    report_path=$1/$cluster.report
    [ -n "$(find "$1/." -prune -user 0 ! -perm -020 ! -perm -002)" ] || return 1
    [ -z "$(find "$report_path" -prune ! -type f)" ] || return 1
    rm -f "$report_path.new"
    # The medium may be pulled out right afterwards.
    if pack_report >"$report_path.new" && sync "$report_path.new" && mv -f "$report_path.new" "$report_path"; then
        sync "$report_path" "$1"
        return 0
    fi
    rm -f "$report_path.new"
    return 1
}

pack_report() {
    for packed_file in "$results/report" "$results"/*.receipt "$results"/*.plan "$results"/*.facts; do
        if [ -e "$packed_file" ]; then echo "${packed_file##*/}"; fi
    done | tar -c -f - --format=ustar -C "$results" -T -
}

# fetch_facts: runs the bundle's probe on the first node that has answered. "pvegen pull" needs only one node's facts.
fetch_facts() {
    is_bundled probe.sh || return 0
    for probed_node in $reached_nodes; do
        if on_node "$probed_node" timeout 120 sh -s <"$folder/probe.sh" >"$results/$probed_node.facts" 2>/dev/null; then
            return 0
        fi
        rm -f "$results/$probed_node.facts"
    done
}

# extract_reviewed_plans: reads the plans of --plan REPORT. The report is not signed, so no path comes from it, and a
# plan can only limit what a script does. The node scripts refuse a plan that is damaged, cut off or not their own.
extract_reviewed_plans() {
    [ -f "$reviewed_report" ] || refuse "There is no file $reviewed_report."
    [ "$(read_report_member report | head -n 2)" = "$(printf '%s\n' 'pvegen-report 1' "cluster $cluster")" ] ||
        refuse "$reviewed_report is not a report of $cluster."
    for reported_node in $described_members; do
        reported_plan=$results/reviewed/$reported_node.plan
        read_report_member "$reported_node.plan" >"$reported_plan"
        if [ -s "$reported_plan" ]; then continue; fi
        rm -f "$reported_plan"
        if is_word "$reported_node" "$selected_nodes"; then
            refuse "$reviewed_report has no plan for $reported_node. For new plans, run:" "  $(format_command plan)"
        fi
    done
}

# read_report_member NAME: prints at most as much as the workstation accepts for a plan.
read_report_member() {
    tar -x -O -f - "$1" 2>/dev/null <"$reviewed_report" | head -c 32M
}
