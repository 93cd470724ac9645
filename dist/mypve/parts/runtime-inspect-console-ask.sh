# --- "apply --ask": a whole change at the console. It runs the commands plan, apply --plan, secret and verify
#
# Each is a new process of this script. The exit status 2 means that work or access remains, and 78 a refusal.

# apply_interactively WORD...: plans, asks, applies, offers the missing secrets, verifies, and exits. The words are the
# command line.
apply_interactively() {
    # $copy differs from $0 if the script comes from standard input, so that it cannot be started again.
    if ! has_terminal || [ "$copy" != "$0" ]; then end_call 78 "Nothing was changed: there is no terminal for the question. Run the script's file at the console or through ssh -t. Or save a plan, review it, and apply it: sh $again plan FILE; sh $again apply --plan FILE"; fi
    need_this_host
    make_ask_folder
    continuing_call=$(as_typed "$@")
    trap 'exit 129' HUP
    trap 'end_ask_early 130' INT
    trap 'end_ask_early 143' TERM
    has_changed_node='' offered_secrets='' reviewed_plan=''
    apply_receipt=${receipt_file:-/var/log/pvegen/$cluster.apply.receipt}
    # A join can bring objects to remove, a secret can release other changes, and a removal can wait for another.
    for ask_round in 1 2 3; do
        asked_plan=$ask_folder/$ask_round.plan
        make_asked_plan
        if [ -n "$reviewed_plan" ] && ! has_planned_changes "$asked_plan"; then break; fi
        review_asked_plan
        reviewed_plan=$asked_plan
        apply_asked_plan
        if [ "$ask_round" = 1 ] && is_last_applied; then copy_scripts "$node.sh"; fi
        # The "secret" command replaces the receipt.
        waiting_removals=$(grep -s -e '# TODO by plan' "$apply_receipt")
        offer_secrets "$(list_missing_secrets "$apply_receipt")" && continue
        if [ -z "$waiting_removals" ]; then break; fi
    done
    verify_and_end_ask
}

# run_with_apply_options WORD...: runs plan or apply with the options that "apply --ask" was given.
run_with_apply_options() {
    if [ "$confirm" = manual ]; then set -- "$@" --confirm manual; fi
    # shellcheck disable=SC2086 # split into words
    run_own_command "$@" $repeated_options ${overwrite:+--overwrite} ${fingerprint:+--fingerprint "$fingerprint"} \
        --confirm-within "$confirm_within"
}

# make_asked_plan: saves $asked_plan, after the secrets that it needs. Otherwise it shows the refusal, and exits.
make_asked_plan() {
    while true; do
        print_wrapped "$node in cluster $cluster: planning the changes..."
        plan_output=$(run_with_apply_options plan "$asked_plan" --text --quiet --receipt "$ask_folder/receipt" 2>&1)
        if [ -f "$asked_plan" ]; then return 0; fi
        if ! offer_secrets "$(list_secrets_for_plan)"; then break; fi
    done
    page_rows '' "$(print_wrapped "$plan_output")"
    end_ask_early 78
}

# list_secrets_for_plan: prints the missing secrets for which the last plan may have been refused.
list_secrets_for_plan() {
    for missing_secret in $(list_missing_secrets "$ask_folder/receipt" 2>/dev/null); do
        if is_secret_needed_to_plan "$missing_secret"; then printf '%s\n' "$missing_secret"; fi
    done
}

# review_asked_plan: shows $asked_plan, and exits unless its changes are approved.
review_asked_plan() {
    if ! has_planned_changes "$asked_plan"; then
        # It is applied all the same, because the node records the script. The pause keeps its remarks readable.
        page_rows '' "$(print_plans "$asked_plan")" || end_declined
        if ! grep -q -e '^note ' -e '^warning ' "$asked_plan"; then return 0; fi
        ask_for_next_page '-- Enter: continue, q: cancel --' || end_declined
        return 0
    fi
    if [ -n "$reviewed_plan" ] && is_plan_covered "$asked_plan" "$reviewed_plan"; then return 0; fi
    confirm_plans "$(print_ask_notice)" "$asked_plan" || end_declined
}

# print_ask_notice: prints what the user must know before approving $asked_plan.
print_ask_notice() {
    if [ -n "$reviewed_plan" ]; then printf '%s\n' 'These further changes could not be planned before the earlier ones were made.'; fi
    if has_mark on-trial "$asked_plan"; then describe_firewall_trial "$again"; fi
}

