# --- The report: a tar archive with the nodes' receipts, plans and package data, and the facts of one node. It never
# has a log
{!# The administrator carries the report to the workstation. Its files are collected in $results. pvegen-bundle sets
    PVEGEN_BUNDLE to the archive's path. Facts are a node's configuration. #!}

report_status='' # the exit status of write_report, once it has run

writes_report() {
    is_word "$call" 'plan apply verify update'
}

# write_report_once: a command that names the report has it written before the run ends.
write_report_once() {
    if [ -z "${report_status:-}" ]; then
        write_report
        report_status=$?
    fi
    return "$report_status"
}

# write_report: writes it beside the bundle, or else to /root, and prints where it is.
write_report() {
    print_progress_line 'Writing the report ...'
    if [ -z "$is_interrupted" ]; then
        fetch_facts
        # A first run may be refused after its logins, before any node has got its script.
        contacted_nodes=$(keep_words "$described_nodes" "$selected_nodes $outside_nodes")
        run_in_parallel fetch_package_data "${reached_nodes:-$contacted_nodes}"
    fi
    print_progress_line ''
    # The new report may replace the reviewed one. A repeated apply --plan must find the same plans, and no others.
    if [ -n "$reviewed_report" ]; then
        rm -f "$results"/*.plan
        cp "$results"/reviewed/*.plan "$results/"
    fi
    printf '%s\n' 'pvegen-report 1' "cluster $cluster" "call $call" "node $here" \
        "ended $(date -u '+%s %Y-%m-%dT%H:%M:%SZ')" ${signed_commit:+"commit $signed_commit"} >"$results/report"
    [ -x /usr/local/sbin/pvegen-bundle ] || echo 'launcher missing' >>"$results/report"
    bundle_folder=$(print_bundle_folder)
    for saving_folder in "$bundle_folder" /root; do
        if save_report "$saving_folder" 2>"$results/error"; then
            print_wrapped "Report: $report_path"
            return 0
        fi
        print_wrapped "Cannot write the report to $saving_folder: $(print_last_error)"
    done
    print_wrapped 'No report was written.'
    return 1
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

# withdraw_earlier_results: keeps an earlier report from passing for the result of this run, which may be refused or
# killed, or find no room for its own. A bundle that was started at another site by mistake keeps its report.
withdraw_earlier_results() {
    if ! writes_report || [ -n "$is_other_site" ]; then return 0; fi
    for report_folder in "$(print_bundle_folder)" /root; do
        earlier_report=$report_folder/$cluster.report
        has_verify_receipt "$earlier_report" || continue
        # This needs no free space, and keeps the plans for apply --plan.
        if is_safe_for_report "$report_folder"; then
            tar --delete --force-local --wildcards -f "$earlier_report" '*.receipt' '*.facts'
        fi
        if has_verify_receipt "$earlier_report"; then rm -f "$earlier_report"; fi
        sync "$earlier_report" "$report_folder"
        if has_verify_receipt "$earlier_report"; then
            print_wrapped "$earlier_report is from an earlier run, and cannot be removed. Do not rely on it."
        fi
    done 2>/dev/null
}

# has_verify_receipt REPORT: only such a report can say that the cluster is complete.
has_verify_receipt() {
    [ -f "$1" ] && tar -x -O --wildcards -f - '*.receipt' <"$1" | grep -q -x -e 'call verify'
}

# is_safe_for_report FOLDER: returns whether no other user could plant a file or a link in the report's place.
is_safe_for_report() {
    [ -n "$(find "$1/." -prune -user 0 ! -perm -020 ! -perm -002)" ] || return 1
    [ -z "$(find "$1/$cluster.report" -prune ! -type f 2>/dev/null)" ]
}

# save_report FOLDER: replaces $report_path atomically.
save_report() {
    report_path=$1/$cluster.report
    if ! is_safe_for_report "$1"; then
        echo "other users can write there, or $cluster.report is not a regular file" >&2
        return 1
    fi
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
    for packed_file in "$results/report" "$results"/*.receipt "$results"/*.plan "$results"/*.facts "$results"/*.packages; do
        if [ -e "$packed_file" ]; then echo "${packed_file##*/}"; fi
    done | tar -c -f - --format=ustar -C "$results" -T -
}

# fetch_facts: runs the bundle's probe on the first node that has answered. "pvegen pull" needs only one node's facts.
fetch_facts() {
    is_bundled probe.sh || return 0
    for probed_node in $reached_nodes; do
        if on_node "$probed_node" timeout 120 sh -s <"$folder/probe.sh" >"$results/$probed_node.facts" \
            2>"$results/error"; then
            return 0
        fi
        print_progress_line ''
        print_wrapped "The report has no facts of $probed_node: $(print_last_error)"
        rm -f "$results/$probed_node.facts"
    done
}

# fetch_package_data NODE: gets what "pvegen medium" needs. ALT Linux has none.
fetch_package_data() {
    is_bundled update.sh || return 0
    on_node "$1" timeout 120 sh -s package-data <"$folder/update.sh" >"$results/$1.fetched" 2>/dev/null || return 0
    # Root's login shell may print something first.
    sed -n '/^pvegen-packages /,$p' "$results/$1.fetched" >"$results/$1.packages"
}

# extract_reviewed_plans: reads the plans of --plan REPORT. The report is not signed, so no path comes from it, and a
# plan can only limit what a script does. The node scripts refuse a plan that is damaged, cut off or not their own.
extract_reviewed_plans() {
    [ -f "$reviewed_report" ] || refuse "There is no file $reviewed_report."
    [ "$(read_report_member report | head -n 2)" = "$(printf '%s\n' 'pvegen-report 1' "cluster $cluster")" ] ||
        refuse "$reviewed_report is not a report of $cluster."
    for reported_node in $described_nodes; do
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
