# --- Creating the cluster, and joining a node. The node's script does both, with all its guards
# The joining node must log in to a member. Its key is authorized there while descriptor 6 is open, and until no join
# is under way. Descriptor 5 has the output of that program, which is not a job of this shell and can outlive it.
{!# $joined_members has NODE=MEMBER for each node that joins. $admits_keys is set unless the description has the
    nodes' keys. #!}

has_new_member='' admitting_member=''
# shellcheck disable=SC2016 # for the node's shell
{
    host_keys_program={{ remote_program("host_keys") }}
    known_hosts_program={{ remote_program("know") }}
    keys_program={{ remote_program("keys") }}
    admit_program={{ remote_program("admit") }}
    close_program={{ remote_program("close") }}
}

# begin_join NODE: prepares the run of a node's script that creates or joins the cluster.
begin_join() {
    is_word "$1" "$joining_nodes" || return 0
    if [ -n "$admits_keys" ]; then admit_key "$1" "$(get_listed_value "$1" "$joined_members")"; fi
}

# end_join NODE: after the node's script has ended, notes a new member. From then on, the cluster's own key logs in.
end_join() {
    revoke_admitted_key 30
    if ! has_finished "$1" || ! is_word "$1" "$joining_nodes ${is_fresh_site:+$here}"; then return 0; fi
    await_member_address "$1"
    has_new_member=yes is_fresh_site=''
    joining_nodes=$(drop_words "$joining_nodes" "$1") outside_nodes=$(drop_words "$outside_nodes" "$1")
    read_membership
}

# admit_key NODE MEMBER: lets root on the node log in to the member.
admit_key() {
    if ! on_node "$1" test -s /root/.ssh/id_rsa.pub </dev/null >/dev/null 2>&1; then
        follow_script "$1" apply --only trust --plan "$run_folder/approved.plan"
    fi
    joining_key=$(on_node "$1" sh -c 'echo; cat /root/.ssh/id_rsa.pub' </dev/null 2>"$results/error" | select_keys)
    [ -n "$joining_key" ] || fail_on_node "$1" "root has no SSH key: $(print_last_error)"
    member_keys=$(print_host_keys "$2" 2>"$results/error")
    [ -n "$member_keys" ] || fail_on_node "$1" "the host keys of $2 cannot be read: $(print_last_error)"
    printf '%s\n' "$member_keys" | sed "s/^/$(get_described_address "$2") /" |
        on_node "$1" sh -c "$known_hosts_program" >/dev/null 2>"$results/error" ||
        fail_on_node "$1" "the host keys of $2 cannot be stored: $(print_last_error)"

    admission_id=$(od -A n -N 4 -t x1 /dev/urandom | tr -d ' ')
    rm -f "$results/admission.in" "$results/admission.out"
    mkfifo "$results/admission.in" "$results/admission.out" || fail_on_node "$1" 'cannot write to /run/pvegen.'
    (
        exec 4>&- 7>&-
        trap '' HUP
        on_node "$2" env "id=$admission_id" "node=$1" "join_minutes=$join_minutes" "minutes=$apply_minutes" \
            sh -c "echo; $keys_program$admit_program" <"$results/admission.in" >"$results/admission.out" 2>&1 &
    )
    exec 6>"$results/admission.in" 5<"$results/admission.out"
    admitting_member=$2
    printf '%s\n' "$joining_key" >&6
    while IFS= read -r admission_line <&5; do
        if [ "$admission_line" = pvegen-open ]; then return 0; fi
        printf '%s\n' "$admission_line"
    done >"$results/error"
    fail_on_node "$1" "$2 cannot authorize its key: $(print_last_error)"
}

# revoke_admitted_key SECONDS: has the member remove the key, and waits that long for it.
revoke_admitted_key() {
    if [ -z "$admitting_member" ]; then return 0; fi
    exec 6>&-
    timeout "$1" cat <&5 >/dev/null ||
        print_wrapped "$admitting_member removes the temporary key of the join once that has ended."
    exec 5<&-
    admitting_member=''
}

# remove_abandoned_keys: removes the temporary keys of runs that no longer exist, for example after a power failure.
remove_abandoned_keys() {
    grep -q -s -e ' pvegen [0-9a-f]* on .* joins$' /root/.ssh/authorized_keys || return 0
    for cleaned_member in $(keep_words "$reached_nodes" "$member_nodes"); do
        on_node "$cleaned_member" env "join_minutes=$join_minutes" sh -c "$keys_program$close_program" </dev/null ||
            print_wrapped "$cleaned_member still authorizes the temporary key of a join, until that expires."
    done
}

print_host_keys() {
    on_node "$1" sh -c "echo; $host_keys_program" </dev/null | select_keys
}

# select_keys <TEXT: prints "TYPE DATA" for each public key. Root's login shell may print other lines.
select_keys() {
    awk '$1 ~ /^(ssh|ecdsa)-/ && $2 ~ /^AAAA/ { print $1, $2 }'
}

# describe_host_keys NODE: prints the fingerprints that ssh shows on a node that joins at its own console.
describe_host_keys() {
    if [ -z "$admits_keys" ] || ! is_word "$1" "$joining_nodes"; then return 0; fi
    joined_member=$(get_listed_value "$1" "$joined_members")
    echo "There, ssh shows one of these fingerprints of $joined_member:"
    print_host_keys "$joined_member" 2>/dev/null | while read -r host_key; do
        printf '%s\n' "$host_key" >"$results/host-key"
        ssh-keygen -l -f "$results/host-key" | awk '{ print "  " $2 }'
    done
}