# end_declined: exits because the user has not approved a plan.
end_declined() {
    if [ -n "$has_changed_node" ]; then end_call 2 'The node is not complete: the further changes were not made, because the answer was not yes.'; fi
    end_call 2 'Nothing was changed, because the answer was not yes.'
}

# apply_asked_plan: applies $asked_plan, and exits unless that finishes. Status 2 means that work is left.
apply_asked_plan() {
    printf '\n'
    run_with_output_options run_with_apply_options apply --plan "$asked_plan" --verify-follows
    apply_status=$?
    case $apply_status in
        0 | 2) has_changed_node=yes ;;
        *) end_ask_early "$apply_status" ;;
    esac
}

# run_with_output_options COMMAND...: runs apply or verify with the given options for the output and the receipt.
run_with_output_options() {
    if [ "$text" = all ]; then set -- "$@" --text; fi
    "$@" ${quiet:+--quiet} ${receipt_file:+--receipt "$receipt_file"}
}

# offer_secrets NAMES: prompts for those that this run has not offered yet, and returns whether it has set any.
offer_secrets() {
    has_new_secret=''
    for offered_secret in $1; do
        if is_word "$offered_secret" "$offered_secrets" || ! is_word "$offered_secret" "${secret_names:-}"; then
            continue
        fi
        if [ -z "$offered_secrets" ]; then print_wrapped '' 'Some secrets need a value. At a prompt, Enter skips the secret.'; fi
        offered_secrets="$offered_secrets $offered_secret"
        while prompt_secret "$offered_secret" "$node"; do
            set_prompted_secret "$offered_secret" || continue
            has_new_secret=yes has_changed_node=yes
            break
        done
    done
    [ -n "$has_new_secret" ]
}

# set_prompted_secret NAME: runs the "secret" command with the answers of prompt_secret.
set_prompted_secret() {
    case $secret_form in
        line) printf '%s\n' "$secret_value" | run_own_command secret "$1" --quiet --password-fd 0 ;;
        file) run_own_command secret "$1" --quiet --data-file "$secret_path" ;;
        certificate) run_own_command secret "$1" --quiet --cert-file "$secret_path" --key-file "$secret_key_path" ;;
        token)
            run_own_command secret "$1" --quiet || return 1
            # Further output would push the value off the screen.
            read_typed_answer 'Store the token'\''s value, then press Enter.' || return 0
            ;;
    esac
}

# verify_and_end_ask: verifies the node, prepares it for the nodes that join through it, and exits.
verify_and_end_ask() {
    if is_join_member; then close_after_last_join; fi
    printf '\n'
    run_with_output_options run_own_command verify ${only:+--only "$only"} ${from:+--from "$from"}
    ask_status=$?
    if is_join_member; then prepare_for_joins || ask_status=1; fi
    verify_receipt=${receipt_file:-/var/log/pvegen/$cluster.verify.receipt}
    if [ -f "$verify_receipt" ]; then print_wrapped '' "Carry this receipt back: $verify_receipt"; fi
    remaining_names=$(sed -n 's/^access //p' "$verify_receipt" 2>/dev/null | join_access_names)
    if [ -n "$remaining_names" ]; then
        print_wrapped "Access remains on $node for: $remaining_names."
    elif [ "$ask_status" != 0 ]; then
        ask_findings=$(summarize_findings "$verify_receipt" 2>/dev/null)
        if [ -n "$ask_findings" ]; then
            print_wrapped "Apply has finished, but the node is not complete: $ask_findings."
        else
            print_wrapped 'The node is not complete; see above.'
        fi
        end_ask_early "$ask_status"
    fi
    exit "$ask_status"
}

# is_join_member: returns whether other nodes join through this one by password, and this run has all steps.
is_join_member() {
    command -v prepare_for_joins >/dev/null && [ -z "$only$from" ] && is_member
}

# end_ask_early STATUS: prints the command that continues, and exits. Status 78 would say that nothing has changed.
end_ask_early() {
    if [ "$1" = 130 ]; then printf '\n'; fi
    say "To continue, run again: sh $again $continuing_call"
    if [ "$1" = 78 ] && [ -n "$has_changed_node" ]; then exit 1; fi
    exit "$1"
}

