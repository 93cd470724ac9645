#!/bin/sh
# Runs the node scripts of mypve on all nodes. Run it as root on any member,
# or on the first node of a new cluster.
#   sh all_nodes.sh COMMAND [OPTION...]
#   check             show what would change (the default)
#   plan              the same, and save the plans in the report
#   apply             show the plans, ask, apply them in order, and verify;
#                     it creates the cluster, and joins new nodes
#   verify            test that the nodes are as described, and look for faults
#   update [DIR]      copy the scripts to /root, and show the next step of a
#                     rolling update; DIR has the APT source files of a medium
#   update --all      update and reboot all nodes in turn, from DIR or from a
#                     medium beside the bundle; the same command resumes
#   --node NAME       only this node; can be repeated
#   --only STEP       only this step
#   --yes             with apply: do not ask, and leave removals pending
#   --allow-removals  with --yes: make the removals too
#   --plan REPORT     with apply: apply the reviewed plans of this report
#   --take-back       revert a newer build, or give back removed access
#   --overwrite       override a refusal, e.g. discard manual edits
# All but check write a report, which you carry to the workstation.
# Exit status: 0 done; 4 something is left to do; 1 failed; 2 usage error.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root
unset CDPATH SSH_AUTH_SOCK # only the cluster's own key may log in
umask 077

cluster='mypve'
is_cluster='yes'
# In the order of applying. Only the first node changes cluster-wide objects.
described_nodes='pve1 pve2'
first_node=${described_nodes%% *}
described_addresses='pve1=10.0.0.251 pve2=10.0.0.252' # NODE=ADDRESS, or NODE= if none is described
joined_members='pve2=pve1' # NODE=MEMBER through which it joins
described_host_keys='' # NODE TYPE DATA, separated by commas
joins_by_api='' admits_keys='yes'
join_minutes=13 apply_minutes=51 # the longest times that a join and an apply can take
qdevice_address=''
described_secret_versions='' # NAME=VERSION
here=$(uname -n)
here=${here%%.*}
# Each node keeps the files of this run here. On this node, $results has the plans, receipts and output of all nodes.
run_folder=/run/pvegen/all-nodes.$here.$$
results=/run/pvegen/all-nodes

# --- The start and the end of a run

main() {
    reached_nodes='' applied_nodes='' has_started='' console_node='' exposed_nodes='' has_changed_logins=''
    is_interrupted='' is_other_site='' signed_commit='' site_notice='' medium_folder='' keeps_medium=''
    parse_arguments "$@"
    [ "$(id -u)" = 0 ] || refuse 'Run this script as root.'
    need_intact_scripts
    find_members
    need_own_site
    begin_run
    check_bundle_date
    if [ "$call" = update ]; then prepare_update; fi # it ends the run
    stop_for_manual_steps
    if can_reach_new_nodes; then reach_new_nodes; fi
    reach_selected_nodes
    if [ "$call" != verify ]; then supply_missing_packages; fi
    case $call in
        check | plan) show_plans ;;
        apply) apply_and_verify ;;
        verify) verify_nodes ;;
    esac
}

# need_intact_scripts: requires that the scripts beside this one are complete, and from one build.
need_intact_scripts() {
    is_bundled all_nodes.sh || refuse "$folder has no SHA256SUMS for this script. Run it in its unpacked bundle."
    checksum_errors=$(cd "$folder" && grep -e '[.]sh$' SHA256SUMS | sha256sum -c --quiet 2>&1) ||
        refuse "The scripts in $folder are damaged or incomplete. Unpack the bundle again." "$checksum_errors"
}

# is_bundled FILE: returns whether the file belongs to this build, and is no node's script. The folder may still have
# files of an earlier bundle.
is_bundled() {
    ! is_word "${1%.sh}" "$described_nodes" && cut -c 67- "$folder/SHA256SUMS" 2>/dev/null | grep -q -x -F -e "$1"
}

# begin_run: takes this script's lock, and prepares $results. From here on, every run ends through "finish".
begin_run() {
    mkdir -p /run/pvegen || refuse 'Cannot write to /run/pvegen.'
    exec 7>>"$results.lock"
    if ! flock -n 7; then
        print_wrapped "Waiting for an earlier run of all_nodes.sh on $here ..."
        flock -w 300 7 || refuse 'The earlier run has not ended. It may wait for an answer on another terminal.'
    fi
    close_outside_logins
    rm -rf "$results"
    mkdir -p "$results/reviewed" "$results/approved" "$results/applied" || refuse 'Cannot write to /run/pvegen.'
    trap 'close_outside_logins; rm -rf "$results"' EXIT
    if [ -n "$reviewed_report" ]; then extract_reviewed_plans; fi
    withdraw_earlier_results
    own_login=$(print_login)
    exec 4>&1
    trap : PIPE # the report is written even if nobody reads the output
    trap 'interrupt 129 HUP' HUP # a network change may drop the login, and ignores this signal
    trap 'interrupt 130 TERM' INT
    trap 'interrupt 143 TERM' TERM
}

# refuse LINE...: ends a run before it has contacted any node.
refuse() {
    withdraw_earlier_results >&2
    print_wrapped "$@" 'Nothing was changed.' >&2
    exit 1
}

# interrupt STATUS SIGNAL: stops the node scripts, which leave no file partly written, and ends the run.
interrupt() {
    trap '' HUP INT TERM
    # The trap may run inside a function whose output is redirected.
    exec >&4 2>&4
    is_interrupted=yes
    print_wrapped '' 'Stopping ...'
    if [ "$2" = HUP ]; then leave_detached_node; fi
    for stopped_node in $reached_nodes; do stop_script "$stopped_node" "$2"; done
    wait
    finish "$1" "Interrupted. To continue, run:" "  $(format_same_command)"
}

# finish STATUS LINE...: writes the report, prints the lines and the remaining access, and exits.
finish() {
    trap '' HUP INT TERM
    exit_status=$1
    shift
    revoke_admitted_key 3
    remaining_access=$(describe_remaining_access)
    if [ -n "$remaining_access" ] && [ "$exit_status" = 0 ]; then exit_status=4; fi
    if [ -n "$exposed_nodes" ]; then
        print_wrapped "Access from outside is untested. Try a new login to: $(join_words "$exposed_nodes")."
    fi
    if writes_report; then write_report_once || exit_status=1; fi
    for cleaned_node in $reached_nodes; do
        on_node "$cleaned_node" rm -rf "$run_folder" </dev/null 2>/dev/null
        release_medium "$cleaned_node"
    done
    if [ "$#" -gt 0 ]; then print_wrapped "$@" ${remaining_access:+"$remaining_access"}; fi
    exit "$exit_status"
}

# --- The command line
#   $call                                  check, plan, apply, verify or update
#   $named_nodes, $only, $reviewed_report  the values of --node, --only and --plan, or empty
#   $yes, $allows_removals, $updates_all   "yes" with --yes, --allow-removals and --all, or empty
#   $overrides                             --take-back and --overwrite as given, each after a space
#   $package_folder                        the DIR of update, or empty
#   $folder, $own_command                  the folder of this script, and the command that starts it again

parse_arguments() {
    call='' named_nodes='' only='' overrides='' yes='' allows_removals='' reviewed_report='' package_folder=''
    updates_all=''
    folder=$(cd "$(dirname "$0")" && pwd)
    # The launcher pvegen-bundle runs a temporary copy, and names the bundle in PVEGEN_BUNDLE.
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        own_command=$(quote_words pvegen-bundle "$PVEGEN_BUNDLE")
    else
        own_command=$(quote_words sh "$0")
    fi
    while [ "$#" -gt 0 ]; do
        case $1 in
            help | -h | --help) sed -n '2,/^[^#]/s/^# //p' "$0" && exit 0 ;;
            check | plan | apply | verify | update)
                [ -z "$call" ] || reject_usage "Give only one command, not $call and $1."
                call=$1
                ;;
            --node | --only | --plan)
                parse_option_value "$1" "${2:-}"
                shift
                ;;
            --all) updates_all=yes ;;
            --yes | -y) yes=yes ;;
            --allow-removals) allows_removals=yes ;;
            --take-back | --overwrite) overrides="$overrides $1" ;;
            *) parse_package_folder "$1" ;;
        esac
        shift
    done
    call=${call:-check}
    need_matching_options
}

# parse_package_folder DIR: an absolute path need not exist here, because the medium may be at another node.
parse_package_folder() {
    if [ "$call" != update ] || [ -n "$package_folder" ]; then reject_usage "Unknown argument: $1"; fi
    case $1 in
        /*) package_folder=$1 ;;
        *) package_folder=$(cd "./$1" 2>/dev/null && pwd) || reject_usage "$1 is neither an option nor a directory." ;;
    esac
}

# parse_option_value OPTION VALUE
parse_option_value() {
    case $2 in '' | -*) reject_usage "$1 needs a value." ;; esac
    case $1 in
        --node)
            is_word "$2" "$described_nodes" || reject_usage "There is no node $2. The nodes are: $described_nodes"
            named_nodes="$named_nodes $2"
            ;;
        --only)
            case $2 in *[!a-z0-9_-]*) reject_usage "There is no step $2." ;; esac
            [ -z "$only" ] || reject_usage '--only takes one step.'
            only=$2
            ;;
        --plan) reviewed_report=$2 ;;
    esac
}

need_matching_options() {
    if [ "$call" != apply ] && [ -n "$yes$allows_removals$reviewed_report" ]; then
        reject_usage '--yes, --allow-removals and --plan are only for apply.'
    elif [ "$call" = verify ] && [ -n "$overrides" ]; then
        reject_usage '--take-back and --overwrite are not for verify.'
    elif [ "$call" = update ] && { [ -n "$only" ] || is_word --overwrite "$overrides"; }; then
        reject_usage '--only and --overwrite are not for update.'
    elif [ -n "$updates_all" ] && { [ "$call" != update ] || [ -n "$named_nodes" ]; }; then
        reject_usage '--all is only for update, without --node.'
    elif [ -n "$updates_all" ] && ! has_terminal; then
        reject_usage 'update --all needs a terminal for its questions. Over SSH, use: ssh -t'
    elif [ -n "$allows_removals" ] && [ -z "$yes" ]; then
        reject_usage '--allow-removals is only for --yes. A plan that you confirm includes its removals.'
    elif [ -n "$yes" ] && [ -n "$reviewed_report" ]; then
        reject_usage '--plan does not ask, and applies the removals in its plans. Leave out --yes.'
    elif [ "$call" = apply ] && [ -z "$yes" ] && [ -z "$reviewed_report" ] && ! has_terminal; then
        plan_option=$(quote_words --plan "$(print_bundle_folder)/$cluster.report")
        reject_usage "There is no terminal on which to confirm the changes. Add --yes, or after plan: $plan_option"
    fi
}

reject_usage() {
    print_wrapped "$1" "All commands and options: $own_command help" >&2
    exit 2
}

# format_command COMMAND [NODES]: prints the command line with the options of this run that select its changes.
format_command() {
    printf '%s' "$own_command $1"
    if [ "$1" = update ]; then
        printf '%s' "${updates_all:+ --all}${package_folder:+ $(quote_words "$package_folder")}"
    fi
    for formatted_node in ${2:-$named_nodes}; do printf ' --node %s' "$formatted_node"; done
    printf '%s\n' "${only:+ --only $only}$overrides"
}

# format_same_command [NODES]: prints the command line that repeats this run, or runs it on these nodes.
format_same_command() {
    approval="${yes:+ --yes}${allows_removals:+ --allow-removals}"
    if [ -n "$reviewed_report" ]; then approval=" --plan $(quote_words "$reviewed_report")"; fi
    format_command "$call$approval" "${1:-}"
}

# --- The bundle's dates, and the cluster's records of the last applied ones. No node's clock is used
# A .sig file has the archive's signature, the line "pvegen-date 1 ARCHIVE-CHECKSUM TIME COMMIT", and that line's
# signature. The file COMMIT.txt in the archive has the unsigned line "pvegen-commit 1 TIME COMMIT [uncommitted]". The
# launcher is the command pvegen-bundle, which verifies a bundle and sets PVEGEN_BUNDLE.

# A record has one line, "TIME ORIGIN". An unsigned date has its own, so that it never blocks a signed bundle.
date_record=/etc/pve/pvegen-bundle
commit_record=/etc/pve/pvegen-bundle.commit
local_record_folder=/var/lib # has the records while /etc/pve may be unavailable
printed_mount_point=/usb     # the printed instructions unpack a copy, and leave the signature there
time_pattern='[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z'

# check_bundle_date: shows the date, and refuses to change nodes with an older bundle than the last applied one.
check_bundle_date() {
    signed_time='' date_notice='Warning: these scripts have no date, and may be old.'
    read_commit_date
    if find_signed_archive; then read_signed_date; fi
    print_wrapped "$date_notice"
    for checked_record in "$date_record" "$commit_record"; do
        if [ -e "$checked_record" ] && ! grep -q -E -e "^$time_pattern " "$checked_record"; then
            print_wrapped "Warning: $checked_record is damaged, so an old bundle is not recognized."
        fi
    done
    is_older_bundle || return 0
    this_date=$(print_own_date) last_date=$(print_last_date)
    date_notice=$(printf '%s\n' 'This bundle is older than the last applied one.' \
        "  This one:     $(format_time "${this_date%% *}") by ${this_date#* }" \
        "  Last applied: $(format_time "${last_date%% *}") by ${last_date#* }")
    if ! is_word "$call" 'check plan verify' && ! is_word --take-back "$overrides"; then
        refuse "$date_notice" "Use the newest bundle. To go back on purpose, or if a date was wrong, run:" \
            "  $(format_same_command) --take-back"
    fi
    print_wrapped "$date_notice"
}

# read_commit_date: sets $commit_date to "TIME commit ID", and $date_notice, if the bundle was made in a repository.
read_commit_date() {
    commit_date=''
    is_bundled COMMIT.txt || return 0
    (cd "$folder" && grep -e ' COMMIT[.]txt$' SHA256SUMS | sha256sum -c --status 2>/dev/null) ||
        refuse "The file COMMIT.txt in $folder is damaged or missing. Unpack the bundle again."
    commit_date=$(grep -x -E -e "pvegen-commit 1 $time_pattern [0-9a-f]+( uncommitted)?" "$folder/COMMIT.txt" |
        awk '{ print $3, "commit", substr($4, 1, 12) (NF > 4 ? " with uncommitted changes" : "") }')
    if [ -z "$commit_date" ]; then return 0; fi
    date_notice="Committed on $(format_time "${commit_date%% *}"), ${commit_date#* }. The date is not signed."
}

# find_signed_archive: sets $signed_archive to the archive with these scripts, and copies its signature to $results.
find_signed_archive() {
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        # Every released launcher keeps its verified copies here.
        signed_archive=$folder/../.tar signature_file=$folder/../.sig
    else
        signed_archive=$(print_archive_in "$(print_bundle_folder)" || print_archive_in "$printed_mount_point") ||
            return 1
        signature_file=$signed_archive.sig
    fi
    [ -f "$signature_file" ] || return 1
    # An editor or a mail program may have changed the encoding, the line endings or the spacing.
    tr '\r' '\n' <"$signature_file" | tr -c -d '\n -~' | awk 'NF { $1 = $1; print }' >"$results/archive.sig"
}

# print_archive_in FOLDER: prints the path of its signed archive. Fails unless that has these scripts.
print_archive_in() {
    [ -f "$1/$cluster.tar.sig" ] && is_safe_for_report "$1" || return 1
    # A copy made with "cp *" lacks the settings for ShellCheck.
    tar -x -O -f "$1/$cluster.tar" "$cluster/SHA256SUMS" 2>/dev/null | grep -v -e ' [.]shellcheckrc$' |
        (cd "$folder" && sha256sum -c --status 2>/dev/null) || return 1
    printf '%s\n' "$1/$cluster.tar"
}

# read_signed_date: sets $signed_time, $signer and $date_notice if the signature has a date. It refuses a damaged one.
read_signed_date() {
    date_block=$(sed '1,/^-----END SSH SIGNATURE-----$/d' "$results/archive.sig")
    # Without the launcher, OpenSSH may be too old for signatures, or the file may remain from an earlier bundle.
    signing_key=$(print_signing_key "$results/archive.sig" <"$signed_archive") || return 0
    if [ "$(sed -n '/^-----END/,$p' "$results/archive.sig")" = '-----END SSH SIGNATURE-----' ]; then return 0; fi
    printf '%s\n' "$date_block" | head -n 1 >"$results/date"
    printf '%s\n' "$date_block" | sed 1d >"$results/date.sig"
    is_date_authentic ||
        refuse "The date in the bundle's .sig file is damaged, or belongs to another bundle. Copy both files again."
    read -r _ _ _ signed_time signed_commit <"$results/date"
    signer=$(grep -s -m 1 -e "^$signing_key " "/var/lib/pvegen/$cluster/bundle-signers" | cut -d ' ' -f 1,4-)
    signer=${signer:-$signing_key}
    case $signed_commit in
        uncommitted) date_notice="Signed on $(format_time "$signed_time"), with uncommitted changes." ;;
        *) date_notice="Signed on $(format_time "$signed_time"), commit $(printf '%.12s' "$signed_commit")." ;;
    esac
}

# is_date_authentic: returns whether the archive's signer has signed the date, and for this archive.
is_date_authentic() {
    archive_checksum=$(sha256sum <"$signed_archive" | cut -c 1-64)
    grep -q -x -E -e "pvegen-date 1 $archive_checksum $time_pattern [0-9a-z]+" "$results/date" || return 1
    [ "$(print_signing_key "$results/date.sig" <"$results/date")" = "$signing_key" ]
}

# print_signing_key SIGNATURE <DATA: prints the key's fingerprint. Fails unless the signature matches the data.
print_signing_key() {
    signature_verdict=$(ssh-keygen -Y check-novalidate -n pvegen-bundle -s "$1" 2>/dev/null) || return 1
    printf '%s\n' "${signature_verdict##* }"
}

# print_own_date: prints "TIME ORIGIN" for the signature, or else for the commit, if there is one.
print_own_date() {
    if [ -n "${signed_time:-}" ]; then
        printf '%s\n' "$signed_time $signer"
    elif [ -n "${commit_date:-}" ]; then
        printf '%s\n' "$commit_date"
    fi
}

# print_last_date: prints the record with which that date is compared. Bundles before 0.15.0 record only a signed one.
print_last_date() {
    if [ -z "$signed_time" ] && read_date_record "$commit_record"; then return 0; fi
    read_date_record "$date_record"
}

# read_date_record PATH: prints the later one of the cluster's record and its local copy. Fails if there is none.
read_date_record() {
    grep -s -h -m 1 -E -e "^$time_pattern " "$1" "$local_record_folder/${1##*/}" | sort | tail -n 1 | grep -e '^'
}

is_older_bundle() {
    own_date=$(print_own_date)
    [ -n "$own_date" ] || return 1
    print_last_date | awk -v time="${own_date%% *}" 'time < $1 { is_older = 1 } END { exit !is_older }'
}

# record_bundle_date: makes this bundle the last applied one. update applies nothing, so it only resets the records.
record_bundle_date() {
    recorded_date=$(print_own_date)
    if [ -z "$recorded_date" ]; then return 0; fi
    if is_older_bundle; then
        is_word --take-back "$overrides" || return 0
    elif [ "$call" != apply ]; then
        return 0
    fi
    if [ -n "$signed_time" ]; then write_date_record "$date_record" "$recorded_date"; fi
    # Uncommitted changes are newer than their commit, so their signature has the better date.
    case ${commit_date:-} in
        '' | *uncommitted*) write_date_record "$commit_record" "$recorded_date" ;;
        *) write_date_record "$commit_record" "$commit_date" ;;
    esac
}

# write_date_record PATH LINE: replaces a record. This node keeps a copy while /etc/pve lacks the line. A single node
# always does, because its bundles also run while /etc/pve is not mounted.
write_date_record() {
    local_record=$local_record_folder/${1##*/}
    # A file in the unmounted folder would keep pmxcfs from starting.
    if [ -L "${1%/*}/local" ] && replace_date_file "$1" "$2" && [ -n "$is_cluster" ]; then
        rm -f "$local_record"
    elif ! replace_date_file "$local_record" "$2"; then
        print_wrapped "Warning: cannot record the bundle's date in $local_record."
    fi
}

replace_date_file() {
    { printf '%s\n' "$2" >"$1.new" && mv -f "$1.new" "$1"; } 2>/dev/null
}

format_time() {
    printf '%s\n' "$1" | sed 's/T/ /; s/Z/ UTC/'
}

# --- The nodes that take part
#   $member_nodes    the running cluster, which consists of $described_members and $undescribed_members
#   $selected_nodes  the described members that --node names, by default all of them, and $joining_nodes
#   $new_nodes       the nodes that would be selected, but have yet to join, and that this run does not reach
#   $reached_nodes   the selected nodes that have got their script, and still accept a login
#   $other_nodes     NODE=ADDRESS for each member

is_fresh_site='' creates_cluster=''

# find_members: compares the description with the running cluster. A run covers $selected_nodes.
find_members() {
    if [ -n "$is_cluster" ] && can_create_cluster; then is_fresh_site=yes creates_cluster=yes; fi
    if ! member_records=$(read_members) && needs_pve_cluster; then
        refuse "pve-cluster is not running on $here." "$(advise_own_script)"
    fi
    running_cluster=$(printf '%s\n' "$member_records" | awk '$1 == "cluster" { print $2 }')
    # After a boot, pmxcfs names no cluster until it has connected to corosync.
    if [ -n "$is_cluster" ] && [ -z "$running_cluster" ] && [ -e /etc/pve/corosync.conf ]; then
        refuse "pve-cluster on $here has not connected to corosync. Try again in a minute." \
            'If that does not help, see: journalctl -b -u pve-cluster -u corosync'
    elif [ -n "$is_cluster" ] && [ -z "$is_fresh_site" ] && [ "$running_cluster" != "$cluster" ]; then
        is_other_site=${running_cluster:+yes}
        refuse "$here is not a member of the cluster $cluster." \
            "Run apply on a member. If there is none yet, run it for all nodes on $first_node." "$(advise_own_script)"
    elif [ -z "$is_cluster" ] && [ "$here" != "$first_node" ]; then
        is_other_site=yes
        refuse "This build is for the node $first_node, not for $here."
    fi
    read_membership
    new_nodes=$(drop_words "${named_nodes:-$described_nodes}" "$member_nodes")
    selected_nodes=$(keep_words "$described_members" "${named_nodes:-$described_nodes}")
    if [ -n "$selected_nodes" ]; then return 0; fi
    if [ -z "$described_members" ] || ! can_reach_new_nodes; then refuse "$(describe_membership)"; fi
}

# needs_pve_cluster: a node without a cluster starts it itself. But an unfinished update is recorded only in /etc/pve.
needs_pve_cluster() {
    [ "$call" = update ] || { [ -n "$is_cluster" ] && [ -z "$is_fresh_site" ]; }
}

# can_reach_new_nodes: returns whether the command covers nodes outside the cluster.
can_reach_new_nodes() {
    is_word "$call" 'check plan apply' && [ -z "$only" ]
}

# can_create_cluster: returns whether the run covers this node, which is the first one, and is known to have no cluster.
can_create_cluster() {
    [ "$here" = "$first_node" ] && is_word "$here" "${named_nodes:-$here}" && can_reach_new_nodes || return 1
    if [ -e /etc/pve/corosync.conf ] || [ -n "$(list_member_nodes)" ]; then return 1; fi
    # Without pve-cluster, only a machine that has no corosync key is known never to have been a member.
    read_members >/dev/null || [ ! -e /etc/corosync/authkey ]
}

# read_membership: sets the lists that depend only on the running cluster. A node without one is its only member.
read_membership() {
    member_nodes=$(list_member_nodes | paste -s -d ' ' -)
    member_nodes=${member_nodes:-$here}
    undescribed_members=$(drop_words "$member_nodes" "$described_nodes")
    described_members=$(keep_words "$described_nodes" "$member_nodes")
    # print_login recognizes a login that another node has relayed by this list.
    other_nodes=$(read_members | awk '$1 == "node" { printf "%s=%s ", $2, $5 }')
}

advise_own_script() {
    if [ "$call" = update ] && [ -z "$member_records" ] && is_update_script /root/update.sh; then
        echo 'To continue an interrupted update, run: sh /root/update.sh'
    elif is_word "$here" "$described_nodes"; then
        echo "To set this node up, unpack the bundle here, and run: sh $here.sh apply --ask"
    else
        echo "Run this on one of: $(join_words "$described_nodes")."
    fi
}

# describe_membership: prints how the members differ from the described nodes, if they do.
describe_membership() {
    for new_node in $new_nodes; do
        echo "$new_node has yet to join. Unpack the bundle at its console, and run there:"
        echo "  sh $new_node.sh apply --ask"
    done
    for undescribed_member in $undescribed_members; do
        echo "$undescribed_member is a member, but is not described, so it keeps its accounts and keys." \
            'Describe it, or remove it with the runbook of: pvegen diff --runbook DIR'
    done
}

# reach_selected_nodes: gives each node its script. It ends the run unless all of them answer.
reach_selected_nodes() {
    for selected_node in $selected_nodes; do
        if prepare_node "$selected_node" 2>"$results/error"; then
            reached_nodes="$reached_nodes $selected_node"
        else
            print_wrapped "$selected_node: $(print_last_error)"
        fi
    done
    absent_nodes=$(drop_words "$selected_nodes" "$reached_nodes")
    if [ -z "$absent_nodes" ]; then return 0; fi
    set -- "Nothing was changed, because these nodes are not available: $(join_words "$absent_nodes")."
    if [ -n "$reached_nodes" ] && [ -z "$updates_all" ]; then
        set -- "$@" "For the others, run:" "  $(format_same_command "$reached_nodes")"
    fi
    if is_word "$call" 'check plan apply'; then set -- "$@" "$(describe_absent_nodes "$absent_nodes")"; fi
    finish 1 "$@"
}

# describe_absent_nodes NODES: prints the access that remains while these nodes are left out.
describe_absent_nodes() {
    if is_word "$first_node" "$1"; then
        echo "Only the first node, $first_node, changes users, root's keys and other cluster-wide objects. If it" \
            "stays away, move another [[node]] table to the top, with its [[node.*]] tables. Then build and bundle" \
            'again. Until then, anyone whom you have removed keeps their access to all nodes.'
    else
        echo "Anyone whose account or key you have removed can still log in to: $(join_words "$1")."
    fi
}

# --- The manual steps of the bundle's change.sh. A join is none, because this script makes it

is_join_due=''

# stop_for_manual_steps: ends the run while a step of the bundle's change.sh is due.
stop_for_manual_steps() {
    if [ -n "$only" ] || [ -n "$is_fresh_site" ] || ! is_bundled change.sh; then return 0; fi
    change_date=$(find_change_date)
    cp "$folder/change.sh" "$results/"
    touch -d "@$change_date" "$results/change.sh"
    change_progress=$(cd "$results" && sh change.sh </dev/null 2>&1)
    change_status=$? # 0: all steps are done; 2: a step is due
    if [ "$change_status" = 0 ]; then return 0; fi
    if [ "$change_status" = 2 ] && is_new_node_due "$change_progress"; then
        is_join_due=yes
        return 0
    fi
    print_wrapped "$change_progress" ''
    if [ "$change_status" != 2 ]; then finish 1 "change.sh has failed. $(describe_progress)"; fi
    if [ "$call" != apply ]; then
        finish 4 "Manual steps come first. To copy change.sh to /root on the members, run:" "  $own_command apply"
    fi
    deliver_runbooks
    progress_so_far='Nothing was applied.'
    if [ -n "$has_started" ]; then progress_so_far=$(describe_progress); fi
    finish 4 "$progress_so_far Run these manual steps in /root first, and then:" "  $(format_same_command)"
}

# is_new_node_due PROGRESS: returns whether the first due step in this output of change.sh is the join of a node that
# the cluster does not list. A listed one has an interrupted join, whose repair change.sh prints.
is_new_node_due() {
    printf '%s\n' "$1" | awk '$1 == "DUE" { print $2, $3; exit }' >"$results/due"
    read -r due_number due_node <"$results/due" || return 1
    ! is_word "$due_node" "$member_nodes" && grep -q -e "^    step $due_number .* join $due_node " "$folder/change.sh"
}

deliver_runbooks() {
    for member_node in $member_nodes; do
        deliver_runbook "$member_node" 2>"$results/error" ||
            print_wrapped "$member_node has not got change.sh: $(print_last_error)"
    done
}

# find_change_date: prints when the first member got this change.sh, or else the present time, in seconds since 1970.
# change.sh distinguishes old machines from reinstalled ones by its own date, and a reinstalled one has no earlier copy.
find_change_date() {
    {
        date +%s
        for dated_node in $(list_member_nodes online); do
            query_node "$dated_node" sh -c 'cmp -s - /root/change.sh && date -r /root/change.sh +%s' \
                <"$folder/change.sh"
        done
    } | grep -x -E -e '[0-9]{10,}' | sort -n | head -n 1 # fewer digits: the bundle's own date, which is in 1980
}

# deliver_runbook NODE: copies the files that the manual steps use.
deliver_runbook() {
    put_file "$1" /root/change.sh "$folder/change.sh" || return 1
    on_node "$1" touch -d "@$change_date" /root/change.sh </dev/null || return 1
    put_file "$1" /root/CHANGE.md "$folder/CHANGE.md" || return 1
    if is_word "$1" "$described_nodes"; then install_script "$1"; fi
    return 0
}

# --- Logins to the nodes that are outside the cluster, and the guards that need them
# Such a node accepts root's password, which only ssh reads. It is typed once, because all commands share that login.

outside_nodes='' joining_nodes=''
# shellcheck disable=SC2016 # for the node's shell
{
    greeting_program='
    # limit_disk_query COMMAND...: runs the command for at most 30 seconds. A process that a dead disk blocks holds neither
    # the pipes of this function, nor the locks and the log of a script (descriptors 7 to 9).
    limit_disk_query() {
        # shellcheck disable=SC2016 # for the inner shell
        timeout 30 sh -c '\''
            message=$(exec 2>&1; text=$("$@" 3>&-); status=$?; printf "%s\n" "$text" >&3; exit "$status")
            status=$?
            printf %s "$message" >&2
            exit "$status"'\'' sh "$@" </dev/null 3>&1 7>&- 8>&- 9>&-
    }

    # run_query COMMAND...: runs a read-only program whose answer is needed, and returns its status. If it fails, the script
    # shows its message, and neither changes anything nor reports a result that may depend on the answer.
    run_query() {
        observe_query needed "$@"
    }

    # observe_query needed|optional COMMAND...: the shell replaces its subshell by the program, so this starts no other.
    observe_query() {
        { query_message=$(shift && "$@" 2>&1 >&6 6>&-) && return 0; } 6>&1
        record_query "$?" "$query_message" "$@"
    }

    # hide_messages COMMAND...: put it after run_query or try_query if the program gets a secret, or reads a secret file.
    hide_messages() {
        "$@" 2>/dev/null && return 0
        set -- "$?"
        echo '\''Its message is hidden, because it may quote a secret. Run the command manually to see it.'\'' >&2
        return "$1"
    }

    # record_query STATUS MESSAGE needed|optional COMMAND...: records the query unless it has answered no. Returns STATUS.
    # A script that records none gets the message of a needed query at once.
    record_query() {
        query_status=$1 query_text=$2 query_kind=$3
        shift 3
        while :; do
            case $1 in
                env | *=* | timeout | -k | [0-9]* | hide_messages | limit_disk_query) shift ;;
                *) break ;;
            esac
        done
        if is_negative_answer "$query_status" "$query_text" "$@"; then return "$query_status"; fi
        if [ "$query_status" = 124 ]; then query_text=${query_text:-No answer within the time limit.}; fi
        if [ "$query_kind" = optional ] && ! command -v "$1" >/dev/null; then
            : # the caller does without the program
        elif [ -z "${query_log:-}" ]; then
            if [ "$query_kind" = needed ]; then printf '\''%s\n'\'' "$query_text" >&2; fi
        else
            # An empty file can be created even if /run is full.
            (
                umask 077
                printf '\''\001%s\n\002%s\n%s\n'\'' "$*" "$query_status" "$query_text" >>"$query_log.$query_kind"
            ) 2>/dev/null
        fi
        return "$query_status"
    }

    # is_negative_answer STATUS MESSAGE COMMAND...: returns whether a program that has not succeeded has answered no. A
    # missing program has done so only if the objects that it is asked about cannot exist without it.
    is_negative_answer() {
        if ! command -v "$3" >/dev/null; then
            case $3 in
                lvs | vgs | pvs | zfs | zpool | zdb | ceph | qm | pct) return 0 ;;
                dpkg* | rpm | udevadm | pveversion | pvesubscription) return 0 ;;
                *) return 1 ;;
            esac
        fi
        case $3:$1:$2 in
            # The reader of its output has found what it needs, and has ended.
            "$3":141:* | "$3":?:*Broken?pipe*) ;;
            # These print no message for a negative answer. The status of the last two says whether there is quorum.
            findmnt:1: | getent:2: | grep:1: | perl:1: | rpm:?: | rpm:??: | zdb:1: | corosync-quorumtool:?: | pvecm:?:) ;;
            # rpm prints these on either output, by version; "-f" also answers for a missing file (rpmQueryVerify).
            rpm:*:package*is?not?installed | rpm:1:file*not?owned?by* | rpm:1:*file?/*:?No?such?file?or?directory) ;;
            systemctl:?:) [ "${4#is-}" != "$4" ] ;;
            systemctl:1:Failed?to?get?unit?file?state*No?such?file?or?directory) ;;
            systemctl:1:*not?a?native?service*) ;; # "is-enabled" for a disabled SysV script
            # ceph exits with the error number: ENOENT, and EAGAIN or EBUSY for "ok-to-stop".
            ceph:2:*ENOENT*) ;;
            ceph:11:* | ceph:16:*) case "$*" in *'\'' ok-to-stop '\''*) ;; *) return 1 ;; esac ;;
            dpkg-query:1:*) ;; # any other error has status 2
            ip:*does?not?exist* | ip:*Cannot?find?device*) ;;
            lsblk:32:* | lsblk:1:*not?a?block?device) ;;
            ??s:5:*not?found* | ??s:5:*Failed?to?find* | lvs:5:*Invalid?path*) ;; # lvs, vgs and pvs
            # LVM also cannot use a disk whose volume group it skips; see list_disk_users.
            pvs:5:*Cannot?use* | pvs:5:*No?physical?volume?label*) ;;
            openssl:1:*unexpected?eof?while?reading*) ;; # a server has answered, and has closed the connection
            ping:1:* | ping:2:*unreachable* | ping:2:*not?known* | ping:2:*name?resolution*) ;;
            ping:2:*No?route?to?host | ping:2:*No?address?associated*) ;;
            ssh-keyscan:1:getaddrinfo*) ;; # like ping, for a name that does not resolve (tcpconnect in ssh-keyscan.c)
            ssh-keyscan:1: | ssh-keyscan:1:connect* | ssh-keyscan:1:write* | ssh-keyscan:1:read*) ;; # there is no server
            zdb:2: | zdb:2:failed?to?unpack?label*) ;; # the disk has no label (dump_label in zdb.c)
            zfs:1:*does?not?exist* | zpool:1:*no?such?pool* | zpool:1:*no?pools?available*) ;;
            # Without the kernel module, there is no pool (libzfs_error_init).
            z*:1:*ZFS?module* | z*:1:*/dev/zfs?and?/proc/self/mounts*) ;;
            *) return 1 ;;
        esac
    }

    # awk_access_items: is_access_item returns whether a step'\''s record of this name gives access. A user'\''s permission to log
    # in, which "enable = false" takes away, is the item "user/NAME/enabled".
    # shellcheck disable=SC2016 # awk text
    awk_access_items='\''
        function is_access_item(step, name) {
            if (step == "access") return name ~ /^(user|token|acl)\// && name !~ /^acl\/.*:NoAccess$/
            if (step !~ /^(accounts|root-keys|bundle)$/) return 0
            # The others are files, the options of a key, and the shell and comment of an account.
            return name !~ /^\/|:options$|^[^\/:]*\/-[cs]$/
        }
    '\''

    # read_removed_access LIST: prints "TIME STEP NAME" for each item that gives access. TIME is in seconds, and 0 for a
    # user who was never enabled. An item without a date, as 0.11.0 lists it, gets the time of the list'\''s last change.
    read_removed_access() {
        removal_names=$1 removal_dates=$1.dates
        if [ ! -f "$removal_names" ] && [ ! -f "$removal_dates" ]; then return 0; fi
        [ -f "$removal_names" ] || removal_names=/dev/null
        [ -f "$removal_dates" ] || removal_dates=/dev/null
        # shellcheck disable=SC2016 # awk text
        run_query awk "$awk_access_items"'\''
            list_time != "" { $1 = list_time }
            NF == 3 && $1 ~ /^[0-9]+$/ && is_access_item($2, $3) && !seen[$2, $3]++
        '\'' "$removal_dates" list_time="$(run_query stat -c %Y "$removal_names")" "$removal_names"
    }

    # Prints the UID of the login and the node'\''s state. A machine that has never been in a cluster has no corosync key.
    state='\'''\''
    [ ! -L /etc/pve/local ] || state=standalone
    [ -e /etc/corosync/authkey ] || state=new
    [ ! -e /etc/pve/corosync.conf ] || state=member
    printf '\''pvegen-node %s %s\n'\'' "$(id -u)" "$state"
    for list in /etc/pve/pvegen-removals /var/lib/pvegen/*/removals; do
        read_removed_access "$list" 2>/dev/null | sed '\''s/^/pvegen-removed /'\''
    done
    # This line says that install_pve.sh may have work to do.
    if [ -d /var/lib/pvegen-install ] || ! command -v pveversion >/dev/null; then echo pvegen-uninstalled; fi
'
    identity_program='
    # Prints the values that a clone shares with its original. The machine ID salts checksums, so only a hash of it leaves.
    if grep -q -s -x -E -e '\''[0-9a-f]{32}'\'' /etc/machine-id; then
        { echo pvegen-identity && head -c 32 /etc/machine-id; } | sha256sum | sed '\''s/ .*//; s/^/pvegen-identity /'\''
    fi
    grep -h -s -o -E -e '\''AAAA[^ ]+'\'' /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub | sed '\''s/^/pvegen-identity /'\''
'
    membership_program='
    # ask_ceph WORD...: prints Ceph'\''s answer; fails without one. A node has no /etc/ceph/ceph.conf until pveceph has created
    # a service on it (PVE::Ceph::Tools, setup_pve_symlinks).
    ask_ceph() {
        [ -e /etc/pve/ceph.conf ] || return 1
        run_query timeout 30 ceph -c /etc/pve/ceph.conf "$@" --connect-timeout 10 </dev/null && return 0
        set -- "$?"
        # Until it has a monitor, Ceph cannot answer, and has no objects.
        has_ceph_monitor || accept_failed_queries
        return "$1"
    }

    # list_ceph_monitors: prints "NAME ADDRESS" for each monitor. The text is that of MonMap::print, as in
    # "1: [v2:10.0.0.12:3300/0,v1:10.0.0.12:6789/0] mon.pve2".
    list_ceph_monitors() {
        { ask_ceph mon dump || echo silent; } | awk '\''
            $0 == "silent" { exit 1 }
            $1 ~ /^[0-9]+:$/ && sub(/^mon[.]/, "", $3) {
                sub(/;$/, "", $3)
                sub(/:[0-9]+\/.*/, "", $2)
                gsub(/^\[?v[12]:|\[|\]/, "", $2)
                print $3, $2
            }'\''
    }

    # read_ceph_conf: prints "SECTION" for each header and "SECTION KEY VALUE" for each option; nothing without the file.
    # Keys are printed with underscores, which Ceph treats like spaces and hyphens.
    read_ceph_conf() {
        [ -r /etc/pve/ceph.conf ] || return 0
        # shellcheck disable=SC2016 # awk text
        run_query awk '\''
            { sub(/#.*/, ""); $1 = $1 }
            /^\[/ {
                gsub(/^\[| |\].*/, "")
                section = tolower($0) == "global" ? "global" : $0
                print section
            }
            section != "" && /^[a-z][a-z0-9_ -]*=/ {
                key = value = $0
                sub(/ ?=.*/, "", key)
                gsub(/[ -]/, "_", key)
                sub(/^[^=]*= ?/, "", value)
                print section, key, value
            }'\'' /etc/pve/ceph.conf
    }

    # has_ceph_monitor: returns whether any monitor has been created (PVE/API2/Ceph/MON.pm, createmon). "pveceph init"
    # writes the file, but Ceph exists only from then on.
    has_ceph_monitor() {
        read_ceph_conf | awk '\''$1 ~ /^mon[.]/ || $2 == "mon_host" && NF > 2 { found = 1 } END { exit !found }'\''
    }

    # members: prints /etc/pve/.members on one line, for receipts and reports. Use read_members to decide anything.
    members() {
        tr -d '\'' \t\n'\'' 2>/dev/null </etc/pve/.members
    }

    # limit_disk_query COMMAND...: runs the command for at most 30 seconds. A process that a dead disk blocks holds neither
    # the pipes of this function, nor the locks and the log of a script (descriptors 7 to 9).
    limit_disk_query() {
        # shellcheck disable=SC2016 # for the inner shell
        timeout 30 sh -c '\''
            message=$(exec 2>&1; text=$("$@" 3>&-); status=$?; printf "%s\n" "$text" >&3; exit "$status")
            status=$?
            printf %s "$message" >&2
            exit "$status"'\'' sh "$@" </dev/null 3>&1 7>&- 8>&- 9>&-
    }

    # watch_queries: records the failed queries from now on. Call forget_failed_queries before the script exits.
    watch_queries() {
        query_log=/run/pvegen-queries.$$
        forget_failed_queries # those of a killed process with the same ID
    }

    # run_query COMMAND...: runs a read-only program whose answer is needed, and returns its status. If it fails, the script
    # shows its message, and neither changes anything nor reports a result that may depend on the answer.
    run_query() {
        observe_query needed "$@"
    }

    # observe_query needed|optional COMMAND...: the shell replaces its subshell by the program, so this starts no other.
    observe_query() {
        { query_message=$(shift && "$@" 2>&1 >&6 6>&-) && return 0; } 6>&1
        record_query "$?" "$query_message" "$@"
    }

    # hide_messages COMMAND...: put it after run_query or try_query if the program gets a secret, or reads a secret file.
    hide_messages() {
        "$@" 2>/dev/null && return 0
        set -- "$?"
        echo '\''Its message is hidden, because it may quote a secret. Run the command manually to see it.'\'' >&2
        return "$1"
    }

    # record_query STATUS MESSAGE needed|optional COMMAND...: records the query unless it has answered no. Returns STATUS.
    # A script that records none gets the message of a needed query at once.
    record_query() {
        query_status=$1 query_text=$2 query_kind=$3
        shift 3
        while :; do
            case $1 in
                env | *=* | timeout | -k | [0-9]* | hide_messages | limit_disk_query) shift ;;
                *) break ;;
            esac
        done
        if is_negative_answer "$query_status" "$query_text" "$@"; then return "$query_status"; fi
        if [ "$query_status" = 124 ]; then query_text=${query_text:-No answer within the time limit.}; fi
        if [ "$query_kind" = optional ] && ! command -v "$1" >/dev/null; then
            : # the caller does without the program
        elif [ -z "${query_log:-}" ]; then
            if [ "$query_kind" = needed ]; then printf '\''%s\n'\'' "$query_text" >&2; fi
        else
            # An empty file can be created even if /run is full.
            (
                umask 077
                printf '\''\001%s\n\002%s\n%s\n'\'' "$*" "$query_status" "$query_text" >>"$query_log.$query_kind"
            ) 2>/dev/null
        fi
        return "$query_status"
    }

    # is_negative_answer STATUS MESSAGE COMMAND...: returns whether a program that has not succeeded has answered no. A
    # missing program has done so only if the objects that it is asked about cannot exist without it.
    is_negative_answer() {
        if ! command -v "$3" >/dev/null; then
            case $3 in
                lvs | vgs | pvs | zfs | zpool | zdb | ceph | qm | pct) return 0 ;;
                dpkg* | rpm | udevadm | pveversion | pvesubscription) return 0 ;;
                *) return 1 ;;
            esac
        fi
        case $3:$1:$2 in
            # The reader of its output has found what it needs, and has ended.
            "$3":141:* | "$3":?:*Broken?pipe*) ;;
            # These print no message for a negative answer. The status of the last two says whether there is quorum.
            findmnt:1: | getent:2: | grep:1: | perl:1: | rpm:?: | rpm:??: | zdb:1: | corosync-quorumtool:?: | pvecm:?:) ;;
            # rpm prints these on either output, by version; "-f" also answers for a missing file (rpmQueryVerify).
            rpm:*:package*is?not?installed | rpm:1:file*not?owned?by* | rpm:1:*file?/*:?No?such?file?or?directory) ;;
            systemctl:?:) [ "${4#is-}" != "$4" ] ;;
            systemctl:1:Failed?to?get?unit?file?state*No?such?file?or?directory) ;;
            systemctl:1:*not?a?native?service*) ;; # "is-enabled" for a disabled SysV script
            # ceph exits with the error number: ENOENT, and EAGAIN or EBUSY for "ok-to-stop".
            ceph:2:*ENOENT*) ;;
            ceph:11:* | ceph:16:*) case "$*" in *'\'' ok-to-stop '\''*) ;; *) return 1 ;; esac ;;
            dpkg-query:1:*) ;; # any other error has status 2
            ip:*does?not?exist* | ip:*Cannot?find?device*) ;;
            lsblk:32:* | lsblk:1:*not?a?block?device) ;;
            ??s:5:*not?found* | ??s:5:*Failed?to?find* | lvs:5:*Invalid?path*) ;; # lvs, vgs and pvs
            # LVM also cannot use a disk whose volume group it skips; see list_disk_users.
            pvs:5:*Cannot?use* | pvs:5:*No?physical?volume?label*) ;;
            openssl:1:*unexpected?eof?while?reading*) ;; # a server has answered, and has closed the connection
            ping:1:* | ping:2:*unreachable* | ping:2:*not?known* | ping:2:*name?resolution*) ;;
            ping:2:*No?route?to?host | ping:2:*No?address?associated*) ;;
            ssh-keyscan:1:getaddrinfo*) ;; # like ping, for a name that does not resolve (tcpconnect in ssh-keyscan.c)
            ssh-keyscan:1: | ssh-keyscan:1:connect* | ssh-keyscan:1:write* | ssh-keyscan:1:read*) ;; # there is no server
            zdb:2: | zdb:2:failed?to?unpack?label*) ;; # the disk has no label (dump_label in zdb.c)
            zfs:1:*does?not?exist* | zpool:1:*no?such?pool* | zpool:1:*no?pools?available*) ;;
            # Without the kernel module, there is no pool (libzfs_error_init).
            z*:1:*ZFS?module* | z*:1:*/dev/zfs?and?/proc/self/mounts*) ;;
            *) return 1 ;;
        esac
    }

    # has_unanswered_query: returns whether a query has failed whose answer is needed.
    has_unanswered_query() {
        [ -n "${query_log:-}" ] && [ -e "$query_log.needed" ]
    }

    # has_failed_query: returns whether any query has failed.
    has_failed_query() {
        [ -n "${query_log:-}" ] && { [ -e "$query_log.needed" ] || [ -e "$query_log.optional" ]; }
    }

    # accept_failed_queries: lets the script go on, because the caller deals with the failures. Their messages are kept.
    accept_failed_queries() {
        if ! has_unanswered_query; then return 0; fi
        (umask 077 && cat "$query_log.needed" >>"$query_log.optional") 2>/dev/null
        rm -f "$query_log.needed"
    }

    # take_failed_queries: prints each failed query once, with its message, and forgets them. Filter the output for secrets.
    take_failed_queries() {
        if ! has_failed_query; then return 0; fi
        # An entry is the command after \001, the status after \002, and the message, of which the last lines are shown.
        cat "$query_log.needed" "$query_log.optional" 2>/dev/null | awk '\''
            function shorten(text, size) { return length(text) > size ? substr(text, 1, size) " ..." : text }
            function print_entry(    entry, i) {
                entry = command " (exit status " status ")"
                for (i = (count > 8 ? count - 7 : 1); i <= count; i++) entry = entry "\n  " lines[i]
                if (command != "" && !seen[entry]++ && ++shown <= 5) print entry
            }
            /^\001/ { print_entry(); command = shorten(substr($0, 2), 120); status = ""; count = 0; next }
            /^\002/ { status = substr($0, 2); next }
            status != "" && NF { lines[++count] = shorten($0, 400) }
            END { print_entry() }'\''
        forget_failed_queries
    }

    forget_failed_queries() {
        if has_failed_query; then rm -f "$query_log.needed" "$query_log.optional"; fi
    }

    # Prints the corosync configuration, the member list and the node directories. The arguments are new machines: it
    # also prints those for whose name an earlier machine has left a certificate, a Ceph monitor or a metadata server.
    # If $has_ceph is 1, it fails unless Ceph answers. Otherwise ceph.conf may be the leftover of a removed Ceph.
    echo pvegen-cluster
    cat /etc/pve/corosync.conf
    echo pvegen-members
    cat /etc/pve/.members
    echo pvegen-folders
    ls /etc/pve/nodes
    echo pvegen-returning
    watch_queries
    for new_node do
        if [ -e "/etc/pve/nodes/$new_node/pve-ssl.pem" ]; then
            echo "$new_node"
        elif read_ceph_conf | grep -q -x -e "mon[.]$new_node" -e "mds[.][^ ]* host $new_node"; then
            echo "$new_node"
        elif list_ceph_monitors | grep -q "^$new_node "; then
            echo "$new_node"
        fi
    done
    if [ "$has_ceph" = 1 ] && has_unanswered_query; then
        take_failed_queries >&2
        exit 1
    fi
    forget_failed_queries
'
}

# reach_new_nodes: adds the nodes that can join from here to $selected_nodes. The others are named at the end.
reach_new_nodes() {
    if [ -n "$is_fresh_site" ]; then
        need_no_cluster_anywhere
    else
        for new_node in $(list_joinable_nodes); do open_outside_login "$new_node"; done
    fi
    if [ -n "$outside_nodes" ]; then need_no_clones; fi
    joining_nodes=$(keep_words "$(list_candidate_nodes)" "$outside_nodes")
    selected_nodes=$(keep_words "$described_nodes" "$selected_nodes $joining_nodes")
    new_nodes=$(drop_words "$new_nodes" "$joining_nodes")
    [ -n "$selected_nodes" ] || finish 1 'Nothing was changed.' "$(describe_membership)"
}

# list_joinable_nodes: prints the new nodes that the running cluster can take now. It says why it leaves others out.
list_joinable_nodes() {
    joinable_nodes=$(list_candidate_nodes)
    if [ -z "$joinable_nodes" ]; then return 0; fi
    offline_members=$(list_member_nodes offline | paste -s -d ' ' -)
    if [ -n "$offline_members" ]; then
        print_wrapped "No node can join while these members are offline: $(join_words "$offline_members")." >&2
        return 0
    fi
    # shellcheck disable=SC2086 # split into words
    returning_nodes=$(sh -c "$membership_program" sh $joinable_nodes | sed '1,/^pvegen-returning$/d')
    for returning_node in $returning_nodes; do
        print_wrapped "The cluster still has files of an earlier $returning_node. Bundle the runbook of:" \
            "  pvegen diff --runbook DIR --replaced $returning_node" >&2
        joinable_nodes=$(drop_words "$joinable_nodes" "$returning_node")
    done
    printf '%s\n' "$joinable_nodes"
}

# list_candidate_nodes: prints the new nodes that this command may join. A join through the API asks at the node's own
# console, and the first node's script would create a second cluster.
list_candidate_nodes() {
    if [ -n "$joins_by_api" ]; then return 0; fi
    for candidate_node in $(drop_words "$new_nodes" "$first_node"); do
        if [ -n "$reviewed_report" ] && [ ! -e "$results/reviewed/$candidate_node.plan" ]; then continue; fi
        printf '%s ' "$candidate_node"
    done
}

# need_no_cluster_anywhere: ends the run unless each described node is seen to be outside any cluster, whatever --node
# says. Two clusters can never be merged, and a reinstalled first node looks like a fresh one.
need_no_cluster_anywhere() {
    for surveyed_node in $(drop_words "$described_nodes" "$here"); do
        open_outside_login "$surveyed_node" || continue
        if grep -q -E -e ' (new|standalone)$' "$results/$surveyed_node.state"; then continue; fi
        finish 1 "Nothing was changed, because $surveyed_node is in a cluster, or has the remains of one." \
            "If $here was reinstalled, move a member's [[node]] table to the top, with its [[node.*]] tables." \
            'Then bundle the runbook of:' \
            "  pvegen diff --runbook DIR --replaced $here"
    done
    unseen_nodes=$(drop_words "$described_nodes" "$here $outside_nodes")
    if [ -z "$unseen_nodes" ]; then return 0; fi
    finish 1 "Nothing was changed, because these nodes may already have the cluster: $(join_words "$unseen_nodes")." \
        'When they accept a login, run:' "  $(format_same_command)" \
        "If $here was reinstalled, it must not create a second cluster." \
        "Move a member's [[node]] table to the top, with its [[node.*]] tables." \
        'At a first set-up, you can instead visit the nodes in this order. Unpack the bundle at each, and run:' \
        "$(for visited_node in $described_nodes; do echo "  sh $visited_node.sh apply --ask"; done)"
}

# open_outside_login NODE: logs in, and writes its host name and state to NODE.state. Otherwise it prints why, and fails.
open_outside_login() {
    batch_mode=yes
    if has_terminal; then batch_mode=no; fi
    print_wrapped "Logging in to $1 at $(get_described_address "$1") ..."
    greet_outside_node "$1" "$batch_mode" </dev/null >"$results/greeting" 2>"$results/$1.login" 7>&-
    awk '$1 == "pvegen-node" { print name, $3 } { name = $1 }' "$results/greeting" >"$results/$1.state"
    if ! read -r found_name _ <"$results/$1.state"; then
        cat "$results/greeting" "$results/$1.login" | filter_messages | sed -n "/./s/^/$1: /p" | wrap_for_screen
        return 1
    fi
    if [ "${found_name%%.*}" != "$1" ]; then
        finish 1 "Nothing was changed, because the machine at the address of $1 is named $found_name." \
            'This bundle may be for another site.'
    fi
    outside_nodes="$outside_nodes $1"
}

# greet_outside_node NODE yes|no: opens the shared login, in ssh's batch mode or not, and prints the host name and the
# greeting. ssh asks on the terminal itself. The connection of a killed run ends when it has been idle for an hour.
greet_outside_node() {
    if [ "$2" = yes ]; then
        run_outside_ssh "$1" true -M -o ControlPersist=3600 >/dev/null || return 1
    else
        # ssh reports a wrong password on its standard error, before it asks again.
        run_outside_ssh "$1" true -M -o ControlPersist=3600 -o BatchMode=no >/dev/null 2>/dev/tty || return 1
    fi
    run_outside_ssh "$1" "$(quote_words sh -c "echo; uname -n; $greeting_program")"
}

# run_outside_ssh NODE COMMAND [SSH-OPTION...]: runs the command through the node's shared login. Only described host
# keys count if the node has any. Otherwise ssh asks about a key that root does not know, and keeps it for this run.
run_outside_ssh() {
    outside_node=$1 outside_command=$2
    shift 2
    outside_hosts=$results/$outside_node.known_hosts
    if printf '%s\n' "$described_host_keys" | tr ',' '\n' | grep -e "^$outside_node " >"$outside_hosts.pinned"; then
        set -- "$@" -o StrictHostKeyChecking=yes -o "HostKeyAlias=$outside_node" -o GlobalKnownHostsFile=/dev/null \
            -o "UserKnownHostsFile=$outside_hosts.pinned"
    else
        set -- "$@" -o StrictHostKeyChecking=ask -o "UserKnownHostsFile=$outside_hosts /root/.ssh/known_hosts"
    fi
    # The first value of an option counts.
    ssh -T -S "$results/$outside_node.socket" "$@" -o BatchMode=yes -o ControlMaster=no -o ConnectTimeout=10 \
        -o ServerAliveInterval=20 -o LogLevel=ERROR -o UpdateHostKeys=no -o CheckHostIP=no \
        "root@$(get_described_address "$outside_node")" "$outside_command" 4>&-
}

# get_described_address NODE: prints its name if only DNS has the address.
get_described_address() {
    listed_address=$(get_listed_value "$1" "$described_addresses")
    printf '%s\n' "${listed_address:-$1}"
}

# close_outside_logins: ends the shared logins, also those of a killed run.
close_outside_logins() {
    for outside_socket in "$results"/*.socket; do
        if [ -S "$outside_socket" ]; then ssh -S "$outside_socket" -O exit node 2>/dev/null; fi
    done
}

# need_no_clones: ends the run if a node outside the cluster has the machine ID or a host key of another node.
need_no_clones() {
    for identified_node in $member_nodes $outside_nodes; do
        on_node "$identified_node" sh -c "echo; $identity_program" </dev/null >"$results/identity" 2>"$results/error" ||
            finish 1 "$identified_node: $(print_last_error)" 'Nothing was changed.'
        sed -n "s/^pvegen-identity /$identified_node /p" "$results/identity" >>"$results/identities"
    done
    awk -v outside=" $outside_nodes " '
        $2 in owner && owner[$2] != $1 && index(outside, " " $1 " ") { print $1, owner[$2]; exit }
        { owner[$2] = $1 }' "$results/identities" >"$results/clone"
    read -r cloned_node original_node <"$results/clone" || return 0
    finish 1 "Nothing was changed, because $cloned_node has the machine ID or an SSH host key of $original_node." \
        "On $cloned_node, run this, and reboot:" \
        '  rm -f /etc/machine-id /var/lib/dbus/machine-id /etc/*ssh/ssh_host_*; systemd-machine-id-setup; ssh-keygen -A'
}

# --- Creating the cluster, and joining a node. The node's script does both, with all its guards
# The joining node must log in to a member. Its key is authorized there while descriptor 6 is open, and until no join
# is under way. Descriptor 5 has the output of that program, which is not a job of this shell and can outlive it.

has_new_member='' admitting_member=''
# shellcheck disable=SC2016 # for the node's shell
{
    host_keys_program='
    # Prints this node'\''s public SSH host keys.
    cat /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub 2>/dev/null
    :
'
    known_hosts_program='
    # Adds the lines on standard input to root'\''s known_hosts, unless they are already there.
    umask 077
    mkdir -p /root/.ssh && cd /root/.ssh || exit
    [ ! -s known_hosts ] || [ -z "$(tail -c 1 known_hosts)" ] || echo >>known_hosts
    while read -r line; do
        grep -q -s -F -x -e "$line" known_hosts || printf '\''%s\n'\'' "$line" >>known_hosts || exit
    done
'
    keys_program='
    # members: prints /etc/pve/.members on one line, for receipts and reports. Use read_members to decide anything.
    members() {
        tr -d '\'' \t\n'\'' 2>/dev/null </etc/pve/.members
    }

    # awk_members: defines format_members(TEXT), which returns the records of parse_members. pmxcfs writes one flat object
    # for the cluster and one for each node (cfs_create_memberlist_msg in status.c). Their keys distinguish them,
    # because a node may be named "cluster". A read that overlaps an update can repeat the last nodes.
    awk_members='\''
        function get_member_field(object, key) {
            if (!match(object, "\"" key "\":[^,{}]+")) return "-"
            object = substr(object, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
            gsub(/"/, "", object)
            return object == "" ? "-" : object
        }
        function format_members(text,    records, object, name, seen) {
            gsub(/[ \t\r\n]/, "", text)
            if (text ~ /^[{][^{]*"version":/) records = "version " get_member_field(text, "version") "\n"
            while (match(text, /"[^"]*":[{][^{}]*[}]/)) {
                object = substr(text, RSTART, RLENGTH)
                text = substr(text, RSTART + RLENGTH)
                name = substr(object, 2, index(object, "\":") - 2)
                object = substr(object, length(name) + 4)
                if (object ~ /"quorate":/)
                    records = records "cluster " get_member_field(object, "name") " " \
                        get_member_field(object, "quorate") "\n"
                else if (object ~ /"online":/ && !seen[name]++)
                    records = records "node " name " " get_member_field(object, "id") " " \
                        get_member_field(object, "online") " " get_member_field(object, "ip") "\n"
            }
            return records
        }
    '\''

    # parse_members <.MEMBERS: prints "version NUMBER", and in a cluster "cluster NAME QUORATE" and, for each member,
    # "node NAME ID ONLINE ADDRESS". QUORATE and ONLINE are 1 or 0. A value that is not known is "-".
    parse_members() {
        awk "$awk_members"'\''{ text = text $0 } END { printf "%s", format_members(text) }'\''
    }

    # read_members: prints the records of parse_members for this node. It fails if pve-cluster is not running.
    read_members() {
        [ -r /etc/pve/.members ] && query_file /etc/pve/.members | parse_members
    }

    # list_member_nodes [online|offline]: prints the names of all members, or of those in this state.
    list_member_nodes() {
        read_members | awk -v wanted="${1:-}" '\''
            $1 == "node" && (wanted == "" || wanted == ($4 == 1 ? "online" : "offline")) { print $2 }'\''
    }

    # limit_disk_query COMMAND...: runs the command for at most 30 seconds. A process that a dead disk blocks holds neither
    # the pipes of this function, nor the locks and the log of a script (descriptors 7 to 9).
    limit_disk_query() {
        # shellcheck disable=SC2016 # for the inner shell
        timeout 30 sh -c '\''
            message=$(exec 2>&1; text=$("$@" 3>&-); status=$?; printf "%s\n" "$text" >&3; exit "$status")
            status=$?
            printf %s "$message" >&2
            exit "$status"'\'' sh "$@" </dev/null 3>&1 7>&- 8>&- 9>&-
    }

    # run_query COMMAND...: runs a read-only program whose answer is needed, and returns its status. If it fails, the script
    # shows its message, and neither changes anything nor reports a result that may depend on the answer.
    run_query() {
        observe_query needed "$@"
    }

    # query_file PATH...: prints those of the files that exist. A file in /etc/pve can fail at any time, as while
    # pve-cluster restarts, and must not pass for an empty one.
    query_file() {
        for queried_file in "$@"; do
            if [ -e "$queried_file" ]; then run_query cat "$queried_file" || return; fi
        done
    }

    # observe_query needed|optional COMMAND...: the shell replaces its subshell by the program, so this starts no other.
    observe_query() {
        { query_message=$(shift && "$@" 2>&1 >&6 6>&-) && return 0; } 6>&1
        record_query "$?" "$query_message" "$@"
    }

    # hide_messages COMMAND...: put it after run_query or try_query if the program gets a secret, or reads a secret file.
    hide_messages() {
        "$@" 2>/dev/null && return 0
        set -- "$?"
        echo '\''Its message is hidden, because it may quote a secret. Run the command manually to see it.'\'' >&2
        return "$1"
    }

    # record_query STATUS MESSAGE needed|optional COMMAND...: records the query unless it has answered no. Returns STATUS.
    # A script that records none gets the message of a needed query at once.
    record_query() {
        query_status=$1 query_text=$2 query_kind=$3
        shift 3
        while :; do
            case $1 in
                env | *=* | timeout | -k | [0-9]* | hide_messages | limit_disk_query) shift ;;
                *) break ;;
            esac
        done
        if is_negative_answer "$query_status" "$query_text" "$@"; then return "$query_status"; fi
        if [ "$query_status" = 124 ]; then query_text=${query_text:-No answer within the time limit.}; fi
        if [ "$query_kind" = optional ] && ! command -v "$1" >/dev/null; then
            : # the caller does without the program
        elif [ -z "${query_log:-}" ]; then
            if [ "$query_kind" = needed ]; then printf '\''%s\n'\'' "$query_text" >&2; fi
        else
            # An empty file can be created even if /run is full.
            (
                umask 077
                printf '\''\001%s\n\002%s\n%s\n'\'' "$*" "$query_status" "$query_text" >>"$query_log.$query_kind"
            ) 2>/dev/null
        fi
        return "$query_status"
    }

    # is_negative_answer STATUS MESSAGE COMMAND...: returns whether a program that has not succeeded has answered no. A
    # missing program has done so only if the objects that it is asked about cannot exist without it.
    is_negative_answer() {
        if ! command -v "$3" >/dev/null; then
            case $3 in
                lvs | vgs | pvs | zfs | zpool | zdb | ceph | qm | pct) return 0 ;;
                dpkg* | rpm | udevadm | pveversion | pvesubscription) return 0 ;;
                *) return 1 ;;
            esac
        fi
        case $3:$1:$2 in
            # The reader of its output has found what it needs, and has ended.
            "$3":141:* | "$3":?:*Broken?pipe*) ;;
            # These print no message for a negative answer. The status of the last two says whether there is quorum.
            findmnt:1: | getent:2: | grep:1: | perl:1: | rpm:?: | rpm:??: | zdb:1: | corosync-quorumtool:?: | pvecm:?:) ;;
            # rpm prints these on either output, by version; "-f" also answers for a missing file (rpmQueryVerify).
            rpm:*:package*is?not?installed | rpm:1:file*not?owned?by* | rpm:1:*file?/*:?No?such?file?or?directory) ;;
            systemctl:?:) [ "${4#is-}" != "$4" ] ;;
            systemctl:1:Failed?to?get?unit?file?state*No?such?file?or?directory) ;;
            systemctl:1:*not?a?native?service*) ;; # "is-enabled" for a disabled SysV script
            # ceph exits with the error number: ENOENT, and EAGAIN or EBUSY for "ok-to-stop".
            ceph:2:*ENOENT*) ;;
            ceph:11:* | ceph:16:*) case "$*" in *'\'' ok-to-stop '\''*) ;; *) return 1 ;; esac ;;
            dpkg-query:1:*) ;; # any other error has status 2
            ip:*does?not?exist* | ip:*Cannot?find?device*) ;;
            lsblk:32:* | lsblk:1:*not?a?block?device) ;;
            ??s:5:*not?found* | ??s:5:*Failed?to?find* | lvs:5:*Invalid?path*) ;; # lvs, vgs and pvs
            # LVM also cannot use a disk whose volume group it skips; see list_disk_users.
            pvs:5:*Cannot?use* | pvs:5:*No?physical?volume?label*) ;;
            openssl:1:*unexpected?eof?while?reading*) ;; # a server has answered, and has closed the connection
            ping:1:* | ping:2:*unreachable* | ping:2:*not?known* | ping:2:*name?resolution*) ;;
            ping:2:*No?route?to?host | ping:2:*No?address?associated*) ;;
            ssh-keyscan:1:getaddrinfo*) ;; # like ping, for a name that does not resolve (tcpconnect in ssh-keyscan.c)
            ssh-keyscan:1: | ssh-keyscan:1:connect* | ssh-keyscan:1:write* | ssh-keyscan:1:read*) ;; # there is no server
            zdb:2: | zdb:2:failed?to?unpack?label*) ;; # the disk has no label (dump_label in zdb.c)
            zfs:1:*does?not?exist* | zpool:1:*no?such?pool* | zpool:1:*no?pools?available*) ;;
            # Without the kernel module, there is no pool (libzfs_error_init).
            z*:1:*ZFS?module* | z*:1:*/dev/zfs?and?/proc/self/mounts*) ;;
            *) return 1 ;;
        esac
    }

    # On a member, authorized_keys is a link to a file that all members share. A temporary key'\''s comment is "pvegen ID on
    # HOST: NODE joins". Because it has several words, Proxmox VE does not mistake it for the node'\''s permanent key
    # (ssh_merge_keys in Setup.pm).
    keys=$(readlink -f /root/.ssh/authorized_keys)
    host=$(uname -n)

    # revoke_key ID: removes a temporary key; fails while that is impossible, for example without quorum. A join that loses
    # its access halfway would cost the member its quorum, so this first takes the node scripts'\'' join lock. A lock that is
    # older than the longest possible join is ignored.
    revoke_key() {
        lock=/etc/pve/priv/pvegen-join locked='\'''\''
        if mkdir "$lock" 2>/dev/null; then
            locked=yes
            echo "$host" >"$lock/node"
        elif [ -z "$(find "$lock" -prune -mmin "+$join_minutes" 2>/dev/null)" ]; then
            return 1
        fi
        filter_out_key "$1" <"$keys" >"$keys.pvegen" && mv -f "$keys.pvegen" "$keys"
        revoke_status=$?
        [ "$revoke_status" -eq 0 ] || rm -f "$keys.pvegen"
        [ -z "$locked" ] || rm -r "$lock"
        return "$revoke_status"
    }

    # filter_out_key ID: copies standard input without that key. Before Proxmox VE 5.2, only the ssh-copy-id in pvecm add
    # authorizes a new member permanently, and it skips a key that is already there. A node that has joined therefore keeps
    # a permanent line.
    filter_out_key() {
        awk -v id="$1" -v online=" $(list_member_nodes online | tr '\''\n'\'' '\'' '\'')" '\''
            { for (i = 3; i < NF; i++) if ($i == "pvegen" && $(i + 1) == id) { type = $(i - 2); key = $(i - 1); node = $(NF - 1); next } }
            { print; lines = lines " " $0 " " }
            END { if (key != "" && index(online, " " node " ") && !index(lines, " " key " ")) print type, key, "root@" node }'\''
    }
'
    admit_program='
    # Authorizes the public key on standard input until that input is closed, whether by the workstation or by a lost
    # connection.
    umask 077
    trap '\'''\'' HUP PIPE
    mkdir -p /run/pvegen/desk /root/.ssh && read -r key || exit
    echo "$$" >"/run/pvegen/desk/$id.holds"
    # print_expiry_time: sshd reads a local time as standard time (parse_absolute_time in misc.c). Where the clocks are
    # behind that, as in the Irish winter, the difference is added. Only OpenSSH 9.1 and later accept UTC.
    print_expiry_time() {
        perl -MPOSIX -e '\''
            my $end = time + 60 * shift;
            my $read_by_sshd = mktime((localtime $end)[0 .. 5], 0, 0, 0);
            $end += $end - $read_by_sshd if $read_by_sshd < $end;
            print strftime("%Y%m%d%H%M", localtime $end)'\'' "$minutes"
    }
    # The key expires even if this machine loses power meanwhile. sshd supports expiry-time since OpenSSH 7.7.
    limit='\'''\''
    case $(ssh -V 2>&1) in
        OpenSSH_[1-6].* | OpenSSH_7.[0-6]*) ;;
        *) limit="expiry-time=\"$(print_expiry_time)\" " || exit ;;
    esac
    [ ! -s "$keys" ] || [ -z "$(tail -c 1 "$keys")" ] || echo 2>/dev/null >>"$keys"
    # For any failed write, dash prints only "I/O error".
    if ! printf '\''%s%s pvegen %s on %s: %s joins\n'\'' "$limit" "$key" "$id" "$host" "$node" 2>/dev/null >>"$keys"; then
        echo "$keys is not writable. The cluster may have no quorum, or the disk may be full. See: pvecm status" >&2
        exit 1
    fi
    echo pvegen-open
    timeout "${minutes}m" cat >/dev/null
    tries=$((join_minutes * 60 + 60))
    until revoke_key "$id"; do
        tries=$((tries - 1))
        [ "$tries" -gt 0 ] || exit 1
        sleep 1
    done
    rm -f "/run/pvegen/desk/$id.holds"
'
    close_program='
    # Removes temporary keys whose run no longer exists, for example after a power failure.
    [ -r "$keys" ] || exit 0
    sed -n "s/.* pvegen \([0-9a-f]*\) on $host: .*/\1/p" "$keys" | while read -r id; do
        holds='\'''\''
        [ ! -r "/run/pvegen/desk/$id.holds" ] || read -r holds <"/run/pvegen/desk/$id.holds"
        if [ -n "$holds" ] && kill -0 "$holds" 2>/dev/null; then continue; fi
        revoke_key "$id" || exit 1
        rm -f "/run/pvegen/desk/$id.holds"
    done
'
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

# --- The login to the QDevice host
# A node's script sets up the QDevice only if root can log in to its host by key. So this script logs in there first, as
# to a new node, and authorizes that node's key, as "pvecm qdevice setup" does with ssh-copy-id.

# log_in_to_qdevice_host: opens the shared login if a planned setup needs it, and checks the host. After a failure the
# run goes on, and the node's script leaves the setup as a task.
log_in_to_qdevice_host() {
    qdevice_maker=$(find_qdevice_maker)
    if [ -z "$qdevice_maker" ] || ! has_terminal || [ -n "$yes" ]; then return 0; fi
    if can_log_in_to_qdevice_host "$qdevice_maker"; then return 0; fi
    print_wrapped "Logging in to the QDevice host at $qdevice_address ..."
    if open_qdevice_login && check_qdevice_host; then
        true >"$results/qdevice-ready"
        # The node has planned without that login, so it lists the setup as a manual task too.
        export automated_command='pvecm qdevice setup'
    else
        print_wrapped 'This run cannot set up the QDevice. Fix its host, and run this command again.'
    fi
}

# find_qdevice_maker: prints the node whose plan has the setup, if there is one.
find_qdevice_maker() {
    for making_node in $driven_nodes; do
        if grep -q -s -e '^change qdevice cluster ' "$results/$making_node.plan"; then echo "$making_node"; fi
    done
}

# can_log_in_to_qdevice_host NODE
can_log_in_to_qdevice_host() {
    on_node "$1" ssh -n -o BatchMode=yes -o ConnectTimeout=10 "root@$qdevice_address" true </dev/null >/dev/null 2>&1
}

open_qdevice_login() {
    run_outside_ssh "$qdevice_address" true -M -o ControlPersist=3600 -o BatchMode=no </dev/null >/dev/null 2>/dev/tty 7>&-
}

# check_qdevice_host: runs qdevice_host.sh there, which changes nothing, and prints its failures.
check_qdevice_host() {
    run_outside_ssh "$qdevice_address" 'sh -s' <"$folder/qdevice_host.sh" >"$results/qdevice" 7>&- && return 0
    # A node script has its results in subtests.
    sed 's/^/    /' "$results/qdevice" >"$results/QDevice.output"
    print_findings QDevice
    return 1
}

# admit_to_qdevice_host NODE: lets root on the node log in to the QDevice host, if its approved plan has the setup.
admit_to_qdevice_host() {
    if [ ! -e "$results/qdevice-ready" ] || [ "$1" != "$(find_qdevice_maker)" ]; then return 0; fi
    exchange_qdevice_keys "$1" 2>"$results/error" 7>&- ||
        fail_on_node "$1" "its key cannot be authorized on the QDevice host: $(print_last_error)"
    rm -f "$results/qdevice-ready"
    unset automated_command
}

# exchange_qdevice_keys NODE
exchange_qdevice_keys() {
    maker_key=$(on_node "$1" sh -c 'echo; cat /root/.ssh/id_rsa.pub' </dev/null | select_keys)
    qdevice_keys=$(run_outside_ssh "$qdevice_address" "$(quote_words sh -c "echo; $host_keys_program")" </dev/null | select_keys)
    if [ -z "$maker_key" ] || [ -z "$qdevice_keys" ]; then return 1; fi
    printf '%s\n' "$qdevice_keys" | sed "s/^/$qdevice_address /" | on_node "$1" sh -c "$known_hosts_program" >/dev/null ||
        return 1
    # shellcheck disable=SC2016 # for the host's shell
    run_outside_ssh "$qdevice_address" "$(quote_words sh -c '
        key=$1 comment=$2
        umask 077
        mkdir -p ~/.ssh && cd ~/.ssh || exit
        if grep -q -s -F -x -e "$key $comment" authorized_keys; then exit; fi
        [ ! -s authorized_keys ] || [ -z "$(tail -c 1 authorized_keys)" ] || echo >>authorized_keys
        printf "%s\n" "$key $comment" >>authorized_keys' sh "$maker_key" "root@$1")" </dev/null >/dev/null
}

# --- Applying another node. Its script runs detached, because a network change can break the login
# While it runs, $detached_node is that node. Descriptors 5 and 6 keep the temporary key of its join authorized.

detached_node='' detached_runs=0
# shellcheck disable=SC2016 # for the node's shell
detach_program='
    # For all_nodes.sh: starts $script in its own session, prints its output, and exits with its status. The script outlives
    # this login. A second call with the same $job starts nothing, and prints the output again from the beginning.
    if mkdir "$job" 2>/dev/null; then
        rm -f "$receipt"
        true >"$job/output" || exit 1
        # shellcheck disable=SC2016
        setsid sh -c '\''
            run_folder=$1 job=$2
            shift 2
            sh "$@" &
            echo "$!" >"$run_folder/pid"
            wait "$!"
            echo "$?" >"$job/status"
        '\'' sh "$run_folder" "$job" "$script" "$@" --receipt "$receipt" >>"$job/output" 2>&1 &
        echo "$!" >"$job/pid"
    fi
    if [ -s "$job/pid" ]; then tail -n +1 -f -s 0.3 --pid "$(cat "$job/pid")" "$job/output"; fi
    if [ -s "$job/status" ]; then exit "$(cat "$job/status")"; fi
    echo "The script has left no result. The node may have restarted, or its /run may be full. See /var/log/pvegen there."
    exit 137
'

# follow_apply NODE [OPTION...]: applies the node's script, and follows it to its end, also after a lost login.
follow_apply() {
    followed_node=$1
    shift
    # This node's script has no login to lose, and may ask on the terminal.
    if [ "$followed_node" != "$here" ]; then detached_node=$followed_node detached_runs=$((detached_runs + 1)); fi
    follow_script "$followed_node" apply "$@"
    for _ in 1 2 3 4 5; do
        has_lost_login || break
        print_wrapped "The login to $followed_node was lost, but its script goes on." \
            'If a new network does not work, the old one is restored in about three minutes.'
        restore_login "$followed_node" || break
        cat "$results/$followed_node.output" >>"$results/$followed_node.shown"
        follow_script "$followed_node" apply "$@"
    done
    rm -f "$results/$followed_node.shown"
    if has_lost_login; then stop_without_result "$followed_node"; fi
    detached_node=''
    if is_word "$followed_node" "$outside_nodes"; then return 0; fi
    if with_results plan "$followed_node" has_mark keeps-address; then await_member_address "$followed_node"; fi
}

has_lost_login() {
    [ -n "$detached_node" ] && has_status "$detached_node" 255
}

# stop_without_result NODE
stop_without_result() {
    leave_detached_node
    finish 1 "Stopped at $1: the login was lost, so its result is unknown: $(print_last_error)" \
        "Check that node at its console; its logs are in /var/log/pvegen. To finish the job, run here:" \
        "  $(format_same_command)"
}

# leave_detached_node: lets the running script finish, with its files, although this run ends.
leave_detached_node() {
    reached_nodes=$(drop_words "$reached_nodes" "$detached_node")
}

# need_shared_login NODE: this node's own network change may have broken the shared login of a node that has yet to join.
need_shared_login() {
    is_word "$1" "$outside_nodes" || return 0
    restore_login "$1" || fail_on_node "$1" "the login was lost: $(print_last_error)"
}

# restore_login NODE: waits until commands can run there again, or fails with ssh's message in $results/error. A new
# network has 180 seconds for its test, and systemd gives the revert another 300 (write_units in the node's script).
restore_login() {
    wait_for 600 "Waiting up to 10 minutes for $1 ..." does_sshd_answer "$1" || return 1
    is_login_rejected || return 0
    if ! is_word "$1" "$outside_nodes" || ! has_terminal; then return 1; fi
    print_wrapped "$1 answers again, and needs root's password for a new login."
    # sshd drops a login whose prompt has waited for two minutes (LoginGraceTime), and the administrator may be away.
    reopen_shared_login "$1" || reopen_shared_login "$1"
}

# does_sshd_answer NODE: a rejected login counts, because repeating it could get this node banned. Another host key does
# not: without a terminal's answer, ssh accepts only the key that it knows.
does_sshd_answer() {
    if on_node "$1" true </dev/null >/dev/null 2>"$results/error"; then
        true >"$results/error"
    else
        is_login_rejected
    fi
}

# is_login_rejected: the message is from userauth in OpenSSH's sshconnect2.c.
is_login_rejected() {
    grep -q -F -e 'Permission denied (' "$results/error"
}

# reopen_shared_login NODE: lets ssh ask for the password, but not about a host key.
reopen_shared_login() {
    rm -f "$results/$1.socket"
    run_outside_ssh "$1" true -M -o ControlPersist=3600 -o BatchMode=no -o StrictHostKeyChecking=yes \
        </dev/null >/dev/null 2>/dev/tty 5<&- 6>&- 7>&-
}

# await_member_address NODE: a member announces its address a moment after it has got quorum.
await_member_address() {
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        if [ -n "$(get_member_address "$1")" ]; then break; fi
        sleep 1
    done
}

# --- The bundle of another site, whose cluster and nodes have the same names
# $described_addresses has NODE=ADDRESS as in the build, and $other_nodes as in the running cluster.

# need_own_site: refuses a build in which no member has its present address, unless the run can change that address.
# A single node changes it with its own script, after a plan that shows it, and gets $site_notice instead.
need_own_site() {
    if ! has_only_other_addresses || is_address_change; then return 0; fi
    site_notice="This bundle may be for another site. No node here has its described address: $described_addresses"
    if [ -n "$is_fresh_site" ]; then
        is_other_site=yes
        refuse "$site_notice" "$(advise_own_script)"
    elif [ -n "$is_cluster" ]; then
        is_other_site=yes
        refuse "$site_notice" "To change this site's addresses, bundle the runbook of:" '  pvegen diff --runbook DIR'
    elif is_word "$call" 'update verify' || [ "${only:-bridge}" != bridge ]; then
        is_other_site=yes
        refuse "$site_notice" "To change this node's address, first run:" "  $own_command apply"
    fi
    print_wrapped "$site_notice"
}

# has_only_other_addresses: returns whether the build has an address for each member, and none of them is in use.
has_only_other_addresses() {
    for described_address in $described_addresses; do
        addressed_node=${described_address%%=*}
        wanted_address=${described_address#*=}
        is_word "$addressed_node" "$member_nodes" || continue
        if [ -z "$wanted_address" ] || is_word "$described_address" "$other_nodes"; then return 1; fi
        if [ "$addressed_node" = "$here" ] && [ -n "$(ip -o address show to "$wanted_address")" ]; then return 1; fi
    done
    return 0
}

# is_address_change: returns whether this run stops for a change.sh that replaces this node's present address.
is_address_change() {
    if [ "$call" = update ] || [ -n "$only" ] || ! is_bundled change.sh; then return 1; fi
    grep -q -F -e " readdress $here $(get_member_address "$here") " "$folder/change.sh"
}

# need_described_machines: ends the run if a node lacks its described MAC address or machine ID. The script's other
# requirements do not count, because it may be for the next release.
need_described_machines() {
    other_machines=''
    for tested_node in $selected_nodes; do
        grep -q -E -e '^ +need_(mac|machine_id) ' "$folder/$tested_node.sh" || continue
        if run_script "$tested_node" check --only host | grep -q -E -e '# id: need[.](mac|machine_id)'; then
            other_machines="$other_machines $tested_node"
        fi
    done
    if [ -z "$other_machines" ]; then return 0; fi
    finish 1 "This bundle may be for another site. mac or machine_id differs on: $(join_words "$other_machines")." \
        'Nothing was changed. For the details, run:' "  $own_command check"
}

# --- Plans
# "conclude STATUS" ends the run: 0 means done, 1 failed, and 4 that something is left to do.
# "with_results plan NODES COMMAND" runs the command with these nodes' plan files as its arguments.

# show_plans: the commands check and plan.
show_plans() {
    plan_nodes
    need_all_plans
    show_rows "$(with_results plan "$selected_nodes" print_plans)"
    find_console_node
    if [ -n "$console_node" ]; then print_wrapped "$(describe_console_change)"; fi
    if with_results plan "$selected_nodes" has_planned_changes; then
        apply_command=$(format_command apply)
        if [ "$call" = plan ] && write_report_once; then
            apply_command="$apply_command --plan $(quote_words "$report_path")"
        fi
        conclude 4 "To apply these changes:" "  $apply_command"
    elif [ -n "$(list_nodes_without_status 0 "$selected_nodes")" ]; then
        conclude 4 'Manual tasks are left; see above.'
    fi
    conclude 0 "Nothing to change${only:+ in the step $only} on: $(join_words "$selected_nodes")."
}

plan_nodes() {
    print_wrapped "Planning $(join_words "$selected_nodes") ..."
    run_in_parallel plan_node "$selected_nodes"
}

# plan_node NODE: fetches a new plan, and the receipt of its check.
plan_node() {
    rm -f "$results/$1.plan"
    follow_script "$1" plan "$run_folder/$1.plan"
    fetch_receipt "$1" plan
    if has_finished "$1"; then fetch_file "$1" "$run_folder/$1.plan" plan; fi
}

list_unplanned_nodes() {
    for planned_node in $selected_nodes; do
        if [ ! -e "$results/$planned_node.plan" ]; then printf '%s ' "$planned_node"; fi
    done
}

need_all_plans() {
    unplanned_nodes=$(list_unplanned_nodes)
    if [ -z "$unplanned_nodes" ]; then return 0; fi
    print_findings "$unplanned_nodes"
    conclude 1 "Planning has failed on: $(join_words "$unplanned_nodes"). $(describe_progress)"
}

# --- The summary of the plans. It shares one screen with the question, because a console cannot scroll back

# shellcheck disable=SC2016 # awk text
awk_summary='
# --- all_nodes/summary.awk
# Summarizes plan files: it names each change, without its diff. It precedes console/plans.awk, which reads the plans
# and merges the equal items of several nodes. Part is "long", "short" (without notes, and only the steps of routine
# changes) or "shortest" (also only the steps of access changes, unless they are keys for root). No form shortens the
# other sections.
#
# The step of an item is here the text between its nodes and its own text. Items with the same step and nodes share a
# row. An item without a step has its own row. MarkedItem[number, FIELD] has the fields section and text.

/^(change|code) / && Step != "" { summarize_change() }
/^step / && Step == "" { StepTitle[$2] = drop_words($0, 2) }
Step != "" && /^mark (removes|interrupts|needs-reboot)/ { read_marked_subject($2, drop_words($0, 2)) }
Step != "" && /^down / { note_marked_item("interruption", translate("down") " " drop_words($0, 1)) }
Step != "" && /^(with|grants) / { Effects = Effects "; " translate($1) " " drop_words($0, 1) }
Step != "" && /^disk / { Disks[++DiskCount] = get_name(drop_words($0, 1)) }
Step != "" && /^[-+]/ && Title ~ /SHA256:/ { read_key_comment() }
Step == "firewall" && Kind == "object" && /^[-+]/ { read_firewall_line() }

END {
    finish_plan()
    print_summary("routine" (Part == "long" ? " note manual" : "") " reboot interruption access warning removal")
    if (Exceptions != "") print KeepAdvice "\nexcept = [" substr(Exceptions, 3) "]"
    print_summary("irreversible")
}

# Returns NAME of the text "NAME[: REST]".
function get_name(text) {
    return substr(text, 1, index(text ": ", ": ") - 1)
}

function get_change_name() {
    return Title == "" ? Object : get_name(Title)
}

# Returns the first fingerprint of an SSH key in the text, or "".
function find_fingerprint(text) {
    return match(text, /SHA256:[A-Za-z0-9+\/]+/) ? substr(text, RSTART, RLENGTH) : ""
}

# Reads the diff line "+[OPTIONS ]TYPE KEY COMMENT". Another key with the same comment also shows its fingerprint.
function read_key_comment(    fingerprint, comment) {
    fingerprint = find_fingerprint(Title)
    if (fingerprint in KeyLabel || !match($0, /(ssh|ecdsa|sk)-[^ ]+ [A-Za-z0-9+\/=]+ +[^ ]/)) return
    comment = substr($0, RSTART + RLENGTH - 1)
    KeyLabel[fingerprint] = IsCommentUsed[comment]++ ? comment " " fingerprint : comment
}

# Returns the text with a key'\''s comment in place of its fingerprint.
function label_key(text,    fingerprint, at) {
    fingerprint = find_fingerprint(text)
    if (!(fingerprint in KeyLabel)) return text
    at = index(text, fingerprint)
    return substr(text, 1, at - 1) KeyLabel[fingerprint] substr(text, at + length(fingerprint))
}

# Reads the diff line "+[FILE ][SECTION] ENTRY". The heading of a section stays only if no entry follows. A firewall
# that is being enabled always gets pvegen'\''s rules between the nodes, so they are omitted then.
function read_firewall_line() {
    if ($0 == "+[options] enable: 1") IsEnabling = 1
    if (IsEnabling && /^[+][[](group pvegen[]]|ipset pvegen[]]|rules[]] GROUP pvegen[ -])/) return
    if (RuleCount > 0 && Rules[RuleCount] ~ /[]]$/ && index($0, Rules[RuleCount] " ") == 1) RuleCount--
    Rules[++RuleCount] = $0
}

function get_step_title() {
    return (Step in StepTitle) ? StepTitle[Step] : Step
}

function read_marked_subject(mark, subject) {
    if (subject == "") subject = get_change_name()
    if ("stops-guest" in HasMark) subject = subject " (" translate("stops-guest") ")"
    if (mark == "interrupts") note_marked_item("interruption", subject)
    else if (mark == "needs-reboot") note_marked_item("reboot", subject)
    else if (Kind != "removal") note_marked_item("removal", subject)
}

function note_marked_item(section, text) {
    MarkedItem[++MarkedCount, "section"] = section
    MarkedItem[MarkedCount, "text"] = label_key(text)
}

# Takes the place of finish_change.
function summarize_change(    section, i) {
    section = choose_section()
    if (Kind == "removal") summarize_removal()
    else if (section == "irreversible") summarize_irreversible_change()
    else if (section == "access" && Title ~ /^(root-key|bundle-signer)\//)
        add_once(section, ": ", label_key(get_change_name()) Marks)
    else if (Effects != "" || "grants-access" in HasMark) add_once("access", "", get_change_name() Marks Effects)
    else if (section == "access") summarize_access_change()
    else if (section == "routine") summarize_routine_change()
    for (i = 1; i <= MarkedCount; i++) add_once(MarkedItem[i, "section"], ": ", MarkedItem[i, "text"])
    Step = Effects = ""
    MarkedCount = DiskCount = RuleCount = IsEnabling = 0
}

function summarize_access_change(    i) {
    if (Part == "shortest") add_once("access", ": ", get_step_title())
    else if (RuleCount == 0) add_once("access", ": ", label_key(get_change_name()))
    else for (i = 1; i <= RuleCount; i++) add_once("access", ": " get_change_name() ": ", Rules[i])
}

function summarize_routine_change() {
    if ((PlanCount, "irreversible", "", get_step_title()) in IsSummarized) return # a part of the creation or the join
    if (Kind == "record" && find_fingerprint(Title) in KeyLabel) return # another node adds that key
    if (Part == "long" && get_change_name() != get_step_title() && Title !~ /SHA256:/)
        add_once("routine", ": " get_step_title() ": ", get_change_name())
    else add_once("routine", ": ", get_step_title())
}

# A removal with an effect has its own row. finish_plan adds these in the order of the heading of the plan.
function summarize_removal(    rank, bare_title, title) {
    rank = (Object in RemovalRank) ? RemovalRank[Object] : 0
    delete RemovalRank[Object]
    bare_title = translate("remove") " " Object
    title = (rank ? RemovalTitle[rank] : bare_title) Effects
    if (title == bare_title) add_once("removal", ": " translate("remove") " ", label_key(Object))
    else if (!rank) add_once("removal", "", label_key(title))
    else {
        RankedStep[rank] = ""
        RankedText[rank] = label_key(title)
    }
}

function summarize_irreversible_change(    lead, i) {
    lead = ": " get_step_title() ": " translate("disk") " "
    for (i = 1; i <= DiskCount; i++) add_once("irreversible", lead, Disks[i])
    if (DiskCount > 0) return
    # The command of a join differs on each node.
    if (Kind == "cluster") add_once("irreversible", "", get_step_title())
    else add_once("irreversible", "", (Title == "" ? Object : Title) Effects)
}

function add_once(section, step, text) {
    if (!IsSummarized[PlanCount, section, step, text]++) add_item(section, step, text)
}

function print_summary(names,    sections, count, i) {
    count = split(names, sections, " ")
    for (i = 1; i <= count; i++) if (sections[i] in SectionSize) print_summary_section(sections[i])
}

function print_summary_section(section,    i, start, row_of, rows, count) {
    for (i = 1; i <= ItemCount; i++) {
        if (Item[i, "section"] != section) continue
        start = "  " shorten_nodes(Item[i, "nodes"]) Item[i, "step"]
        if (Item[i, "step"] == "") rows[++count] = start ": " Item[i, "text"]
        else if (start in row_of) rows[row_of[start]] = rows[row_of[start]] "; " Item[i, "text"]
        else {
            row_of[start] = ++count
            rows[count] = start Item[i, "text"]
        }
    }
    print translate(section) ":"
    for (i = 1; i <= count; i++) print rows[i]
}

# Returns the list of nodes. A long one that has most nodes becomes their number, and the names of the others.
function shorten_nodes(nodes,    names, count, total, i, others) {
    count = split(nodes, names, ", ")
    total = split(substr(AllNodes, 3), names, ", ")
    if (count < 5 || 2 * count <= total) return nodes
    for (i = 1; i <= total; i++) if (!index(", " nodes ", ", ", " names[i] ", ")) others = others ", " names[i]
    return count " nodes" (others == "" ? "" : " (not " substr(others, 3) ")")
}
'

# confirm_summary NOTICE PLAN...: shows the summary and the notice, and the complete plans on request. Returns whether
# the administrator approves them.
confirm_summary() {
    summary_notice=$1
    shift
    summary_question=$(format_plan_question "$@")
    summary_rows=$(fit_summary "$summary_notice" "$summary_question" "$@") || return 1
    # It pauses only if even the shortest form is too long, so that no irreversible change leaves the screen unread.
    page_rows '' "$summary_rows" || return 1
    if ask_yes "$summary_question" details; then return 0; fi
    [ "$typed_answer" = details ] && confirm_plans "$summary_notice" "$@"
}

# fit_summary NOTICE QUESTION PLAN...: prints the longest form of the summary that fits on the screen with both texts,
# or else the shortest. The notice follows it.
fit_summary() {
    closing_rows=$(print_wrapped ${1:+"$1"} 'To see every command, file and note first, type details.')
    free_rows=$(($(get_screen_size rows) - $(print_wrapped "$closing_rows" "$2" | wc -l)))
    shift 2
    for summary_form in long short shortest; do
        fitted_rows=$(format_plans_with "$awk_summary" "$summary_form" "$@") || return 1
        if [ "$(printf '%s\n' "$fitted_rows" | wc -l)" -le "$free_rows" ]; then break; fi
    done
    printf '%s\n' "$fitted_rows" "$closing_rows"
}

# --- Changes that need a node's own console
# The run drives (applies) the nodes in order, up to the first such change. The remaining nodes wait.

supplied_nodes=''

# find_console_node: sets $console_nodes to the nodes that this run cannot change, $console_node to the first of them,
# and $driven_nodes to the nodes before it.
find_console_node() {
    console_node='' console_nodes='' driven_nodes=''
    for judged_node in $selected_nodes; do
        place=remote
        # The node's turn comes only after those of the nodes before it.
        if [ -z "$console_node" ] && is_at_console "$judged_node"; then place=console; fi
        save_remaining_plan "$judged_node"
        reached_address=$(get_reached_address "$judged_node")
        if [ "$reached_address" = "$judged_node" ] && has_mark keeps-address "$results/$judged_node.plan"; then
            reached_address=$(get_detected_address "$judged_node")
        fi
        if ! unsafe_step=$(is_safe_to_drive "$place" "$reached_address" <"$results/$judged_node.remaining"); then
            console_nodes="$console_nodes $judged_node"
            if [ -z "$console_node" ]; then console_node=$judged_node console_step=$unsafe_step; fi
        elif [ -z "$console_node" ]; then
            driven_nodes="$driven_nodes $judged_node"
        fi
    done
}

# is_at_console NODE: returns whether the administrator attends this run on that node, as for "apply --ask".
is_at_console() {
    [ "$1" = "$here" ] && has_terminal && [ -z "$yes" ]
}

# is_safe_to_drive console|remote [ADDRESS] <PLAN: returns whether all changes are of a kind that is safe from that
# place, and otherwise prints the step of one that is not. From elsewhere, a network change is safe only if the node's
# script says that it keeps that address. The script can also demand its own console for any change.
is_safe_to_drive() {
    awk -v place="${1:-remote}" -v address="${2:-}" '
        /^change / {
            if (step != "" && !is_safe) exit
            step = $2; kind = $3
            is_safe = kind ~ /^(file|directory|unit|object|command|record|removal)$/
            if (step ~ /^(create|join|qdevice)$/ && kind == "cluster") is_safe = 1
            if (place == "console" && kind == "network") is_safe = 1
        }
        kind == "network" && $0 == "mark keeps-address " address { is_safe = 1 }
        place != "console" && $0 == "mark needs-console" { is_safe = 0; exit }
        END { if (step != "" && !is_safe) { print step; exit 1 } }'
}

list_waiting_nodes() {
    drop_words "$selected_nodes" "$driven_nodes"
}

# describe_console_change: it names no command, because the nodes do not have their scripts yet.
describe_console_change() {
    echo "Left for later: $(join_words "$(list_waiting_nodes)")."
    echo "apply stops before $console_node, because its step $console_step needs that node's console."
}

# supply_waiting_nodes: puts their scripts in /root, and adds those that have them to $supplied_nodes.
supply_waiting_nodes() {
    for waiting_node in $(drop_words "$(list_waiting_nodes)" "${supplied_nodes:-}"); do
        install_script "$waiting_node"
        if has_current_copy "$waiting_node" "$waiting_node.sh"; then
            supplied_nodes="${supplied_nodes:-} $waiting_node"
        fi
    done
}

# stop_at_console_node: the findings of verify are expected now, so they are only in the report.
stop_at_console_node() {
    supply_waiting_nodes
    keeps_medium=yes
    stop_reason="Stopped before $console_node, because its step $console_step needs that node's console."
    # "apply --ask" would make a new plan, which nobody has reviewed. But this script runs only on a member.
    if [ -n "$reviewed_report" ] && ! is_word "$console_node" "$joining_nodes" &&
        is_safe_to_drive console <"$results/$console_node.plan" >/dev/null; then
        conclude 4 "$stop_reason" "Take the bundle and the report along. On $console_node, $(describe_start):" \
            "  $(format_same_command)"
    fi
    conclude 4 "$stop_reason" "$(list_console_commands)" \
        "Then finish here, or on ${console_nodes##* } or any other member. There, $(describe_start):" \
        "  $(format_same_command)"
}

# describe_start: prints what another node needs for the command of this run. Only the launcher takes a packed bundle.
describe_start() {
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        echo 'mount the stick as you did here, and run'
    else
        echo 'unpack the bundle as you did here, and run'
    fi
}

list_console_commands() {
    for visited_node in $console_nodes; do
        if is_word "$visited_node" "${supplied_nodes:-}"; then
            echo "On $visited_node, run:"
            visited_script=/root/$visited_node.sh
        else
            echo "On $visited_node, unpack the bundle, and run:"
            visited_script=$visited_node.sh
        fi
        echo "  sh $visited_script apply --ask${only:+ --only $only}$overrides$(print_medium_option "$visited_node")"
        describe_host_keys "$visited_node"
    done
}

# --- Firewall changes on trial. Only this node makes them, because it has the terminal for the confirmation
# A node's own rule is a change in two plans: that node's, and the first node's. Whichever script runs at the console
# makes it. The other script finds it done, or leaves it pending because it has no terminal.

# The node scripts do not get this script's standard input.
PVEGEN_TERMINAL=$(tty)
export PVEGEN_TERMINAL

# save_remaining_plan NODE: writes NODE.remaining, which is its plan without a trial that another node makes for it.
save_remaining_plan() {
    covering_plan=/dev/null
    if [ "$1" != "$first_node" ] && with_results plan "$first_node" has_mark on-trial; then
        # The first node changes the files of all members. Its lines can differ, because it also removes rules.
        covering_plan=$results/$1.plan
    elif can_make_trial_for "$1"; then
        covering_plan=$results/$here.plan
    fi
    drop_known_trial "$results/$1.plan" "$covering_plan" >"$results/$1.remaining" ||
        fail_on_node "$1" 'its plan cannot be read.'
}

# can_make_trial_for NODE: returns whether this node makes a trial, and that other node would not begin its own.
can_make_trial_for() {
    [ "$1" != "$here" ] || return 1
    is_at_console "$here" || return 1
    with_results plan "$here" has_mark on-trial || return 1
    # With --only, a script begins its trial even without a terminal. So its turn must come later.
    padded_nodes=" $selected_nodes "
    [ -z "$only" ] || is_word "$1" "${padded_nodes#*" $here "}"
}

# drop_known_trial PLAN OTHER-PLAN...: prints the plan. It omits a change on trial if the firewall changes of the other
# plans have each of its added and removed lines.
drop_known_trial() {
    filtered_plan=$1
    shift
    awk '
        function end_change() {
            if (!is_on_trial || !has_known_line || has_unknown_line) printf "%s", change
            change = is_on_trial = has_known_line = has_unknown_line = ""
        }
        /^(change|code) / { end_change(); is_firewall = $0 == "change firewall object firewall" }
        !is_filtered { if (is_firewall) known[$0]; next }
        { change = change $0 "\n" }
        is_firewall && $0 == "mark on-trial" { is_on_trial = 1 }
        /^[-+]/ && ($0 in known) { has_known_line = 1 }
        /^[-+]/ && !($0 in known) { has_unknown_line = 1 }
        END { end_change() }' "$@" is_filtered=1 "$filtered_plan"
}

# plan_after_trial NODE: if the node has just made a trial, plans again the later nodes that had one too. Their approved
# plans still bind them. The run ends before a node that still needs a trial.
plan_after_trial() {
    has_mark on-trial "$results/$1.plan" && [ "$1" = "$here" ] || return 0
    replanned_nodes=$(list_trial_nodes "$(drop_words "$driven_nodes" "$1")")
    if [ -z "$replanned_nodes" ]; then return 0; fi
    print_wrapped "Planning $(join_words "$replanned_nodes") again ..."
    run_in_parallel plan_node "$replanned_nodes"
    for replanned_node in $replanned_nodes; do
        if [ -e "$results/$replanned_node.plan" ]; then continue; fi
        print_findings "$replanned_node"
        fail_on_node "$replanned_node" 'planning has failed.'
    done
    for replanned_node in $(list_trial_nodes "$replanned_nodes"); do
        finish 4 "Stopped before $replanned_node, because its firewall still differs. To continue, run:" \
            "  $(format_same_command)"
    done
}

# list_trial_nodes NODES: prints those whose plan has a change on trial, and is not applied yet.
list_trial_nodes() {
    for trial_node in $1; do
        if with_results plan "$trial_node" has_mark on-trial; then printf '%s ' "$trial_node"; fi
    done
}

# --- The command apply
# A round plans all nodes, gets approval, and applies $driven_nodes: those that this run can change without another
# console. A node is exposed once it gets a change that can lock the administrator out. A mark is a label on a change in
# a plan. $results has NODE.plan until that plan is applied, and the folders reviewed/ (the plans of --plan), approved/
# and applied/ (receipts). "finish STATUS" ends the run: 1 means failed, and 4 that something is left to do.

apply_and_verify() {
    plan_nodes
    if offer_secrets "$(list_unplanned_nodes)" is_secret_needed_to_plan; then plan_nodes; fi
    need_all_plans
    find_console_node
    log_in_to_qdevice_host
    approve_plans
    record_bundle_date
    # The date of this copy tells change.sh later that the joined machine is the new one.
    if [ -n "$is_join_due" ]; then deliver_runbooks; fi
    remove_abandoned_keys
    apply_plans
    # Some changes wait for the last node to join.
    if [ -n "$has_new_member" ]; then apply_further_changes; fi
    # A secret can release other changes, and a removal can wait for another one. So up to two rounds follow.
    for _ in second third; do
        if ! offer_secrets "$driven_nodes" && ! can_remove_more; then break; fi
        apply_further_changes || break
    done
    report_unused_sealed_secrets
    close_admissions
    if [ -n "$has_new_member" ]; then stop_for_manual_steps; fi
    verify_nodes
}

# close_admissions: ends the temporary password logins of "admit", once all described nodes have joined.
close_admissions() {
    if [ -n "$only" ] || [ "$described_members" != "$described_nodes" ]; then return 0; fi
    for admitting_node in $applied_nodes; do
        has_open_admission "$admitting_node" || { need_answer "$?" "$admitting_node" && continue; }
        on_node "$admitting_node" sh "$run_folder/$admitting_node.sh" close </dev/null >"$results/closing" 2>&1 ||
            fail_on_node "$admitting_node" "$(filter_messages <"$results/closing")"
        print_wrapped "$admitting_node: $(filter_messages <"$results/closing")"
        # sshd was restarted, and may not listen yet.
        on_node "$admitting_node" true </dev/null >/dev/null 2>&1 || sleep 3
    done
}

has_open_admission() {
    query_node "$1" test -e /run/pvegen/close </dev/null >/dev/null
}

# apply_further_changes: plans and applies again. Fails if there is nothing to apply.
apply_further_changes() {
    plan_nodes
    need_all_plans
    find_console_node
    if ! with_results plan "$driven_nodes" has_planned_changes; then
        with_results plan "$driven_nodes" rm -f
        return 1
    elif are_plans_approved; then
        store_approved_plans "$results"
    elif [ -n "$reviewed_report" ]; then
        return 1
    else
        approve_plans 'These further changes could not be planned before the earlier ones were made.'
    fi
    apply_plans
}

withholds_removals() {
    [ -n "$yes" ] && [ -z "$allows_removals" ]
}

# can_remove_more: returns whether a node has reported a removal that needs a new plan.
can_remove_more() {
    ! withholds_removals && with_results receipt "$driven_nodes" grep -q -s -e ' # TODO by plan'
}

# are_plans_approved: returns whether the new plans have only changes that were approved in an earlier round.
are_plans_approved() {
    for covered_node in $driven_nodes; do
        [ -e "$results/approved/$covered_node.plan" ] || return 1
        # The first node makes the trial that was shown for a joining node.
        drop_known_trial "$results/$covered_node.plan" "$results"/approved/*.plan |
            is_plan_covered - "$results/approved/$covered_node.plan" || return 1
    done
}

# approve_plans [NOTICE]: shows the plans of $driven_nodes, and gets their approval. It ends the run without one.
approve_plans() {
    if [ -z "$driven_nodes" ]; then return 0; fi
    plan_notices=$(printf '%s\n' "${1:-}" "$(list_plan_notices)" | sed '/^$/d')
    if [ -n "$reviewed_report" ]; then
        store_approved_plans "$results/reviewed"
        recheck_plans "$driven_nodes"
    else
        store_approved_plans "$results"
    fi
    if [ -z "$yes" ] && [ -z "$reviewed_report" ] && with_results plan "$driven_nodes" has_planned_changes; then
        # The first lines of the run have left the screen by the time of the question.
        plan_notices=$(printf '%s\n' ${date_notice:+"$date_notice"} "$plan_notices")
        with_results plan "$driven_nodes" confirm_summary "$plan_notices" ||
            finish 4 "Not confirmed. $(describe_progress)"
        recheck_plans "$driven_nodes"
    else
        with_results plan "$driven_nodes" print_plans
        if [ -n "$plan_notices" ]; then print_wrapped "$plan_notices"; fi
    fi
}

# list_plan_notices: prints what the administrator must know before the question, apart from the changes.
list_plan_notices() {
    if [ -n "${site_notice:-}" ]; then printf '%s\n' "$site_notice"; fi
    describe_membership
    if [ -n "$console_node" ]; then describe_console_change; fi
    if with_results plan "$driven_nodes" has_mark can-lock-out; then
        echo 'Only the logins between nodes are tested, not your access from outside.'
    fi
    if with_results plan "$driven_nodes" has_mark on-trial; then describe_firewall_trial "/root/$here.sh"; fi
    if withholds_removals && with_results plan "$driven_nodes" has_planned_removals; then
        echo 'The removals stay pending, because --allow-removals is not given.'
    fi
    if [ -z "$reviewed_report" ]; then return 0; fi
    for reviewed_node in $driven_nodes; do
        sed -n "\$s/^code /$reviewed_node: reviewed plan /p" "$results/reviewed/$reviewed_node.plan" # its last line
    done
}

# store_approved_plans FOLDER: gives each node the plan to which its apply is bound.
store_approved_plans() {
    for approved_node in $driven_nodes; do
        cp "$1/$approved_node.plan" "$results/approved/"
        put_file "$approved_node" "$run_folder/approved.plan" "$1/$approved_node.plan" 2>"$results/error" ||
            finish 1 "$approved_node: $(print_last_error)" "$(describe_progress)"
    done
}

# recheck_plans NODES: ends the run if one of them has changed since its plan was made.
recheck_plans() {
    run_in_parallel recheck_plan "$1"
    stale_nodes=$(list_nodes_without_status '0 2' "$1") # as in has_finished
    if [ -z "$stale_nodes" ]; then return 0; fi
    print_findings "$stale_nodes"
    planning_command=$(format_same_command)
    if [ -n "$reviewed_report" ]; then planning_command=$(format_command plan); fi
    finish 1 "These nodes have refused their plans: $(join_words "$stale_nodes"). $(describe_progress)" \
        "For new plans, run:" "  $planning_command"
}

recheck_plan() {
    follow_script "$1" check --plan "$run_folder/approved.plan"
    fetch_receipt "$1" check
}

# apply_plans: applies $driven_nodes in order. Even an empty plan is applied, because a node records its last build.
apply_plans() {
    supply_waiting_nodes # after its own network change, this node may not reach them
    has_paused=''
    for driven_node in $driven_nodes; do
        driven_plan=$results/$driven_node.plan
        exposed_before=$exposed_nodes can_lock_out=''
        if has_mark can-lock-out "$driven_plan"; then
            can_lock_out=yes
            expose_node "$driven_node"
        fi
        if has_mark changes-logins "$driven_plan"; then has_changed_logins=yes; fi
        apply_node "$driven_node"
        plan_after_trial "$driven_node"
        rm -f "$driven_plan"
        # A plan's changes may all be conditional, such as those that wait for a secret.
        if [ "$(count_changes <"$results/$driven_node.output")" = 0 ]; then
            exposed_nodes=$exposed_before
        elif [ -n "$can_lock_out" ]; then
            pause_for_login "$driven_node" 'If a login fails, correct the description.'
        fi
    done
}

# apply_node NODE: runs its script, and ends the run if that or a new login fails.
apply_node() {
    need_shared_login "$1"
    install_script "$1" # after a failure, the temporary copy runs
    # A script makes every removal in its plan, and none without a plan.
    bound_plan=$run_folder/approved.plan
    if withholds_removals && has_planned_removals "$results/$1.plan"; then
        recheck_plans "$1"
        bound_plan=''
    fi
    begin_node_change "$1"
    rm -f "$results/$1.receipt"
    begin_join "$1"
    admit_to_qdevice_host "$1"
    follow_apply "$1" ${bound_plan:+--plan "$bound_plan"}
    end_join "$1"
    if ! has_finished "$1"; then
        fetch_receipt "$1" apply
        print_findings "$1"
        fail_on_node "$1" 'apply has failed.'
    fi
    need_new_login "$1"
    fetch_receipt "$1" apply || fail_on_node "$1" 'apply has left no receipt.'
    cp "$results/$1.receipt" "$results/applied/"
    select_warnings <"$results/$1.output" >"$results/applied/$1.warnings"
    applied_nodes=$(keep_words "$selected_nodes" "$applied_nodes $1")
    print_wrapped "$1: changes made: $(count_changes <"$results/$1.output")"
}

# begin_node_change NODE: notes whether the node accepts a login now. This node need not accept its own.
begin_node_change() {
    has_started=yes accepted_login=yes
    if [ "$1" = "$here" ] && ! log_in "$1" true </dev/null >/dev/null 2>&1; then accepted_login=''; fi
}

# need_new_login NODE: ends the run if the node no longer accepts that login.
need_new_login() {
    if [ -z "$accepted_login" ] || log_in "$1" true </dev/null >/dev/null 2>"$results/error"; then return 0; fi
    # Further rejected logins could get this node banned.
    if [ "$1" != "$here" ]; then reached_nodes=$(drop_words "$reached_nodes" "$1"); fi
    fail_on_node "$1" "a new login has failed after the change. Repair that at its console: $(print_last_error)"
}

# fail_on_node NODE WHY
fail_on_node() {
    finish 1 "Stopped at $1: $2" "Fix the problem, then run:" "  $(format_same_command)"
}

# expose_node NODE: notes that the node is about to get a change that can lock out.
expose_node() {
    exposed_nodes=$(keep_words "$selected_nodes" "$exposed_nodes $1")
}

# pause_for_login NODE REPAIR [COMMAND]: lets the administrator test the first node that a round of plans, or a secret,
# has exposed, while the others lack that change. A new cluster has no earlier access to protect.
pause_for_login() {
    changed_node=$1 repair_advice=$2 repair_command=${3:-}
    last_driven_node=${driven_nodes##* }
    if [ -n "$has_paused" ] || [ "$changed_node" = "$last_driven_node" ]; then return 0; fi
    if [ -n "$yes" ] || [ -n "$creates_cluster" ] || ! has_terminal; then return 0; fi
    has_paused=yes
    print_wrapped "Access to $changed_node from outside is untested. Try a new SSH login and the web interface now."
    ask_yes 'Continue with the other nodes? Type yes:' ||
        finish 4 "Stopped after $changed_node. $repair_advice" ${repair_command:+"  $repair_command"} \
            'To continue, run:' "  $(format_same_command)"
}

describe_progress() {
    if [ -n "$has_started" ]; then echo 'The changes so far remain.'; else echo 'Nothing was changed.'; fi
}

# --- Secrets. Their values and new tokens are only in this shell's memory and in pipes
# A secret's scope is cluster (set once), nodes (one value, set on each node) or node (a value for each). prompt_secret
# sets $secret_form: line ($secret_value), file ($secret_path), certificate (also $secret_key_path) or token (no input).

offered_secrets='' # a run asks for each secret only once
has_explained_prompts=''

# offer_secrets NODES [FILTER]: asks for the secrets that are missing or due on these nodes, and for whose names the
# command FILTER succeeds. An optional secret is set only from the sealed file. Returns whether any was set.
offer_secrets() {
    has_terminal || return 1
    has_new_secret=''
    # Setting a secret replaces the node's output.
    optional_secrets=$(with_results output "$1" sed -n 's/^    # optional: //p')
    for missing_secret in $(with_results receipt "$1" list_missing_secrets); do
        if is_word "$missing_secret" "$offered_secrets" || ! "${2:-true}" "$missing_secret"; then continue; fi
        offered_secrets="$offered_secrets $missing_secret"
        lacking_nodes=$(list_nodes_with_line "$1" -x -F -e "secret $missing_secret")
        case $(get_secret_scope "$missing_secret") in
            cluster) offer_secret "$missing_secret" "${lacking_nodes%% *}" ;;
            nodes) offer_secret "$missing_secret" "$lacking_nodes" ;;
            node) for lacking_node in $lacking_nodes; do offer_secret "$missing_secret" "$lacking_node"; done ;;
        esac
    done
    for optional_secret in $optional_secrets; do
        if is_word "$optional_secret" "$offered_secrets" || ! "${2:-true}" "$optional_secret"; then continue; fi
        offered_secrets="$offered_secrets $optional_secret"
        # A file without an index has no optional secrets, so its key would not help.
        if has_sealed_index; then offer_sealed_secret "$optional_secret" "$first_node"; fi
    done
    [ -n "$has_new_secret" ]
}

# offer_secret NAME NODES: sets the sealed value, or else asks until these nodes have accepted one value, or the
# administrator skips it.
offer_secret() {
    offer_sealed_secret "$1" "$2"
    if [ -z "$unserved_nodes" ]; then return 0; fi
    if [ -z "$has_explained_prompts" ]; then print_wrapped '' 'Some secrets need a value. At a prompt, Enter skips the secret.'; fi
    has_explained_prompts=yes
    while prompt_secret "$1" "$(join_words "$unserved_nodes")"; do
        set_secret "$1" "$unserved_nodes" || continue
        has_new_secret=yes
        if [ "$secret_form" = token ]; then read_typed_answer 'Store the token'\''s value, then press Enter.'; fi
        break
    done
    secret_value=''
}

# set_secret NAME NODES [SEALED-ENTRY VERSION]: sets it on one node after another, and fails as soon as one does.
set_secret() {
    has_paused=''
    for receiving_node in $2; do
        if can_secret_lock_out "$1"; then expose_node "$receiving_node"; fi
        begin_node_change "$receiving_node"
        # The script writes a new token only to a pipe.
        encode_secret "${3:-}" | send_secret "$receiving_node" "$1" "${4:-}" 2>"$results/$receiving_node.output" | cat
        need_new_login "$receiving_node"
        if ! has_finished "$receiving_node"; then
            print_findings "$receiving_node"
            return 1
        fi
        can_secret_lock_out "$1" || continue
        secret_command=$(quote_words sh "/root/$receiving_node.sh" secret "$1")
        case $secret_form in
            file) secret_command="$secret_command --data-file FILE" ;;
            certificate) secret_command="$secret_command --cert-file FILE --key-file FILE" ;;
        esac
        pause_for_login "$receiving_node" 'If a login fails, set another value at its console:' "$secret_command"
    done
}

# encode_secret SEALED-ENTRY: prints that value, or without one the answer of prompt_secret, as two lines of base64. Only
# a certificate uses the second one.
encode_secret() {
    if [ -n "$1" ]; then
        encode_sealed_secret "$1"
        return
    fi
    case $secret_form in
        line) printf '%s\n' "$secret_value" | base64 -w 0 || return 1 ;;
        file | certificate) base64 -w 0 <"$secret_path" || return 1 ;;
    esac
    echo
    if [ "$secret_form" = certificate ]; then base64 -w 0 <"$secret_key_path" || return 1; fi
    echo
}

# send_secret NODE NAME [VERSION] <LINES: runs the script's command "secret". Its output goes to standard error. A line
# without its end was cut off, and sets nothing.
send_secret() {
    case $secret_form in
        line) secret_options='--password-fd 0' ;;
        file) secret_options='--data-file /dev/stdin' ;;
        certificate) secret_options='--cert-file /dev/stdin --key-file /dev/fd/4' ;;
        token) secret_options='--token-file /dev/fd/3' ;;
    esac
    # shellcheck disable=SC2016,SC2086 # for the node's shell; split into words
    start_script "$1" '
        ulimit -c 0
        export PVEGEN_SEALED_VERSION="$1"
        shift
        read -r first && read -r second || exit 1
        printf "%s\n" "$second" | base64 -d | {
            printf "%s\n" "$first" | base64 -d | sh "$script" "$@" 3>&1 >&2
        } 4<&0' "${3:-}" secret "$2" --tap $secret_options
}

# --- Sealed secrets: the file CLUSTER.sealed of "pvegen bundle --seal"
# Its first line is the index, "pvegen-sealed 2 ENTRY=VERSION...", which only shows whether the key can help. The rest is
# encrypted like a copy of /etc/pve. That text is the line "pvegen-secrets 1 CLUSTER", and a line "ENTRY BASE64 VERSION"
# for each secret. ENTRY is the secret's name, or NAME/NODE if each node has its own value. The files of 0.16.0 have no
# index and no versions. The text and the key are only in this shell's memory and in pipes.

sealed_text='' has_asked_for_key='' used_entries=''
sealed_record=/etc/pve/pvegen-sealed # the checksum of the last file from which a secret was set

# offer_sealed_secret NAME NODES: sets the secret from the sealed file on those nodes that have no value, or one that is
# due. $unserved_nodes are those that still need a prompt.
offer_sealed_secret() {
    unserved_nodes=$2
    secret_form=$(get_secret_form "$1")
    if [ "$secret_form" = token ] || [ -z "$(find_sealed_file)" ]; then return 0; fi
    sealed_entry=$1
    if [ "$(get_secret_scope "$1")" = node ]; then sealed_entry=$1/$2; fi
    described_version=$(get_secret_version "$1" "$described_secret_versions")
    has_current_entry "$sealed_entry" "$described_version" || return 0
    vacant_nodes=''
    for candidate_node in $2; do
        if is_secret_due "$1" "$candidate_node" "$described_version" || is_secret_absent "$1" "$candidate_node"; then
            vacant_nodes=${vacant_nodes:+$vacant_nodes }$candidate_node
        else
            need_answer "$?" "$candidate_node"
            print_wrapped "$1: $candidate_node may already have a value. Only a higher version in the description lets a sealed one replace it."
        fi
    done
    if [ -z "$vacant_nodes" ] || ! open_sealed_file; then return 0; fi
    # Unlike the index, the decrypted text is authenticated.
    has_current_entry "$sealed_entry" "$described_version" || return 0
    if set_secret "$1" "$vacant_nodes" "$sealed_entry" "$(find_sealed_version "$sealed_entry")"; then
        has_new_secret=yes used_entries="$used_entries $sealed_entry"
        unserved_nodes=$(drop_words "$2" "$vacant_nodes")
        print_wrapped "$sealed_entry: set from the sealed file."
    else
        print_wrapped "$sealed_entry: could not be set from the sealed file."
    fi
}

# has_current_entry ENTRY VERSION: returns whether the sealed file has a value of at least that version. An older one
# may have leaked, so it does not even fill a gap.
has_current_entry() {
    sealed_version=$(find_sealed_version "$1") || return 1
    if [ "$sealed_version" -ge "$2" ]; then return 0; fi
    print_wrapped "$1: the sealed file has no value of version $2. Seal a new one with the present description."
    return 1
}

# find_sealed_version ENTRY: prints its version. Fails if the sealed file has no such entry.
find_sealed_version() {
    if sealed_entries=$(list_sealed_entries); then
        find_secret_version "$1" "$sealed_entries"
    else
        echo 1 # a file without an index may have any secret
    fi
}

# list_sealed_entries: prints a line ENTRY=VERSION for each. Fails if the file is not open, and has no index.
list_sealed_entries() {
    if [ -n "$sealed_text" ]; then
        printf '%s\n' "$sealed_text" | awk 'NR > 1 { print $1 "=" (NF > 2 ? $3 : 1) }'
    else
        print_sealed_index | tr ' ' '\n' | sed 1,2d | grep -e .
    fi
}

# print_sealed_index: prints the index, without control characters. Fails if the file has none.
print_sealed_index() {
    head -n 1 "$(find_sealed_file)" | tr -c -d '\n -~' | grep -e '^pvegen-sealed 2\( \|$\)'
}

has_sealed_index() {
    [ -n "$(find_sealed_file)" ] && print_sealed_index >/dev/null
}

# is_secret_due NAME NODE VERSION: returns whether the node has recorded a lower version for the secret.
is_secret_due() {
    if [ "$3" = 1 ]; then return 1; fi
    # shellcheck disable=SC2016 # for the node's shell
    recorded_versions=$(query_node "$2" sh -c '[ -L /etc/pve/local ] && { [ ! -e "$1" ] || cat "$1"; }' sh \
        "$(get_secret_version_file "$(get_secret_scope "$1")" "$cluster")" </dev/null) || {
        need_answer "$?" "$2"
        fail_on_node "$2" "the version of $1 cannot be read. $(print_last_error)"
    }
    [ "$(get_secret_version "$1" "$recorded_versions")" -lt "$3" ]
}

# report_unused_sealed_secrets: says what this run has not taken from a sealed file that is new to the site.
report_unused_sealed_secrets() {
    sealed_file=$(find_sealed_file)
    if [ -z "$sealed_file" ]; then return 0; fi
    sealed_checksum=$(sha256sum <"$sealed_file" | cut -c 1-64)
    if grep -q -s -x -F -e "$sealed_checksum" "$sealed_record"; then return 0; fi
    sealing_rule='A sealed value replaces another one only if [secret_versions] in the description has a higher version for it.'
    if [ -z "$used_entries" ]; then
        print_wrapped "$sealed_file was not used: no secret was set from this sealed file. $sealing_rule"
        return 0
    fi
    unused_entries=$(drop_words "$(list_sealed_entries | sed 's/=[0-9]*$//' | tr '\n' ' ')" "$used_entries")
    if [ -n "$unused_entries" ]; then
        print_wrapped "Not used from the sealed file: $(join_words "$unused_entries"). $sealing_rule"
    fi
    # A file in the unmounted folder would keep pmxcfs from starting. Without the record, the next run repeats a notice.
    if [ -L /etc/pve/local ]; then printf '%s\n' "$sealed_checksum" 2>/dev/null >"$sealed_record"; fi
}

# find_sealed_file: prints its path. It is beside the archive, or in an ISO image beside this script.
find_sealed_file() {
    for sealed_folder in "$(print_bundle_folder)" "$folder" "$printed_mount_point"; do
        [ -f "$sealed_folder/$cluster.sealed" ] || continue
        printf '%s\n' "$sealed_folder/$cluster.sealed"
        break
    done
}

# is_secret_absent NAME NODE: returns whether the node has no value at all. A script also requests its own secrets if a
# password is locked, a file was edited, or a certificate or subscription has expired. A package's unmodified
# configuration file is no secret. A cluster-wide secret that is not due is requested only if it is absent.
is_secret_absent() {
    if [ "$(get_secret_scope "$1")" = cluster ]; then return 0; fi
    # shellcheck disable=SC2016 # for the node's shell
    query_node "$2" sh -c '
        case $1 in
            account/*) getent shadow "${1#*/}" | grep -q -e "^[^:]*:[!*]*:" ;;
            certificate) [ -d /etc/pve/local ] && [ ! -e /etc/pve/local/pveproxy-ssl.pem ] ;;
            subscription) [ ! -e /etc/subscription ] ;;
            value/*) [ ! -e "/var/lib/pvegen/$2/values/${1#*/}" ] ;;
            file/*)
                path=${1#file}
                [ -e "$path" ] || exit 0
                checksum=$(md5sum <"$path") || exit 1
                dpkg-query -W -f "\${Conffiles}\n" | grep -q -x -F -e " $path ${checksum%% *}"
                ;;
            *) false ;;
        esac' sh "$1" "$cluster" </dev/null >/dev/null
}

# open_sealed_file: returns whether $sealed_text is available. The first call asks for the key, until it fits or the
# administrator gives up.
open_sealed_file() {
    if [ -z "$has_asked_for_key" ]; then
        has_asked_for_key=yes
        sealed_file=$(find_sealed_file)
        print_wrapped '' "Some secrets need a value. To open $sealed_file, type its key. Nothing is shown as you type."
        # shellcheck disable=SC3045 # all supported shells have it
        ulimit -c 0 # a core file would contain the secrets
        while typed_key=$(read_hidden_line 'Key of the sealed secrets (Enter to type each secret instead): '); do
            if [ -z "$typed_key" ] || try_typed_key "$sealed_file"; then break; fi
        done
        typed_key=''
    fi
    [ -n "$sealed_text" ]
}

# try_typed_key FILE: sets $sealed_text if $typed_key opens the file. It fails only if another key may help.
try_typed_key() {
    if ! printf '%s\n' "$typed_key" | normalize_sealing_key >/dev/null; then
        print_wrapped 'This key has a typing error. It has 25 characters, and none is 0, 1, I, L or O. Type it again.'
        return 1
    fi
    first_encrypted_line=1
    if has_sealed_index; then first_encrypted_line=2; fi
    sealed_text=$(tail -n "+$first_encrypted_line" "$1" >"$results/sealed" &&
        printf '%s\n' "$typed_key" | normalize_sealing_key | decrypt_copy "$results/sealed")
    case $? in
        0)
            if [ "$(printf '%s\n' "$sealed_text" | sed -n 1p)" = "pvegen-secrets 1 $cluster" ]; then return 0; fi
            print_wrapped "$1 does not have the secrets of the cluster $cluster, so it is not used."
            ;;
        3)
            print_wrapped "This key does not fit $1. Each cluster and each sealing has its own key."
            return 1
            ;;
        2 | 4) print_wrapped "$1 is damaged, so it is not used. Copy it again, and repeat this command." ;;
        *) print_wrapped "$1 cannot be read or decrypted, so it is not used." ;;
    esac
    sealed_text=''
}

# normalize_sealing_key <KEY: prints the key in capitals, without separators. Fails if its check digit is wrong: the sum
# of each character's value times its position must be a multiple of 31.
normalize_sealing_key() {
    awk '{
        key = toupper($0)
        gsub(/[- \t\r]/, "", key)
        if (length(key) != 25) exit 1
        for (position = 1; position <= 25; position++) {
            value = index("23456789ABCDEFGHJKMNPQRSTUVWXYZ", substr(key, position, 1)) - 1
            if (value < 0) exit 1
            sum += value * position
        }
        if (sum % 31) exit 1
        print key
    }'
}

# print_sealed_value ENTRY: prints its value in base64. Fails if the file has none.
print_sealed_value() {
    printf '%s\n' "$sealed_text" | entry=$1 awk '
        NR > 1 && $1 == ENVIRON["entry"] { print $2; is_found = 1 }
        END { exit !is_found }'
}

# encode_sealed_secret ENTRY: works like encode_secret. A certificate's value has both the chain and the key.
encode_sealed_secret() {
    print_sealed_value "$1" || return 1
    if [ "$secret_form" = certificate ]; then print_sealed_value "$1"; else echo; fi
}

# --- The command update

# prepare_update: gives the members their scripts without applying them, so these may be for the next release.
prepare_update() {
    is_bundled update.sh || finish 1 'Nothing was changed, because this build has no update.sh.'
    if [ -n "$updates_all" ]; then need_updatable_members; fi
    if is_update_unfinished; then
        print_wrapped 'No script was copied, because an update or a stop is unfinished.'
        is_update_script /root/update.sh || finish 1 'Continue with the update.sh that began it.'
        if [ -n "$updates_all" ]; then reach_updating_members; fi
    else
        reach_selected_nodes
        need_described_machines
        for updated_node in $selected_nodes; do
            install_script "$updated_node" copy-for-update && has_current_copy "$updated_node" update.sh && continue
            need_answer "$?" "$updated_node"
            fail_on_node "$updated_node" 'its scripts in /root are not those of this build.'
        done
        record_bundle_date
        print_wrapped "The scripts are in /root on: $(join_words "$selected_nodes")."
        has_current_copy "$here" update.sh || finish 4 'On one of these nodes, run: sh /root/update.sh'
    fi
    if [ -n "$updates_all" ]; then update_members; fi
    write_report_once
    on_node "$here" sh /root/update.sh ${package_folder:+"$(select_cluster_folder "$package_folder")"}
    case $? in
        0) verify_updated_nodes ;;
        2) conclude 4 ;;
        *) conclude 1 ;;
    esac
}

# verify_updated_nodes: ends a run that has left no update to do. Only the receipts of verify make a report complete.
verify_updated_nodes() {
    report_status='' reached_nodes=$selected_nodes
    for finished_node in $selected_nodes; do
        has_applied_script "$finished_node" || {
            need_answer "$?" "$finished_node"
            conclude 4 'The update is complete, but this build has not been applied. Run:' "  $(format_command apply)"
        }
        # A reboot has emptied /run.
        prepare_node "$finished_node" || fail_on_node "$finished_node" 'the update is complete, but not verified.'
    done
    print_wrapped 'The update is complete.'
    verify_nodes
}

# --- The command update --all. It runs the steps that update.sh names, as pvegen/remote/update.py does
# A survey is a run of update.sh without an action: it reads all nodes, and names the next step. The actions are guests
# (evacuate), packages, reboot, back (return the guests) and mount, which is manual. $results/history lists the steps so
# far. update.sh exits with 0 (done), 1 (failed), 2 (updates are pending) or 78 (refused).

update_locks=/etc/pve/pvegen-update

need_updatable_members() {
    [ -z "$undescribed_members" ] || conclude 4 'Nothing was changed, because --all needs a script for each member.'
    [ -z "$(list_stops)" ] || finish 4 'Nothing was changed, because a stop is unfinished. Run: sh /root/update.sh start'
}

# reach_updating_members: in an unfinished update, one of them may be rebooting.
reach_updating_members() {
    for awaited_node in $selected_nodes; do wait_for_member "$awaited_node" ''; done
    reach_selected_nodes
    need_described_machines
}

# update_members: runs all due steps, and ends the run. A step is "NODE ACTION REASON".
update_members() {
    supply_update_medium
    due_step=$(find_step_after_reboot)
    if [ -n "$due_step" ]; then print_wrapped "${due_step%% *} has rebooted, and is next."; else survey_members; fi
    if [ -n "$due_step" ]; then confirm_update; fi

    while [ -n "$due_step" ]; do
        run_due_step
        [ -n "$due_step" ] || survey_members
    done

    keeps_medium=''
    verify_updated_nodes
}

# supply_update_medium: gives each member its copy, and sets $update_source to the folder for update.sh, if any.
supply_update_medium() {
    medium_folder=$(find_medium)
    update_source=$package_folder
    if [ -n "$medium_folder" ]; then
        update_source=$medium_copy
        for copied_node in $selected_nodes; do
            copy_medium "$copied_node" 2>"$results/error" ||
                fail_on_node "$copied_node" "cannot copy the medium: $(print_last_error)"
        done
    elif [ -z "$package_folder" ]; then
        print_wrapped 'No complete medium is beside the bundle, so the nodes use their own APT repositories.'
    fi
}

# find_step_after_reboot: prints "back" for a node that an earlier run has rebooted, and adds that reboot to the history.
# A survey would name another reboot if the node has booted its old kernel.
find_step_after_reboot() {
    for locked_node in $selected_nodes; do
        grep -s -e '^reboot ' "$update_locks/$locked_node" | tail -n 1 | while read -r _ noted_boot noted_reason; do
            has_other_boot "$locked_node" "$noted_boot" || continue
            printf '%s\n' "$locked_node reboot $noted_reason" >>"$results/history"
            echo "$locked_node back "
        done
    done
}

# survey_members: shows their state, and sets $due_step, which is empty at the end of the update.
survey_members() {
    print_progress_line 'Reading the state of the nodes ...'
    run_update_script "$here" ''
    if has_status "$here" 0; then return 0; fi
    if ! has_status "$here" 2 || [ -z "$due_step" ]; then stop_update "$here" 'The update cannot go on; see above.'; fi
}

confirm_update() {
    print_wrapped '' 'The nodes are updated one at a time. If a node needs a reboot, its guests are moved first.' \
        "Note this now. If $here reboots, log in again, and run:" "$(list_resuming_commands)"
    ask_yes 'Update the nodes? Type yes:' || finish 4 'Not confirmed. This run has updated no node.'
    keeps_medium=yes
}

# run_due_step: runs $due_step, and replaces it by the next one, if that is known without a survey.
run_due_step() {
    step_node=${due_step%% *}
    step_action=$(printf '%s\n' "$due_step" | cut -d ' ' -f 2)
    step_reason=${due_step#* * }
    if [ "$step_action" = mount ]; then
        finish 4 "$step_node lacks the medium. Mount it there at $update_source, then run:" "  $(format_same_command)"
    fi
    printf '%s\n' "$due_step" >>"$results/history"
    if is_update_stuck <"$results/history"; then
        finish 4 "Stopped, because \"$step_action\" is due again on $step_node: $step_reason" \
            'Fix the cause, then run:' "  $(format_same_command)"
    fi

    wait_for_member "$step_node" ''
    print_wrapped "$step_node: sh update.sh $step_action ..."
    if [ "$step_action" = reboot ]; then
        reboot_member "$step_node" "$step_reason"
    else
        run_update_script "$step_node" "$step_action"
        has_status "$step_node" 0 || stop_update "$step_node" "Stopped at \"$step_action\" on $step_node; see above."
    fi
}

# is_update_stuck <STEPS: returns whether the last step has been tried without effect. An action may be due up to four
# times for different reasons: small updates, a repair, the last updates of a release, and the upgrade.
is_update_stuck() {
    awk '
        {
            node = $1; action = $2
            reason = substr($0, length(node action) + 3)
            if (action == "back") is_stuck = previous == node " back"
            else is_stuck = (node, action, reason) in tried
            if (action == "guests" && (node, "reboot", reason) in tried) is_stuck = 1
            if (++count[node, action] > 4) is_stuck = 1
            tried[node, action, reason]
            previous = node " " action
        }
        END { exit !is_stuck }'
}

# reboot_member NODE REASON: "back" follows without a survey, because it waits for the quorum itself.
reboot_member() {
    old_boot=$(get_boot_id "$1") || fail_on_node "$1" 'it does not answer.'
    [ -e "$update_locks/$1" ] || fail_on_node "$1" 'it no longer holds the update lock.'
    # The packages may have restarted corosync. pmxcfs is read-only until it has connected again.
    wait_for 120 'Waiting up to 2 minutes until /etc/pve is writable ...' add_lock_note "$1" "reboot $old_boot $2" ||
        fail_on_node "$1" '/etc/pve is not writable. See: pvecm status'
    if [ "$1" = "$here" ]; then
        write_report_once
        print_wrapped "When $here has rebooted, log in again, and run:" "$(list_resuming_commands)"
    fi

    run_update_script "$1" reboot
    # The shutdown may end the script or its login.
    has_status "$1" '0 129 143 255' || stop_update "$1" "Stopped at \"reboot\" on $1; see above."
    if [ "$1" = "$here" ]; then finish 4; fi
    wait_for_member "$1" "$old_boot"
    due_step="$1 back "
}

# add_lock_note NODE LINE: appends the line to the node's update lock, which it never creates.
add_lock_note() {
    [ -e "$update_locks/$1" ] && printf '%s\n' "$2" 2>/dev/null >>"$update_locks/$1"
}

# list_resuming_commands: prints the mounts and the command for a new login. A device may get another name at a boot.
list_resuming_commands() {
    for needed_folder in "$(print_bundle_folder)" "${medium_folder:-${package_folder:-/}}"; do
        mount_point=$(findmnt -n -f -o TARGET -T "$needed_folder")
        if [ "${mount_point:-/}" = / ]; then continue; fi
        mount_source=$(findmnt -n -f -o UUID -T "$needed_folder" | sed 's/^./UUID=&/')
        echo "  $(quote_words mount "${mount_source:-$(findmnt -n -f -o SOURCE -T "$needed_folder")}" "$mount_point")"
    done | uniq
    if [ -z "${PVEGEN_BUNDLE:-}" ]; then echo "  $(quote_words cd "$PWD")"; fi
    echo "  $(format_same_command)"
}

# wait_for_member NODE OLD-BOOT-ID: waits until the node answers with another boot ID, or ends the run.
wait_for_member() {
    wait_for 900 "Waiting up to 15 minutes for $1 ..." has_other_boot "$1" "$2" ||
        fail_on_node "$1" 'it has not come back. Check its console. For the state, run: sh /root/update.sh'
}

# wait_for SECONDS NOTICE COMMAND...: repeats the command until it succeeds, and fails after that time. It prints the
# notice if the first attempt fails.
wait_for() {
    wait_deadline=$(($(cut -d . -f 1 /proc/uptime) + $1)) wait_notice=$2
    shift 2
    if "$@"; then return 0; fi
    print_wrapped "$wait_notice"
    until "$@"; do
        [ "$(cut -d . -f 1 /proc/uptime)" -lt "$wait_deadline" ] || return 1
        sleep 3
    done
}

# has_other_boot NODE BOOT-ID
has_other_boot() {
    get_boot_id "$1" | grep -q -v -x -F -e "$2"
}

# get_boot_id NODE: fails if the node does not answer. A booting node would reject the login until its pmxcfs has root's
# keys, and could ban this node for that.
get_boot_id() {
    [ "$1" = "$here" ] || is_up "$1" || return 1
    on_node "$1" cat /proc/sys/kernel/random/boot_id </dev/null 2>/dev/null | grep -x -E -e '[0-9a-f-]{36}'
}

# stop_update NODE LINE: ends the run after a refusal or a failure of the node's update.sh.
stop_update() {
    stop_status=1
    if has_status "$1" '2 78'; then stop_status=4; fi
    finish "$stop_status" "$2" 'Run any advised command in /root of its node. To continue, run here:' \
        "  $(format_same_command)"
}

# --- One run of update.sh on a member. print_marker and say_as in update.sh define its markers
# A marker is a line that starts with "pvegen-". The output of each command is between pvegen-begin and pvegen-end.
# "pvegen-next NODE ACTION" names the next step, and "pvegen-state NODE TEXT" its reason.

# run_update_script NODE ACTION: runs the action, or with '' the survey. It stores the status for has_status, and sets
# $due_step to the step that the script names.
run_update_script() {
    rm -f "$results/$1.status" "$results/answers"
    mkfifo "$results/answers" || finish 1 'Cannot write to /run/pvegen.'
    # shellcheck disable=SC2016,SC2094 # for the node's shell; the answers return through the FIFO
    {
        on_node "$1" env PVEGEN_MARKERS=yes "PVEGEN_CONSOLE=$here" sh -c '
            run_folder=$1
            shift
            (umask 077 && mkdir -p "$run_folder") && echo "$$" >"$run_folder/pid" || exit 1
            exec sh /root/update.sh "$@" 2>&1' sh "$run_folder" ${2:+"$2"} ${update_source:+"$update_source"}
        echo "$?" >"$results/$1.status"
    } <"$results/answers" 2>&1 | tee "$results/update.output" | relay_update "$1" "$2" 3>"$results/answers"
    due_step=$(awk '
        { marker = $1; node = $2 }
        marker == "pvegen-state" { reasons[node] = substr($0, length(marker node) + 3) }
        marker == "pvegen-next" { action = $3; step = node " " action " " reasons[node] }
        END { print step }' "$results/update.output")
}

# relay_update NODE ACTION <OUTPUT 3>ANSWERS: shows the output, and asks its questions. A console cannot scroll back, so
# only the warnings of a command stay on the screen, and its last lines if it fails.
relay_update() {
    place=script # who prints the current line: the script, or a command
    carriage_return=$(printf '\r')
    while IFS= read -r update_line; do
        update_line=${update_line%"$carriage_return"} # ssh ends its own messages with one
        if [ "$2" = reboot ] && is_disconnection "$update_line"; then continue; fi
        case $place:$update_line in
            *:pvegen-begin) place='command' && true >"$results/command.output" ;;
            *pvegen-end) place=script ;;
            *:pvegen-failed) print_for_node "$1" "$(tail -n 12 "$results/command.output")" ;;
            command:*) relay_command_line "$1" "$update_line" ;;
            *:pvegen-question) if ask_yes "$1: Type yes to go on:"; then echo yes >&3; else echo no >&3; fi ;;
            *:pvegen-state\ *)
                survey_row=${update_line#* }
                [ -n "$2" ] || print_for_node "${survey_row%% *}" "${survey_row#* }"
                ;;
            *:pvegen-progress\ *) print_progress_line "$1: ${update_line#* }" ;;
            *:pvegen-advice\ * | *:pvegen-option\ * | *:pvegen-refusal\ *) print_for_node "$1" "${update_line#* }" ;;
            script:pvegen-* | script:) ;;
            *) print_for_node "$1" "$update_line" ;;
        esac
    done
    # The connection was lost.
    if [ "$place" = command ] && [ -s "$results/command.output" ]; then
        print_for_node "$1" "$(tail -n 2 "$results/command.output")"
    fi
    print_progress_line ''
}

# is_disconnection LINE: returns whether it is a message of ssh about a connection that the other side has ended.
is_disconnection() {
    case $1 in
        'Connection to '*' closed by remote host.') true ;;
        'Read from remote host '* | 'client_loop: send disconnect: '*) true ;;
        *) false ;;
    esac
}

# relay_command_line NODE LINE
relay_command_line() {
    printf '%s\n' "$2" >>"$results/command.output"
    case $2 in
        [WE]:\ * | *WARN* | *ERROR* | *[Ww]arning[:!]* | *[Ee]rror[:!]* | *[Ff]ailed*) print_for_node "$1" "$2" ;;
        *) print_progress_line "$1: $2" ;;
    esac
}

# print_for_node NODE TEXT: prints it in place of the progress line.
print_for_node() {
    print_progress_line ''
    print_wrapped "$1: $2"
}

# --- The members' copies of a medium of "pvegen medium"

# $medium_folder is the medium of this run, if any. The nodes in $medium_nodes have it at this path.
medium_copy=/var/cache/pvegen-medium
medium_nodes=''

# find_medium: prints the folder of the medium that is given, or beside the bundle. A full mirror does not count.
find_medium() {
    searched_folder=$(print_bundle_folder)
    # The printed instructions unpack a copy of the bundle.
    if [ -z "${PVEGEN_BUNDLE:-}" ] && [ ! -f "$searched_folder/$cluster.tar" ]; then
        if [ -f "$printed_mount_point/$cluster.tar" ]; then searched_folder=$printed_mount_point; fi
    fi
    searched_folder=$(select_cluster_folder "${package_folder:-$searched_folder}")
    if is_pvegen_medium "$searched_folder"; then printf '%s\n' "$searched_folder"; fi
}

# select_cluster_folder DIR: prints DIR/CLUSTER if that is a medium, as on a stick for several sites, and else DIR.
select_cluster_folder() {
    if is_pvegen_medium "${1%/}/$cluster"; then printf '%s\n' "${1%/}/$cluster"; else printf '%s\n' "$1"; fi
}

# supply_missing_packages: copies the medium to the nodes that lack a described package. After a failure, such a node
# uses its own repositories.
supply_missing_packages() {
    is_word "${only:-install}" 'install repositories' || return 0
    medium_folder=$(find_medium)
    [ -n "$medium_folder" ] || return 0
    for queried_node in $selected_nodes; do
        query_node "$queried_node" sh "$run_folder/$queried_node.sh" lacks-packages </dev/null >/dev/null || continue
        copy_medium "$queried_node" 2>"$results/error" ||
            print_wrapped "Warning: $queried_node cannot use the medium: $(print_last_error)"
    done
}

# print_medium_option NODE: prints a space and the option for the node's script, if the node has got a copy.
print_medium_option() {
    if is_word "$1" "${medium_nodes:-}"; then echo " --medium $medium_copy"; fi
}

# copy_medium NODE: gives the node an intact copy, and adds it to $medium_nodes.
copy_medium() {
    [ -e "$results/medium/SHA256SUMS" ] || index_medium || return 1
    if ! has_intact_medium "$1" "$medium_copy"; then
        print_wrapped "Copying the medium in $medium_folder to $1 ..."
        send_medium "$1" || return 1
        has_intact_medium "$1" "$medium_copy.new" || { echo 'the copy differs from the medium' >&2 && return 1; }
        remove_medium_copy "$1" || return 1
        on_node "$1" mv -T "$medium_copy.new" "$medium_copy" </dev/null || return 1
    fi
    medium_nodes="$medium_nodes $1"
}

# index_medium: lists the files to copy. It writes new source files to $results/medium, and last the checksums of all.
index_medium() (
    mkdir -p "$results/medium" && cd "$results/medium" || exit 1
    list_medium_files "$medium_folder" >../medium.files || exit 1
    list_medium_source_files "$medium_folder" >../medium.sources || exit 1
    while read -r source_file; do
        mkdir -p "${source_file%/*}"
        print_medium_entries "$medium_folder" "$source_file" "$medium_copy" >"./$source_file" || exit 1
    done <../medium.sources
    xargs sha256sum <../medium.sources >../medium.checksums || exit 1
    (cd "$medium_folder" && xargs sha256sum) <../medium.files >>../medium.checksums || exit 1
    mv ../medium.checksums SHA256SUMS
)

# has_intact_medium NODE FOLDER: returns whether the folder has the indexed medium.
has_intact_medium() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c 'cd "$1" && cmp -s - SHA256SUMS && sha256sum -c --status SHA256SUMS' sh "$2" \
        <"$results/medium/SHA256SUMS" >/dev/null 2>&1
}

# send_medium NODE: unpacks it beside the node's copy, readable for APT's user. Installed packages take up to four
# times their size, and an initramfs needs room too.
send_medium() {
    needed_mib=$(cd "$medium_folder" && xargs stat -c %s <"$results/medium.files" |
        awk '{ bytes += $1 } END { print int(5 * bytes / 1048576) + 256 }')
    # shellcheck disable=SC2016,SC2046 # for the node's shell; the names are plain words
    tar -c -f - --no-recursion --dereference --hard-dereference --mode=644 \
        -C "$results/medium" SHA256SUMS $(cat "$results/medium.sources") \
        -C "$medium_folder" -T "$results/medium.files" | on_node "$1" sh -c '
        new_copy=$1 needed_mib=$2
        umask 022
        rm -rf "$new_copy" && mkdir "$new_copy" || exit 1
        free_mib=$(df -m --output=avail "$new_copy" | tr -c -d 0-9)
        if [ "${free_mib:-0}" -lt "$needed_mib" ]; then
            echo "${new_copy%/*} has $free_mib MiB free, but the copy and the installation need $needed_mib MiB." >&2
            exit 1
        fi
        tar -x -m -o -f - -C "$new_copy"' sh "$medium_copy.new" "$needed_mib"
}

# remove_medium_copy NODE: fails while packages are being installed. That outlives the terminal, and APT does not cache
# the packages of a local repository.
remove_medium_copy() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        copy=$1
        [ -e "$copy" ] || exit 0
        pgrep -x --ns "$$" --nslist pid apt-get >/dev/null
        search_status=$? # 1: no apt-get is running
        case $search_status:$(systemctl is-active pvegen-update) in
            1:inactive | 1:failed | 1:unknown) rm -rf "$copy" ;;
            *) echo "an installation may still be using the present copy. Try again when APT has ended." >&2 && exit 1 ;;
        esac' sh "$medium_copy" </dev/null
}

# release_medium NODE: removes the node's copy at the end of a run, unless the job goes on.
release_medium() {
    [ -n "$medium_folder" ] || return 0
    on_node "$1" rm -rf "$medium_copy.new" </dev/null 2>/dev/null
    if [ -n "$keeps_medium" ] || is_update_unfinished; then return 0; fi
    remove_medium_copy "$1" 2>"$results/error" || print_wrapped "$1 keeps $medium_copy: $(print_last_error)"
}

# --- The command verify, and the last lines of a run
# The verdict comes from these lines of the receipts: "call COMMAND", "status EXIT-STATUS", "bail ..." (the script
# stopped early), "step NAME failed", "step NAME waits" (a task is left), and "access NAME" (removed, but can log in).
# A node's status 2 means that only such access remains, which "finish" reports.
# The run ends with 0 (done), 1 (failed) or 4 (something is left to do).

# shellcheck disable=SC2016 # awk text
awk_disagreements='
# --- all_nodes/disagreements.awk
# Prints what the receipts of several nodes show together, although each may pass alone. `pvegen receipts` has the same
# rules (summarize_receipts). It follows awk_members. The environment has the name of the cluster.

BEGIN { ClockTolerance = 5000 } # milliseconds

$1 == "node" { Node = Nodes[++NodeCount] = $2 }
$1 == "pve" && NF > 1 { add_value("pve version", $2) }
$1 == "steps" { PlannedSteps[Node] = $0 }
$1 == "step" { HasResult[Node, $2] = 1 }
$1 == "began" { Began[Node] = $2 }
$1 == "ended" { Ended[Node] = $2 }
$1 == "name" { for (Field = 3; Field <= NF; Field++) if ($Field !~ /[.]/) add_value($Field, $2) }
$1 == "members" { read_member_list() }
$1 == "reach" && $4 != "answers" && !((Node, $2) in SeesOnline) { print $2 " cannot be reached from " Node "." }
$1 == "clock" && ($3 > ClockTolerance || $3 < -ClockTolerance) {
    printf "The clocks of %s and %s differ by %.0f s.\n", Node, $2, ($3 < 0 ? -$3 : $3) / 1000
}
END {
    if (ValueCount["pve version"] > 1)
        print "The nodes run different versions of Proxmox VE: " format_values("pve version")
    for (Number = 1; Number <= NodeCount; Number++) judge_node(Nodes[Number])
}

function add_value(subject, value) {
    if (!((subject, value) in NodesWith)) Values[subject, ++ValueCount[subject]] = value
    NodesWith[subject, value] = NodesWith[subject, value] ", " Node
}

function format_values(subject,    i, value, text) {
    for (i = 1; i <= ValueCount[subject]; i++) {
        value = Values[subject, i]
        text = text "; " value " (" substr(NodesWith[subject, value], 3) ")"
    }
    return substr(text, 3) "."
}

function read_member_list(    records, count, i, fields) {
    count = split(format_members(substr($0, length("members ") + 1)), records, "\n")
    for (i = 1; i <= count; i++) {
        split(records[i], fields, " ")
        if (fields[1] == "cluster") judge_cluster(fields[2], fields[3])
        if (fields[1] == "node") judge_member(fields[2], fields[4])
    }
}

function judge_cluster(name, is_quorate) {
    IsInCluster[Node] = 1
    if (name "" != ENVIRON["cluster"]) print Node " is in the cluster " name "."
    if (is_quorate != 1) print Node " has no quorum."
}

function judge_member(name, is_online) {
    Lists[Node, name] = 1
    if (is_online == 1) SeesOnline[Node, name] = 1
    else print Node " sees " name " as offline."
}

function judge_node(node,    i, other) {
    if (ValueCount[node] > 1) print node " resolves to different addresses: " format_values(node)
    if (Ended[node] + 0 < Began[node] + 0) print "The clock of " node " was set back while its script ran."
    judge_steps(node)
    if (!(node in IsInCluster)) return
    # A node'\''s list may lack the members that have joined since its script ran.
    for (i = 1; i <= NodeCount; i++) {
        other = Nodes[i]
        if (other in IsInCluster && Ended[other] + 0 <= Ended[node] + 0 && !((node, other) in Lists))
            print "The member list of " node " lacks " other "."
    }
}

# The step "host" has only requirements.
function judge_steps(node,    steps, count, i) {
    count = split(PlannedSteps[node], steps, " ")
    for (i = 2; i <= count; i++)
        if (steps[i] != "host" && !((node, steps[i]) in HasResult))
            print node " has no result for the step " steps[i] "."
}
'

verify_nodes() {
    print_wrapped "Verifying $(join_words "$selected_nodes") ..."
    run_in_parallel verify_node "$selected_nodes"
    if [ -n "$console_node" ]; then stop_at_console_node; fi
    print_findings "$selected_nodes"
    conclude_from_receipts
}

verify_node() {
    follow_script "$1" verify
    fetch_receipt "$1" verify
    if is_word "$1" "$applied_nodes"; then cat "$results/applied/$1.warnings" >>"$results/$1.output"; fi
}

# conclude_from_receipts: ends the run with the verdict, which does not depend on the command that has verified.
conclude_from_receipts() {
    verified_nodes=$(list_nodes_with_line "$selected_nodes" -x -e 'call verify')
    verified_nodes=$(drop_words "$verified_nodes" "$(list_nodes_with_line "$selected_nodes" -e '^bail ')")
    unverified_nodes=$(drop_words "$selected_nodes" "$verified_nodes")
    if [ -n "$unverified_nodes" ]; then conclude 1 "Could not verify: $(join_words "$unverified_nodes")."; fi
    age_notice=$(describe_older_build)
    failed_nodes=$(list_nodes_with_line "$selected_nodes" -E -e '^(status [^02]|step .* (waits|failed)$)')
    if [ -z "$failed_nodes" ]; then
        if [ -z "$only" ]; then need_agreeing_receipts; fi
        conclude 0 "$(describe_success)" ${age_notice:+"$age_notice"}
    fi
    next_step=${age_notice:-$(advise_next_apply)}
    if [ "$call" = apply ]; then
        verify_findings=$(with_results receipt "$failed_nodes" summarize_findings)
        conclude 4 "Apply has finished, but something is left to do on $(join_words "$failed_nodes"): ${verify_findings:-see above}." \
            "$next_step"
    fi
    conclude 4 "Something is left to do on: $(join_words "$failed_nodes")." "$next_step"
}

# need_agreeing_receipts: ends the run if the nodes, which all pass their own checks, do not fit together.
need_agreeing_receipts() {
    disagreements=$(with_results receipt "$selected_nodes" env "cluster=$cluster" awk "$awk_members$awk_disagreements")
    if [ -z "$disagreements" ]; then return 0; fi
    repair_command="$own_command verify"
    if [ "$(with_results receipt "$selected_nodes" grep -h -e '^pve .' | sort -u | wc -l)" -gt 1 ] && is_bundled update.sh; then
        repair_command="$own_command update --all"
    fi
    conclude 4 "$disagreements" "Not complete, although the checks pass on: $(join_words "$selected_nodes")." \
        'To finish, run:' "  $repair_command"
}

# advise_next_apply: the command has neither --yes nor --plan, which may be why removals or changes are left.
advise_next_apply() {
    printf '%s\n' 'Follow the advice above. Then run, on a terminal:' "  $(format_command apply)"
}

# describe_older_build: prints a notice if a node has applied another build since this one. As for the node's script,
# that alone is no failure: a description from which a change is deleted again gives the earlier build.
describe_older_build() {
    store=/var/lib/pvegen/$cluster
    with_results output "$selected_nodes" grep -q -F -e "This script is older than the last one applied. To verify with that one: sh $store/newest.sh verify" || return 0
    echo 'This build is older than the last one applied. Verify with the newest bundle. If this is the newest,' \
        'because you have withdrawn a change, run:'
    echo "  $(format_command 'apply --take-back')"
}

describe_success() {
    if [ -n "$only" ]; then
        echo "The step $only is as described on: $(join_words "$selected_nodes"). No other step was checked."
    elif [ -n "$(list_nodes_with_line "$selected_nodes" -e '^access ')" ]; then
        echo "Not complete, although the checks pass on: $(join_words "$selected_nodes")."
    else
        echo "As described, and no fault was found: $(join_words "$selected_nodes")."
    fi
    unchecked_nodes=$(drop_words "$described_members" "$selected_nodes")
    if [ -z "$unchecked_nodes" ]; then return 0; fi
    echo "Not checked: $(join_words "$unchecked_nodes"). For a report of all nodes, finish with:"
    echo "  $own_command verify"
}

# conclude STATUS LINE...: finishes the run. It is no success unless the members are the described nodes.
conclude() {
    if [ -z "$new_nodes" ] && [ -z "$undescribed_members" ]; then finish "$@"; fi
    concluded_status=$1
    shift
    if [ "$concluded_status" = 0 ]; then concluded_status=4; fi
    finish "$concluded_status" "$@" "$(describe_membership)"
}

# describe_remaining_access: prints who has left the description, but may still log in.
describe_remaining_access() {
    if [ "$call" = apply ] && [ -n "$has_started" ]; then
        members_behind=$(list_members_left_behind)
        if [ -n "$members_behind" ]; then describe_absent_nodes "$members_behind"; fi
        # After a stop for a console, verify has named the access.
        unapplied_nodes=$(list_nodes_awaiting_access_changes)
        if [ -n "$unapplied_nodes" ] && [ -z "$(list_nodes_with_line "$unapplied_nodes" -x -e 'call verify')" ]; then
            echo "The planned changes to access, including any removals, take effect only when you apply: $(join_words "$unapplied_nodes")."
        fi
    fi
    # shellcheck disable=SC2016 # awk text
    with_results receipt "$selected_nodes" awk '
        $1 == "node" { node = $2 }
        sub(/^access /, "") {
            if (!has_name[$0]++) names = names ", " $0
            if (!has_node[node]++) nodes = nodes ", " node
            if (/^(user|token|acl|root-key)\//) is_everywhere = 1
        }
        END {
            place = is_everywhere ? "all nodes" : substr(nodes, 3)
            if (names != "") print "Access remains on " place ": " substr(names, 3)
        }'
}

# list_nodes_awaiting_access_changes: a plan stays in $results until it is applied.
list_nodes_awaiting_access_changes() {
    for awaiting_node in $selected_nodes; do
        if with_results plan "$awaiting_node" has_mark changes-access; then printf '%s ' "$awaiting_node"; fi
    done
}

# list_members_left_behind: prints the nodes that --node has left out, and that may keep old accounts and keys.
list_members_left_behind() {
    for omitted_node in $(drop_words "$described_nodes" "$selected_nodes"); do
        if ! is_word "$omitted_node" "$member_nodes"; then
            [ "$omitted_node" = "$first_node" ] || continue
        elif is_up "$omitted_node"; then
            [ -n "$has_changed_logins" ] || [ "$omitted_node" = "$first_node" ] || continue
            if has_applied_script "$omitted_node"; then continue; fi
        fi
        printf '%s ' "$omitted_node"
    done
}

# --- The report: a tar archive with the nodes' receipts, plans and package data, and the facts of one node. It never
# has a log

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

# --- Commands and files on the members. The programs in single quotes are for the node's shell
# Each node's last run leaves NODE.output (TAP), NODE.status, NODE.receipt and perhaps NODE.plan in $results.
# A node script exits with 0 (done), 1 (failed), 2 (something is pending) or 78 (refused); ssh itself with 255.

# log_in NODE COMMAND...: runs the command in a new login, with the key and the known hosts of Proxmox VE itself
# (ssh_info_to_command in PVE/SSHInfo.pm). It accepts and stores no new host key, whatever root's configuration says.
log_in() {
    ssh_node=$1
    shift
    ssh_address=$(get_member_address "$ssh_node")
    if [ -z "$ssh_address" ]; then echo 'the node is offline' >&2 && return 255; fi
    ssh_known_hosts=/etc/pve/nodes/$ssh_node/ssh_known_hosts
    [ -r "$ssh_known_hosts" ] || ssh_known_hosts=/root/.ssh/known_hosts
    ssh -T -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=20 -o ControlPath=none -o LogLevel=ERROR \
        -o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o CheckHostIP=no -o "HostKeyAlias=$ssh_node" \
        -o "UserKnownHostsFile=$ssh_known_hosts" "root@$ssh_address" "$(quote_words "$@")" 4>&-
}

# on_node NODE COMMAND...: runs the command there. Nothing that it starts may keep this script's lock or output.
on_node() {
    if [ "$1" = "$here" ]; then
        shift
        "$@" 4>&- 7>&-
    elif is_word "$1" "$outside_nodes"; then
        run_outside_ssh "$1" "$(shift && quote_words "$@")" 7>&-
    else
        log_in "$@" 7>&-
    fi
}

# query_node NODE COMMAND...: works like on_node, for a command whose status or output is an answer. Status 255 is none,
# so it prints ssh's message then.
query_node() {
    on_node "$@" 2>"$results/error" && return 0
    set -- "$?" "$1"
    if [ "$1" = 255 ]; then print_wrapped "$2: $(print_last_error)" >&2; fi
    return "$1"
}

# need_answer STATUS NODE: ends the run if that status of query_node is no answer.
need_answer() {
    if [ "$1" = 255 ]; then fail_on_node "$2" 'the login has failed.'; fi
}

# prepare_node NODE: waits for the script of a killed run, removes that run's files, and uploads the node's script.
prepare_node() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        node=$1 run_folder=$2
        umask 077
        mkdir -p /run/pvegen || exit 1
        if ! flock -n /run/pvegen/lock true; then
            echo "$node: waiting for another pvegen script ..."
            flock -w 300 /run/pvegen/lock true || { echo "another pvegen script is still running" >&2; exit 1; }
        fi
        rm -rf "${run_folder%.*}".*
        mkdir "$run_folder"' sh "$1" "$run_folder" </dev/null &&
        put_file "$1" "$run_folder/$1.sh" "$folder/$1.sh"
}

# put_file NODE PATH SOURCE: replaces the node's file atomically.
put_file() {
    source_checksum=$(sha256sum <"$3")
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        path=$1 checksum=$2 new=$1.new.$$
        umask 077
        trap "rm -f $new" EXIT
        cat >"$new" && [ "$(sha256sum <"$new")" = "$checksum" ] || exit 1
        mv -f "$new" "$path"' sh "$2" "$source_checksum" <"$3"
}

# install_script NODE [COMMAND]: lets the script copy itself and update.sh to /root. Otherwise it prints why, and fails.
install_script() {
    update_script=''
    if is_bundled update.sh; then update_script=update.sh; fi
    # shellcheck disable=SC2016
    tar -c -h -f - -C "$folder" "$1.sh" ${update_script:+"$update_script"} | on_node "$1" sh -c '
        unpacked=$(mktemp -d /run/pvegen-scripts.XXXXXX) || exit 1
        trap "rm -rf $unpacked" EXIT
        tar -x -m -o -f - -C "$unpacked" && sh "$unpacked/$1.sh" "$2"
    ' sh "$1" "${2:-copy-scripts}" >"$results/copying" 2>&1 && return 0
    filter_messages <"$results/copying" | sed "s/^/$1: /" | wrap_for_screen
    return 1
}

# has_current_copy NODE FILE: returns whether the file in the node's /root is that of this build.
has_current_copy() {
    query_node "$1" cmp -s - "/root/$2" >/dev/null <"$folder/$2"
}

# has_applied_script NODE: returns whether the node has last applied its script of this build.
has_applied_script() {
    query_node "$1" cmp -s - "/var/lib/pvegen/$cluster/newest.sh" <"$folder/$1.sh" >/dev/null
}

# fetch_file NODE PATH plan|receipt: replaces the node's file of that kind in $results, or removes it and fails.
fetch_file() {
    rm -f "$results/$1.$3"
    on_node "$1" cat "$2" </dev/null >"$results/$1.fetched" 2>>"$results/$1.output" || return 1
    # Root's login shell may print something first.
    sed -n "/^pvegen-$3 /,\$p" "$results/$1.fetched" >"$results/$1.new" && mv "$results/$1.new" "$results/$1.$3"
}

# fetch_receipt NODE COMMAND: fetches the receipt of the script that has just ended. After any other status, such as
# that of a failed login, the file may be from an earlier run.
fetch_receipt() {
    rm -f "$results/$1.receipt"
    has_status "$1" '0 1 2 78' && fetch_file "$1" "$(print_receipt_path "$1" "$2")" receipt
}

# print_receipt_path NODE COMMAND: "pvegen status" reads the receipt in /root.
print_receipt_path() {
    case $2 in
        apply | verify) echo "/root/$1.receipt" ;;
        *) echo "$run_folder/$1.receipt" ;;
    esac
}

# run_script NODE COMMAND [ARGUMENT...]: runs the node's script with the options of this run, and prints its TAP output.
run_script() {
    script_node=$1 script_receipt=$(print_receipt_path "$1" "$2")
    shift
    script_options="--tap ${only:+--only $only}"
    if [ "$1" != verify ]; then script_options="$script_options$overrides"; fi
    script_options=$script_options$(print_medium_option "$script_node")
    # shellcheck disable=SC2016 # for the node's shell
    script_start='
        rm -f "$receipt"
        echo "$$" >"$run_folder/pid"
        exec sh "$script" "$@" --receipt "$receipt"'
    if [ "$script_node" = "$detached_node" ]; then
        script_start="job=$run_folder/apply.$detached_runs$detach_program"
    fi
    # shellcheck disable=SC2016,SC2086 # split into words
    start_script "$script_node" '
        receipt=$1
        shift
        '"$script_start" "$script_receipt" "$@" $script_options </dev/null 2>&1
}

# start_script NODE PROGRAM ARGUMENT...: runs a program that starts $script, and stores its status for has_status. It
# prefers the copy in /root, because a script's advice names its own path.
start_script() {
    started_node=$1 started_program=$2
    shift 2
    rm -f "$results/$started_node.status"
    signed_seconds=${signed_time:+$(date -u -d "$signed_time" +%s)} apply_follows=''
    if [ "$call" = apply ]; then apply_follows=yes; fi
    # shellcheck disable=SC2016
    on_node "$started_node" env "PVEGEN_LOGIN=$(print_login_for "$started_node")" "PVEGEN_TIME=$signed_seconds" \
        "PVEGEN_APPLIES=$apply_follows" "PVEGEN_NO_MEMBERS=$is_fresh_site" sh -c '
        node=$1 run_folder=$2
        shift 2
        script=$run_folder/$node.sh
        if cmp -s "$script" "/root/$node.sh"; then script=/root/$node.sh; fi
        '"$started_program" sh "$started_node" "$run_folder" "$@"
    echo "$?" >"$results/$started_node.status"
}

# print_login_for NODE: prints the administrator's login as if it had been made to that node. This node's script finds
# the login itself.
print_login_for() {
    if [ "$1" = "$here" ]; then return 0; fi
    printf '%s\n' "$own_login"
    print_login_connection | awk -v server="$(get_reached_address "$1")" '{ print "connection", $1, $2, server, $4 }'
}

# get_reached_address NODE: prints the address at which this script logs in to the node, or else the node's name.
get_reached_address() {
    get_member_address "$1" | grep . || get_described_address "$1"
}

# stop_script NODE SIGNAL: interrupts the node's script, if it is running, and waits until it has released its lock.
stop_script() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        node=$1 run_folder=$2 signal=$3
        read -r pid <"$run_folder/pid" || exit 0
        # sshd has given update.sh a process group. Its installation is a systemd unit, and goes on.
        if grep -q -F -e /root/update.sh "/proc/$pid/cmdline"; then kill -s TERM -- "-$pid"; fi
        grep -q -F -e "/$node.sh" "/proc/$pid/cmdline" || exit 0
        kill -s "$signal" "$pid"
        flock -w 60 /run/pvegen/lock true || echo "$node: the script stops after its current command."
    ' sh "$1" "$run_folder" "$2" </dev/null 2>/dev/null
}

# run_in_parallel FUNCTION NODES
run_in_parallel() {
    for parallel_node in $2; do "$1" "$parallel_node" & done
    wait
    print_progress_line ''
}

# has_status NODE STATUSES: returns whether the node's script has last ended with one of them.
has_status() {
    is_word "$(cat "$results/$1.status" 2>/dev/null)" "$2"
}

# has_finished NODE: 2 means that work is left, or that access remains.
has_finished() {
    has_status "$1" '0 2'
}

# list_nodes_without_status STATUSES NODES
list_nodes_without_status() {
    for status_node in $2; do has_status "$status_node" "$1" || printf '%s ' "$status_node"; done
}

# list_nodes_with_line NODES GREP-ARGUMENT...: prints the nodes whose last receipt has such a line.
list_nodes_with_line() {
    searched_nodes=$1
    shift
    for searched_node in $searched_nodes; do
        if grep -q -s "$@" "$results/$searched_node.receipt"; then printf '%s ' "$searched_node"; fi
    done
}

# with_results plan|receipt|output NODES COMMAND...: appends these nodes' files to the command. Fails if there is none.
with_results() {
    result_kind=$1 result_nodes=$2
    shift 2
    command_length=$#
    for result_node in $result_nodes; do
        if [ -e "$results/$result_node.$result_kind" ]; then set -- "$@" "$results/$result_node.$result_kind"; fi
    done
    [ "$#" -gt "$command_length" ] && "$@"
}

# --- The progress line. It is overwritten in place, because a console cannot scroll back

progress_width=''

# follow_script NODE COMMAND [ARGUMENT...]: runs the node's script, saves its output, and shows its progress.
follow_script() {
    run_script "$@" | tee "$results/$1.output" | show_progress "$1" "$2"
}

# show_progress NODE COMMAND <TAP: shows each step, and apply's messages about waits. awk would buffer its input.
show_progress() {
    code_announcement='plan code: '
    current_step=$2
    show_step "$1" "$current_step"
    while IFS= read -r tap_line; do
        case $2:$tap_line in
            "$2:# Subtest: "*) current_step=${tap_line#*: } ;;
            "apply:    # ... $code_announcement"*) continue ;;
            'apply:    # ... '*)
                if grep -q -s -x -F -e "$tap_line" "$results/$1.shown"; then continue; fi # before a lost login
                print_progress_line ''
                print_wrapped "$1: ${tap_line#*... }"
                ;;
            *) continue ;;
        esac
        show_step "$1" "$current_step"
    done
    show_step "$1" ''
}

# show_step NODE STEP: shows it beside the steps of the other nodes. An empty STEP means that the node has finished.
show_step() {
    [ -t 1 ] || return 0
    printf '%s\n' "$2" >"$results/$1.step"
    running_steps=''
    for shown_node in $selected_nodes; do
        read -r shown_step <"$results/$shown_node.step" || continue
        if [ -n "$shown_step" ]; then running_steps="$running_steps$shown_node: $shown_step ...  "; fi
    done 2>/dev/null
    print_progress_line "$running_steps"
}

# print_progress_line TEXT: it needs no escape sequence, which a serial console may lack.
print_progress_line() {
    [ -t 1 ] || return 0
    progress_width=${progress_width:-$(($(get_screen_size columns) - 1))}
    printf "\\r%-$progress_width.${progress_width}s\\r" "$1" 2>/dev/null
}

# --- Output, and lists of words

# shellcheck disable=SC2016 # awk text
awk_findings='
# --- all_nodes/findings.awk
# Prints the failures, tasks, warnings and closing notes in the files NODE.output, which have the TAP output of node
# scripts. A finding that several nodes share is printed once. It follows awk_tap.

FNR == 1 {
    end_finding()
    Node = get_stem(FILENAME)
    HasFailure = 0
    split("", IsFailure)
}
TapKind == "key" { DetailLines = 0 }
TapKind == "detail" && Finding != "" { add_detail() }
/^      / { next }
{ end_finding() }
TapKind == "point" && !TapIsOk { begin_result() }
TapKind == "note" && IsWarning && sub(/^also: /, "", TapText) && !repeats_failure(TapText) {
    Finding = "WARNING " TapText
}
TapKind == "note" && sub(/^closing: /, "", TapText) { Finding = TapText; IsClosing[Finding] = 1 }
{ IsWarning = TapKind == "note" && TapText == "warning" }
TapKind == "bail" && !HasFailure { Finding = "FAILED " TapText }
# Usage errors, and the errors of ssh and of the shell, are no TAP.
TapKind == "" && /^[^ ]/ { Finding = $0 }
END {
    end_finding()
    print_findings(0)
    if (TemporaryScript != "") print "Take scripts such as " TemporaryScript " from this bundle, not from /root."
    print_findings(1)
}

function print_findings(are_closing,    i) {
    for (i = 1; i <= Count; i++)
        if ((Findings[i] in IsClosing) == are_closing) print substr(NodesOf[Findings[i]], 3) ": " Findings[i]
}

function begin_result() {
    gsub(/\\#/, "#", TapText)
    sub(/^by (hand|plan): /, "", TapReason)
    if (TapDirective == "TODO") Finding = "TO DO " TapText ": " TapReason
    else {
        Finding = "FAILED " TapText
        HasFailure = IsFailure[TapText] = 1
    }
}

# The warnings of apply follow the output of verify, which fails on the same faults.
function repeats_failure(warning,    failure) {
    for (failure in IsFailure) if (index(warning, failure ". ") == 1) return 1
    return 0
}

function add_detail() {
    # The finding of an outdated plan already has the content of its diff.
    if (TapKey == "diff" && (TapText !~ /^[-+]/ || Finding ~ /^FAILED plan: /)) return
    if (++DetailLines <= 6 || TapKey == "help") Finding = Finding "\n  " TapText
    else if (DetailLines == 7) Finding = Finding "\n  ..."
}

function end_finding() {
    if (Finding == "") return
    Finding = convert_commands(Finding)
    if (!(Finding in NodesOf)) Findings[++Count] = Finding
    if (!IsListed[Finding, Node]++) NodesOf[Finding] = NodesOf[Finding] ", " Node
    Finding = ""
}

# Returns TEXT with commands that work at this console, or that say where to run them.
function convert_commands(text,    converted, command) {
    # apply finds the medium itself, and makes its own plans.
    gsub(/ --medium \/[^ ;,\n]+/, "", text)
    if (gsub(/sh [^ ]+[.]sh plan [^;\n]*; sh /, "sh ", text)) gsub(/ --plan [^ ;,\n]+/, "", text)
    while (match(text, /sh [^ ]+[.]sh [a-z]+( FILE| --only [a-z0-9_-]+| --[a-z-]+)*/)) {
        converted = converted substr(text, 1, RSTART - 1)
        command = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        converted = converted convert_command(command)
    }
    return converted text
}

function convert_command(command,    words, path, node, is_member, arguments) {
    split(command, words, " ")
    path = words[2]
    node = get_stem(path)
    is_member = index(" " ENVIRON["members"] " ", " " node " ")
    if (!is_member && !index(" " ENVIRON["joining"] " ", " " node " ")) return command
    arguments = substr(command, length("sh " path " ") + 1)
    if (is_member && arguments ~ /^(check|plan FILE|apply|verify)( --only [^ ]+| --overwrite| --take-back| --ask)*$/) {
        gsub(/ (FILE|--ask)/, "", arguments)
        # The manual edits of other nodes must not be discarded too.
        return ENVIRON["own_command"] " " arguments (arguments ~ /--overwrite/ ? " --node " node : "")
    }
    if (path ~ /^\/run\//) TemporaryScript = path = node ".sh"
    return "(on " node ") sh " path " " arguments
}

function get_stem(path) {
    sub(/.*\//, "", path)
    sub(/[.][a-z]+$/, "", path)
    return path
}
'

# print_findings NODES: prints the failures, tasks and warnings of their last scripts, equal ones once.
print_findings() {
    findings=$(with_results output "$1" env "own_command=$own_command" "members=$described_members" \
        "joining=$joining_nodes" awk "$awk_tap$awk_findings")
    if [ -n "$findings" ]; then show_rows "$(print_wrapped "$findings")"; fi
}

# show_rows TEXT: pages it, unless the run is unattended. A third of the screen stays free for the run's last lines.
show_rows() {
    if has_terminal && [ -z "$yes" ]; then
        page_rows '' "$1" $(($(get_screen_size rows) / 3))
    else
        printf '%s\n' "$1"
    fi
}

# count_changes <TAP
count_changes() {
    awk "$awk_tap"'TapKind == "point" && TapText ~ /^changed: / { count++ } END { print count + 0 }'
}

# select_warnings <TAP: prints each warning with the marker before it.
select_warnings() {
    awk "$awk_tap"'TapKind == "note" && TapText == "warning" { print; getline; print }'
}

print_last_error() {
    filter_messages <"$results/error" | tail -n 1 | grep . || echo 'the command has failed without a message'
}

# quote_words WORD...: prints the words as a shell command, quoted where necessary.
quote_words() {
    word_separator=''
    for quoted_word in "$@"; do
        case $quoted_word in
            '' | *[!A-Za-z0-9_./:@%+,=-]*) quoted_word="'$(printf '%s\n' "$quoted_word" | sed "s/'/'\\\\''/g")'" ;;
        esac
        printf '%s' "$word_separator$quoted_word"
        word_separator=' '
    done
}

# is_word WORD LIST: returns whether the space-separated LIST contains WORD.
is_word() {
    case $1 in '' | *' '*) return 1 ;; esac
    case " $2 " in *" $1 "*) ;; *) return 1 ;; esac
}

# keep_words LIST OTHERS: prints the words of LIST that OTHERS has too.
keep_words() {
    drop_words "$1" "$(drop_words "$1" "$2")"
}

# drop_words LIST OTHERS: prints the words of LIST that OTHERS lacks.
drop_words() {
    for listed_word in $1; do is_word "$listed_word" "$2" || echo "$listed_word"; done | paste -s -d ' ' -
}

# get_listed_value NAME LIST: prints VALUE if the list has the word NAME=VALUE.
get_listed_value() {
    for listed_pair in $2; do
        if [ "${listed_pair%%=*}" = "$1" ]; then printf '%s\n' "${listed_pair#*=}"; fi
    done
}

# join_words LIST: prints the words with commas.
join_words() {
    echo "$1" | sed 's/^ *//; s/ *$//; s/  */, /g'
}

# --- The secrets filter for the messages of outside programs

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_secret_text='
# --- secrets/text.awk
# Hides secrets in free text, such as messages, commands and their output. Free text has no list of harmless forms, so a
# secret is recognized by the name before it. A name hides one value, and never a part of another argument or line.
#
# IsFromApt: all of the text is about APT repositories. Otherwise APT'\''s messages are recognized by their prefix.
#
# The shell function may_need_filter must accept every text that these functions change.

BEGIN {
    SecretName = "(passwd|password|passphrase|pwd|psk|secret|token|bearer|community|headers?"
    SecretName = SecretName "|(api|auth|private|shared)key|[^a-z](key|pass|pin))[0-9]?"
}

function hide_in_text(text,    at) {
    # An encrypted key has headers and an empty line before its content (RFC 1421).
    if (IsInPrivateKey && text ~ /^[-+ #]*((Proc-Type|DEK-Info): [-A-Z0-9,]+)?$/) return text
    if (IsInPrivateKey && text ~ /^[-+ #]*[A-Za-z0-9+\/=]+$/ && match(text, /^( *#)?[-+ ] */))
        return substr(text, 1, RLENGTH) "(hidden)"
    IsInPrivateKey = text ~ /^[-+ #]*-----BEGIN [A-Z ]*PRIVATE KEY-----$/
    if (IsFromApt || text ~ /(^|[ \t=])([EWN]:|Err|(Get|Hit|Ign|Err):[0-9]+|Failed to fetch) /)
        text = hide_repository_paths(text)
    text = hide_ceph_keys(text)
    if (text ~ /^    # id: /) return hide_in_failure_id(text)
    # A TAP directive is not a part of the description before it.
    at = text ~ /^ *(not )?ok / ? index(text, " # ") : 0
    return at ? hide_in_words(substr(text, 1, at)) hide_in_words(substr(text, at + 1)) : hide_in_words(text)
}

# Ceph quotes a key that it cannot parse. In base64, a key starts with its type, 1 or 2 (CryptoKey::encode).
function hide_ceph_keys(text,    done, word) {
    done = ""
    while (match(" " text, /[^A-Za-z0-9]A[Qg][A-D][A-Za-z0-9+\/]+=*/)) {
        word = substr(text, RSTART, RLENGTH - 1)
        done = done substr(text, 1, RSTART - 1) (length(word) < 30 ? word : "(hidden)")
        text = substr(text, RSTART + length(word))
    }
    return done text
}

# Some APT repositories have an access token in their path, before "dists" or "pool". APT also names its lists by it.
function hide_repository_paths(text,    done, url, file) {
    gsub(/_[^ \t\/]*_dists_/, "_(hidden)_dists_", text)
    done = ""
    while (match(text, /(https?|ftp|rsync|ssh):\/\/[^ \t]*[^ \t"'\''.,:;]/)) {
        done = done substr(text, 1, RSTART - 1)
        url = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        file = match(url, /\/(dists|pool)\/[^@]*$/) ? substr(url, RSTART) : ""
        done = done hide_in_url(substr(url, 1, length(url) - length(file))) file
    }
    return done text
}

function hide_in_url(url,    parts, count, i) {
    sub(/:\/\/.*@/, "://(hidden)@", url)
    count = split(url, parts, "/")
    url = parts[1] "//" (parts[3] ~ /[?#]/ ? "(hidden)" : parts[3])
    for (i = 4; i <= count; i++)
        url = url "/" (parts[i] == "" || is_harmless_url_directory(parts[3], parts[i]) ? parts[i] : "(hidden)")
    return url
}

function is_harmless_url_directory(host, name) {
    if (host ~ /(^|[.@])(proxmox[.]com|debian[.]org|altlinux[.]org)$/) return 1
    return tolower(name) ~ /^(debian(-security)?|security|pve|pbs(-client)?|ceph-[a-z]+|mirrors?|proxmox|packages)$/ ||
        tolower(name) ~ /^(pub|linux|distributions|alt|altlinux|[pc][0-9][0-9.f]*|branch)$/
}

# An ID is "KEY|NAME=VALUE|...". Each NAME is a placeholder of a message, and says nothing about its value.
function hide_in_failure_id(text,    parts, count, i, at) {
    count = split(text, parts, "[|]")
    text = hide_in_words(parts[1])
    for (i = 2; i <= count; i++) {
        at = match(parts[i], /^[a-z_]+=/) ? RLENGTH : 0
        text = text "|" substr(parts[i], 1, at) hide_in_words(substr(parts[i], at + 1))
    }
    return text
}

function hide_in_words(text,    done, word, before) {
    done = before = ""
    if (find_value_after_colon(text)) {
        done = substr(text, 1, RSTART - 1) "(hidden)"
        text = substr(text, RSTART + RLENGTH)
    }
    while (match(text, /[^ \t]/)) {
        done = done substr(text, 1, RSTART - 1)
        text = substr(text, RSTART)
        word = get_first_word(text)
        text = substr(text, length(word) + 1)
        done = done (is_secret_argument(before, word) ? "(hidden)" : hide_in_word(word))
        before = word
    }
    return done text
}

# Returns whether the text is "NAME: VALUE" with a secret, and sets RSTART and RLENGTH to the value. Several words
# without quotes are a message, such as "password: value is too short".
function find_value_after_colon(text,    size, name, value) {
    if (!match(text, /^[-+ \t#]*["'\'']?[A-Za-z_][A-Za-z0-9_.-]*["'\'']?:[ \t]+/)) return 0
    size = RLENGTH
    name = " " tolower(substr(text, 1, size))
    value = substr(text, size + 1)
    if (name !~ (SecretName "[\"'\'']?:") || name ~ /nopasswd:/ || value ~ /^[(]hidden/) return 0
    if (value ~ /^([|>][-+0-9]*|[[{])$/) return 0    # the start of a YAML or JSON block
    if (!match(value, /^("([^"\\]|\\.)*"|'\''[^'\'']*'\'')[^ \t,]*/) && !match(value, /^[^ \t]+/)) return 0
    RSTART = size + 1
    return substr(value, RLENGTH + 1) ~ /^,?[ \t]*([ \t]#.*|[?])?$/
}

# Returns one shell word. A quote counts only at its start, or at the start of an assigned value.
function get_first_word(text) {
    if (is_login_with_spaces(text)) return substr(text, 1, RLENGTH)
    if (!match(text, /^([^ \t'\'']*=)?'\''[^'\'']*('\''\\'\'''\''[^'\'']*)*'\''[^ \t]*/) &&
        !match(text, /^[^ \t"'\'']*="[^"]*"[^ \t]*/)) match(text, /^[^ \t]+/)
    return substr(text, 1, RLENGTH)
}

# Returns whether the text starts with a URL whose password has spaces, and sets RLENGTH to the length of that URL.
# A port, an option or a closing quote shows that the "@" belongs to a later argument.
function is_login_with_spaces(text,    login) {
    if (!match(text, /^[^ \t]*:\/\/[^ \t\/:@[]*:[^@]*@[^ \t]*/)) return 0
    login = substr(text, 1, RLENGTH)
    return login !~ /^[^ \t]*:\/\/[^:]*:[0-9]+[^A-Za-z0-9]|[ \t]-|["'\''][ \t]|[ \t]["'\'']/
}

function is_secret_argument(option, word) {
    if (word ~ /^(--[a-z][a-z0-9_-]*$|[(]hidden)/) return 0
    if (option == "--encryption-key" && word ~ /^\/root\/[^\/]+[.]enc$/) return 0    # a file that our advice names
    if (option == "-u" || option == "--user") return word ~ /:./
    return option == "Bearer" || option ~ /^-[-A-Za-z0-9_]*$/ && tolower(option) ~ (SecretName "$")
}

function hide_in_word(word,    at) {
    if (word ~ /^'\''[a-z0-9]+:\/\/[^\/]*:[^\/]*@/) sub(/:\/\/[^\/]*@/, "://(hidden)@", word)    # one URL, with spaces
    if (word ~ /^'\''.*'\''/) {
        at = match(word, /'\''[^'\'']*$/)
        return "'\''" hide_in_words(substr(word, 2, at - 2)) "'\''" hide_in_word(substr(word, at + 1))
    }
    # A password may contain "/" and "@". If the "@" could also be in a path, the text after it is not the host.
    sub(/:\/\/[^\/:@]*(:[0-9]*)?\/.*@.*/, "://(hidden)", word)
    sub(/:\/\/.*@/, "://(hidden)@", word)
    sub(/^--user=.*:.+/, "--user=(hidden)", word)
    if (!match(" " tolower(word), SecretName "=")) return word
    at = RSTART + RLENGTH - 1
    return at > length(word) || substr(word, at, 7) == "(hidden" ? word : substr(word, 1, at - 1) "(hidden)"
}

# In a configuration file, a value extends to the end of its line.
function hide_named_setting(text,    lower) {
    lower = " " tolower(text)
    gsub(/nopasswd:/, "_________", lower)    # a tag in sudoers
    if (!match(lower, SecretName "[\"'\'']?[ \t]*[=: \t][ \t]*") || RSTART + RLENGTH - 1 > length(text))
        return text
    return substr(text, 1, RSTART + RLENGTH - 2) "(hidden)"
}
'

# filter_messages <TEXT: hides secrets, and replaces control characters by "?". ssh ends its lines with a CR.
filter_messages() {
    tr -d '\r' | tr '\000-\010\013-\037\177' '?' | awk "$awk_secret_text"'{ print hide_in_text($0) }'
}

# --- Plans and questions on a console without scrollback. This part needs no other function or variable of the script
#
# In a plan file, each change is a line "change STEP KIND OBJECT", followed by details such as "mark irreversible". The
# last line is "code CHECKSUM". The reader may skip the routine changes, but not the decisions, such as removals.

# shellcheck disable=SC2016 # awk text
awk_console_plans='
# --- console/plans.awk
# Formats plan files (docs/reference/formats.md) for the console. A change or remark that reads the same on several
# nodes is printed once. Part is "routine", or "decisions" for all that belongs directly above the question.
# The environment has the texts, as text_NAME, and as automated_command the command of a manual task that the caller
# will do itself. Only the marks of a change decide its section.
#
# Item[number, FIELD] is a change or a remark, with the fields section, step, text and nodes.

FNR == 1 { finish_plan(); PlanCount++ }
/^(change|code) / { finish_change() }
/^change / { begin_change(); next }
Step != "" { read_detail(); next }
/^node / { Node = $2; AllNodes = AllNodes ", " Node }
/^manual / && ENVIRON["automated_command"] != "" && index($0, ENVIRON["automated_command"]) { next }
# A prompt takes the place of this command.
/^manual / && sub(/.* sh [^ ]+[.]sh secret /, "") { add_item("secret", "", $1); next }
/^(note|manual|warning) / { add_item($1, "", drop_words($0, 1)) }
/^removal / { read_removal_effect(drop_words($0, 1)) }
/^keep / { KeepAdvice = drop_words($0, 1) }
/^except = / { read_exceptions() }

END {
    finish_plan()
    if (Part == "routine") print_sections("routine note manual secret")
    else if (Part == "decisions") {
        print_sections("reboot interruption access irreversible removal warning")
        if (Exceptions != "") print "\n" KeepAdvice "\nexcept = [" substr(Exceptions, 3) "]"
        print_counts("reboot interruption access irreversible removal")
    }
}

function drop_words(line, count) {
    while (count-- > 0) sub(/^[^ ]* ?/, "", line)
    return line
}

# Returns the text for a word of the plan. An unknown word is shown as it is.
function translate(word,    name) {
    name = "text_" word
    gsub(/-/, "_", name)
    return (name in ENVIRON) ? ENVIRON[name] : word
}

# Reads "NAME[: EFFECT]". The heading of a plan lists its removals with the most harmful first.
function read_removal_effect(text) {
    RemovalRank[substr(text, 1, index(text ": ", ": ") - 1)] = ++RemovalCount
    # The effect of a pruning says itself what happens.
    if (text ~ /^(job|cron|storage)\/[^\/:]+\/backups: /) sub(/\/backups: /, ": ", text)
    else text = translate("remove") " " text
    RemovalTitle[RemovalCount] = text
}

# Each node lists only its own objects, but the description has one list.
function read_exceptions(    rest, entry) {
    for (rest = $0; match(rest, /"([^"\\]|\\.)*"/); rest = substr(rest, RSTART + RLENGTH)) {
        entry = substr(rest, RSTART, RLENGTH)
        if (!IsException[entry]++) Exceptions = Exceptions ", " entry
    }
}

function finish_plan(    rank) {
    finish_change()
    for (rank = 1; rank <= RemovalCount; rank++)
        if (rank in RankedText) add_item("removal", RankedStep[rank], RankedText[rank])
    RemovalCount = 0
    split("", RemovalRank)
    split("", RankedText)
}

function begin_change() {
    Step = $2
    Kind = $3
    Object = drop_words($0, 3)
    Title = Marks = Commands = Details = ""
    IsDeletedFile = 0
    split("", HasMark)
}

function read_detail(    text) {
    text = drop_words($0, 1)
    if ($0 == "after none") IsDeletedFile = 1
    if ($0 ~ /^(before |after |@@ |$)/ || $0 == "--- " Object || $0 == "+++ " Object) return
    if ($0 ~ /^[-+ ]/) read_diff_line()
    else if ($1 == "title") Title = text
    else if ($1 == "mark") read_mark($2)
    else if ($1 == "run") Commands = Commands "    " text "\n"
    else if ($1 == "info") Details = Details "      " text "\n"
    else Details = Details "      " translate($1) " " text "\n"
}

function read_mark(mark) {
    if (!(mark in HasMark) && !is_silent(mark)) add_remark(mark)
    HasMark[mark] = 1
}

# Returns whether a section, a notice or the question stands for the mark.
function is_silent(mark) {
    if (mark ~ /^(removes|irreversible|changes-access|interrupts|needs-reboot)$/) return 1
    return mark ~ /^(unknown|changes-logins|can-lock-out|keeps-address|needs-console|on-trial)$/
}

function add_remark(mark) {
    Marks = Marks " (" translate(mark) ")"
}

function read_diff_line() {
    if (IsDeletedFile || $0 ~ /^ [# \t]*([(]hidden[)])?$/ || is_shown_as_option($0)) return
    Details = Details "      " $0 "\n"
}

# Returns whether the line is an object'\''s "+KEY=VALUE", and its command has "--KEY VALUE".
function is_shown_as_option(line,    at, option, value) {
    if (Kind != "object" || line !~ /^[+][^=]+=/) return 0
    at = index(line, "=")
    option = " --" substr(line, 2, at - 2) " "
    value = substr(line, at + 1)
    return index(Commands, option value " ") || index(Commands, option value "\n") ||
        index(Commands, option "\047" value "\047")
}

function finish_change(    rank, section) {
    if (Step == "") return
    section = choose_section()
    if ("interrupts" in HasMark && section != "interruption") add_remark("interrupts")
    if ("needs-reboot" in HasMark && section != "reboot") add_remark("needs-reboot")
    if (Kind == "removal" && Object in RemovalRank) {
        rank = RemovalRank[Object]
        delete RemovalRank[Object]
        RankedStep[rank] = Step
        RankedText[rank] = format_change(RemovalTitle[rank])
    } else add_item(section, Step, format_change(Title))
    Step = ""
}

function format_change(title,    text, at) {
    text = Commands
    # The title of any other change repeats its command.
    if (Commands == "" || Kind ~ /^(file|network|removal)$/) {
        text = "    " title "\n" Commands
        gsub(/\n /, "\n   ", text)
    }
    at = index(text, "\n")
    return substr(text, 1, at - 1) Marks substr(text, at) Details
}

function choose_section() {
    if ("irreversible" in HasMark && Kind != "removal") return "irreversible"
    if ("removes" in HasMark) return "removal"
    if ("changes-access" in HasMark) return "access"
    if ("interrupts" in HasMark) return "interruption"
    if ("needs-reboot" in HasMark) return "reboot"
    return "routine"
}

# Adds the item, or this node to an equal one of another plan.
function add_item(section, step, text,    key) {
    key = section SUBSEP step SUBSEP text
    key = key SUBSEP (++Repeats[PlanCount, key])
    if (key in ItemNumber) {
        Item[ItemNumber[key], "nodes"] = Item[ItemNumber[key], "nodes"] ", " Node
        return
    }
    ItemNumber[key] = ++ItemCount
    Item[ItemCount, "section"] = section
    Item[ItemCount, "step"] = step
    Item[ItemCount, "text"] = text
    Item[ItemCount, "nodes"] = Node
    SectionSize[section]++
    if (step != "") ChangeCount++
}

function print_sections(names,    sections, count, i) {
    count = split(names, sections, " ")
    for (i = 1; i <= count; i++) if (sections[i] in SectionSize) print_section(sections[i])
}

function print_section(section,    i, heading, last_heading) {
    print "\n" translate(section) ":"
    for (i = 1; i <= ItemCount; i++) {
        if (Item[i, "section"] != section) continue
        if (Item[i, "step"] == "") {
            print "  " Item[i, "nodes"] ": " Item[i, "text"]
            continue
        }
        heading = "  " Item[i, "nodes"] ": " Item[i, "step"]
        if (heading != last_heading) print heading
        last_heading = heading
        printf "%s", Item[i, "text"]
    }
}

function print_counts(names,    sections, count, i, line) {
    if (ChangeCount) line = translate("total") ": " ChangeCount "."
    else line = substr(AllNodes, 3) ": " translate("nothing")
    count = split(names, sections, " ")
    for (i = 1; i <= count; i++)
        if (sections[i] in SectionSize) line = line " " translate(sections[i]) ": " SectionSize[sections[i]] "."
    print "\n" line
}
'

# shellcheck disable=SC2016 # awk text
awk_console_wrap='
# --- console/wrap.awk
# Wraps each line to at most Width bytes, so that one line of output is one row of the terminal. Control characters
# become "?", because they could overwrite other rows.

{
    gsub(/\t/, "  ")
    gsub(/[\001-\037\177]/, "?")
    # This line is TOML, which allows no line break within a string.
    Separator = ($0 ~ /^except = /) ? "\", " : " "
    wrap_line($0)
}

# The further rows of an indented line are indented more.
function wrap_line(text,    margin, at) {
    if (match(text, /^ +/)) margin = substr(substr(text, 1, RLENGTH) "    ", 1, 10)
    while (length(text) > Width) {
        at = find_break(text, length(margin))
        print substr(text, 1, at)
        text = substr(text, at + 1)
        sub(/^ /, "", text)
        text = margin text
    }
    print text
}

# Returns the length of the first row. Only a word that fills a row is broken, and not within a UTF-8 character.
function find_break(text, margin_size,    at) {
    for (at = Width; at > margin_size; at--)
        if (substr(text, at + 2 - length(Separator), length(Separator)) == Separator) return at
    for (at = Width; at > Width - 3 && substr(text, at + 1, 1) ~ "[\200-\277]";) at--
    return at
}
'

# has_terminal: returns whether somebody can read a plan and answer a question.
has_terminal() {
    [ -t 0 ] && [ -t 1 ] && { true </dev/tty; } 2>/dev/null
}

# get_screen_size rows|columns: prints that size of the terminal. A serial console reports 0, and counts as 80x24.
get_screen_size() {
    stty size 2>/dev/null </dev/tty | awk -v wanted="$1" '
        BEGIN { size["rows"] = 24; size["columns"] = 80 }
        $1 >= 5 && $2 >= 20 { size["rows"] = $1; size["columns"] = $2 }
        END { print size[wanted] }'
}

# wrap_for_screen <TEXT: prints the text in lines that fit the terminal.
wrap_for_screen() {
    awk -v Width="$(($(get_screen_size columns) - 1))" "$awk_console_wrap"
}

# print_wrapped TEXT...: prints each text as a paragraph that fits the terminal.
print_wrapped() {
    printf '%s\n' "$@" | wrap_for_screen
}

# format_plans routine|decisions PLAN...: prints that part of the plan files, wrapped. Fails if they cannot be read.
format_plans() {
    format_plans_with '' "$@"
}

# format_plans_with RULES PART PLAN...: does the same, with further awk rules before those for the plans.
format_plans_with() {
    formatting_rules=$1 formatted_part=$2
    shift 2
    formatted_plans=$(
        text_routine='Changes' \
            text_note='Notes' \
            text_manual='Manual tasks' \
            text_secret='Secrets that need a value' \
            text_interruption='Interruptions' \
            text_reboot='Needs reboot' \
            text_access='Access changes' \
            text_irreversible='Irreversible' \
            text_removal='Removals' \
            text_warning='Warnings' \
            text_total='All changes' \
            text_nothing='No changes are planned.' \
            text_conditional='if needed' \
            text_may_run='if needed': \
            text_needs_secret='with its secret' \
            text_stops_guest='stops the guest' \
            text_interrupts='interrupts' \
            text_needs_reboot='needs reboot' \
            text_grants_access='grants access' \
            text_grants='grants access': \
            text_remove='remove' \
            text_disk='formats' \
            text_down='also takes down' \
            text_member='also on' \
            text_state='afterwards:' \
            text_with='also removes' \
            awk -v Part="$formatted_part" "$formatting_rules$awk_console_plans" "$@" </dev/null
    ) || return 1
    if [ -n "$formatted_plans" ]; then print_wrapped "$formatted_plans"; fi
}

# print_plans PLAN...: prints the plan files without a pause.
print_plans() {
    format_plans routine "$@" && format_plans decisions "$@"
}

# confirm_plans NOTICE PLAN...: pages the plan files and the notice, and returns whether the user approves them.
confirm_plans() {
    plan_notice=$1
    shift
    routine_rows=$(format_plans routine "$@") || return 1
    decision_rows=$(format_plans decisions "$@" && if [ -n "$plan_notice" ]; then print_wrapped "$plan_notice"; fi) ||
        return 1
    page_rows "$routine_rows" "$decision_rows" && ask_yes "$(format_plan_question "$@")"
}

# format_plan_question PLAN...: prints the question, after the number of irreversible removals.
format_plan_question() {
    plan_question='Apply these changes? Type yes:'
    removal_count=$(count_irreversible_removals "$@")
    if [ "$removal_count" != 0 ]; then
        plan_question="Removals that cannot be undone: $removal_count."" $plan_question"
    fi
    printf '%s\n' "$plan_question"
}

# page_rows SKIPPABLE REQUIRED [FREE-ROWS]: prints both texts, and pauses before an unread row would leave the screen.
# The second starts a new page unless it fits on the present one. Fails if the user cancels.
page_rows() {
    page_size=$(($(get_screen_size rows) - ${3:-1}))
    required_count=$(printf '%s\n' "$2" | wc -l)
    unread_rows=$1
    while [ -n "$unread_rows" ]; do
        printf '%s\n' "$unread_rows" | sed -n "1,${page_size}p"
        unread_count=$(printf '%s\n' "$unread_rows" | wc -l)
        if [ $((unread_count + required_count)) -le "$page_size" ]; then break; fi
        ask_for_next_page '-- More. Enter: next page, s: skip to the critical changes, q: cancel --' || return 1
        if [ "$typed_answer" = s ]; then break; fi
        unread_rows=$(printf '%s\n' "$unread_rows" | sed "1,${page_size}d")
    done
    # The first page is the short one, so that as much as possible is on the screen with the question.
    next_count=$(((required_count - 1) % page_size + 1))
    unread_rows=$2
    while true; do
        printf '%s\n' "$unread_rows" | sed -n "1,${next_count}p"
        unread_rows=$(printf '%s\n' "$unread_rows" | sed "1,${next_count}d")
        if [ -z "$unread_rows" ]; then return 0; fi
        ask_for_next_page '-- More. Enter: next page, q: cancel --' || return 1
        next_count=$page_size
    done
}

# ask_for_next_page PROMPT: waits for a line, and fails if the user cancels.
ask_for_next_page() {
    read_typed_answer "$1" && [ "$typed_answer" != q ]
}

# read_typed_answer PROMPT: reads a line from the terminal into $typed_answer. Fails at the end of the input.
read_typed_answer() {
    printf '%s ' "$(print_wrapped "${1% }")"
    if read -r typed_answer </dev/tty; then return 0; fi
    printf '\n'
    return 1
}

# ask_yes QUESTION [WORD]: returns whether the answer is "yes". Any but that, "no" and WORD asks again, also "y".
ask_yes() {
    while read_typed_answer "$1"; do
        case $typed_answer in
            '') ;;
            [Yy][Ee][Ss]) return 0 ;;
            [Nn] | [Nn][Oo] | [Qq] | "${2:-}") return 1 ;;
            *) print_wrapped 'Type the whole word, or no to cancel.' ;;
        esac
    done
    return 1
}

# has_planned_changes PLAN...: returns whether one of the plan files has a change.
has_planned_changes() {
    grep -q -e '^change ' "$@" </dev/null
}

# has_planned_removals PLAN...: returns whether one of the plan files has a removal, which only "apply --plan" makes.
has_planned_removals() {
    grep -q -e '^change [^ ]* removal ' "$@" </dev/null
}

# count_irreversible_removals PLAN...: prints the number of objects that the plan files remove for good.
count_irreversible_removals() {
    awk '
        /^change / { is_removal = $3 == "removal"; change = $0 }
        is_removal && $0 == "mark irreversible" && !seen[change]++ { count++ }
        END { print count + 0 }' "$@" </dev/null
}

# has_mark NAME PLAN...: returns whether a change in one of the plan files has the mark.
has_mark() {
    wanted_mark=$1
    shift
    grep -q -E -e "^mark $wanted_mark( |\$)" "$@" </dev/null
}

# is_plan_covered NEW APPROVED: returns whether the approved plan has each change of the new one, if only as a
# conditional change, or without the earlier state that was still unknown.
is_plan_covered() {
    awk '
        # Such a line ends the previous change, whose lines are in "change". The first file is the approved plan.
        /^(change|code) / {
            if (FILENAME == ARGV[1]) approved[change]
            else if (change ~ /^change / && !(change in approved)) exit 1
            change = ""
            heading = $0
        }
        FILENAME == ARGV[1] && $0 == "mark unknown" { is_unknown[heading] }
        /^before / && heading in is_unknown { next }
        /^mark / && !/^mark (irreversible|grants-access|stops-guest)$/ { next }
        $0 != "" { change = change $0 "\n" }' "$2" "$1"
}

# --- Prompts for missing secrets. This part needs only the functions for plans and questions on a console

# list_missing_secrets RECEIPT...: prints the name of each secret that the receipts request, once.
list_missing_secrets() {
    awk '$1 == "secret" && !seen[$2]++ { print $2 }' "$@" </dev/null
}

# summarize_findings RECEIPT...: prints the first failure or task in the receipts, and the number of the other ones.
summarize_findings() {
    awk '
        !sub(/^point not ok - /, "") { next }
        { sub(/ # TODO( by (hand|plan):)?/, ":"); gsub(/\\#/, "#"); sub(/[.]$/, "") }
        !seen[$0]++ && !count++ { first = $0 }
        END { if (count) print first (count > 1 ? " (and " count - 1 " more)" : "") }' "$@" </dev/null
}

# get_secret_scope NAME: prints whether the secret is stored once for the "cluster", with one value on all "nodes" that
# take it, or for each "node".
get_secret_scope() {
    case ${1%%/*} in
        account | file | value) echo nodes ;;
        certificate | subscription) echo node ;;
        *) echo cluster ;;
    esac
}

# get_secret_form NAME: prints what the "secret" command takes: a "line", a "file", a "certificate" with its key, or
# nothing for a "token".
get_secret_form() {
    case ${1%%/*} in
        acme | file | storage-key) echo file ;;
        certificate | token) echo "${1%%/*}" ;;
        *) echo line ;;
    esac
}

# is_secret_chosen NAME: returns whether the administrator chooses the secret, so that nothing would reveal a typo.
is_secret_chosen() {
    case ${1%%/*} in
        account | copies | user) return 0 ;;
        *) return 1 ;;
    esac
}

# is_secret_needed_to_plan NAME: returns whether a node may be unable to plan without the secret.
is_secret_needed_to_plan() {
    [ "$1" = subscription ]
}

# can_secret_lock_out NAME: returns whether setting the secret is a node's own change on which logins may depend.
can_secret_lock_out() {
    [ "$(get_secret_scope "$1")" != cluster ] && [ "$1" != subscription ]
}

# prompt_secret NAME NODES: asks for a secret, and fails if the user skips it. It sets $secret_form, and for that form
# $secret_value, or $secret_path and $secret_key_path.
prompt_secret() {
    secret_form=$(get_secret_form "$1")
    secret_value='' secret_path='' secret_key_path=''
    case $secret_form in
        token)
            read_typed_answer "Create $1 now? Its value is shown only once. [y/N]" || return 1
            case $typed_answer in [Yy] | [Yy][Ee][Ss]) ;; *) return 1 ;; esac
            ;;
        file)
            prompt_path "File with the content of $1:" || return 1
            secret_path=$typed_answer
            ;;
        certificate)
            prompt_path "File with the certificate chain of $2:" || return 1
            secret_path=$typed_answer secret_key_path=$typed_answer
            if prompt_path 'File with its private key (Enter if it is the same file):'; then secret_key_path=$typed_answer; fi
            ;;
        *) prompt_secret_line "$1" "$2" ;;
    esac
}

# prompt_path PROMPT: reads the path of an existing file into $typed_answer. Fails if the answer is empty.
prompt_path() {
    while read_typed_answer "$1" && [ -n "$typed_answer" ]; do
        case $typed_answer in
            /*) ;;
            \~/*) typed_answer=$HOME/${typed_answer#*/} ;;
            *) typed_answer=$PWD/$typed_answer ;;
        esac
        if [ -f "$typed_answer" ]; then return 0; fi
        print_wrapped 'There is no such file on this node.'
    done
    return 1
}

# prompt_secret_line NAME NODES: reads $secret_value without an echo, twice if it is chosen. Fails if it is empty.
prompt_secret_line() {
    # shellcheck disable=SC3045 # all supported shells have it
    ulimit -c 0 # a core file would contain the secret
    secret_prompt="Password or key of $1: "
    if [ "$(get_secret_scope "$1")" = node ]; then secret_prompt="Key for the $1 of $2: "; fi
    if [ "$1" = copies ]; then print_wrapped 'Create the secret with: openssl rand -base64 24. Keep it outside the cluster: no copy can be opened without it.'; fi
    while secret_value=$(read_hidden_line "$secret_prompt") && [ -n "$secret_value" ]; do
        if ! is_secret_chosen "$1"; then return 0; fi
        if [ "$(read_hidden_line 'Type it again: ')" = "$secret_value" ]; then return 0; fi
        print_wrapped 'The two entries differ, so nothing was set.'
    done
    return 1
}

# read_hidden_line PROMPT: prints a line that is typed without an echo. It must run in a subshell.
read_hidden_line() {
    exec </dev/tty
    terminal_settings=$(stty -g) || exit 1
    trap 'stty "$terminal_settings"; echo >/dev/tty' EXIT
    trap 'exit 1' HUP INT TERM
    stty -echo susp undef quit undef || exit 1
    # The reader itself prompts. A signal just before its start would leave the trap waiting for a line.
    sh -c 'printf %s "$1" >/dev/tty && exec head -n 1' sh "$1"
    exit
}

# --- Where a firewall change is confirmed. This part needs no other function or variable of the script

# is_real_console: returns whether the administrator is at the node's screen or serial port, which no firewall rule can
# cut off. The web interface's shell is a pseudo-terminal. all_nodes.sh passes its own terminal in PVEGEN_TERMINAL.
is_real_console() {
    printf '%s\n' "${PVEGEN_TERMINAL:-$(tty)}" | grep -q -x -E -e '/dev/(tty|ttyS|ttyAMA|hvc)[0-9]+'
}

# describe_firewall_trial SCRIPT: prints how the administrator will confirm a firewall change.
describe_firewall_trial() {
    if is_real_console; then
        printf '%s\n' 'Stay at this console: the firewall change is reverted unless you confirm it.'
    else
        printf '%s\n' 'The firewall change is reverted unless a new login confirms it within a minute. When the script asks for it, log in from outside and run:' "  sh $1 confirm"
    fi
}

# --- The login that started this run
#
# all_nodes.sh reaches other nodes with the cluster's key, which is no administrator's login. It passes its own login in
# PVEGEN_LOGIN instead: the lines of print_login, and for an SSH login "connection CLIENT PORT SERVER PORT".

# print_login_connection: prints "CLIENT PORT SERVER PORT" for the ssh login that started this run. Under sudo, only a
# parent process still has SSH_CONNECTION.
print_login_connection() {
    if [ -n "${PVEGEN_LOGIN:-}" ]; then
        printf '%s\n' "$PVEGEN_LOGIN" | sed -n 's/^connection //p'
        return 0
    fi
    login_process=$$
    while [ "${login_process:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$login_process/environ" | awk '
            !is_found && sub(/^SSH_CONNECTION=/, "") && NF { print; is_found = 1 }
            END { exit !is_found }' && break
        login_process=$(get_parent_process "$login_process")
    done 2>/dev/null
    return 0
}

# get_parent_process PID: prints the ID of its parent, without starting a program.
get_parent_process() {
    while read -r status_key status_value; do
        if [ "$status_key" = PPid: ]; then printf '%s\n' "$status_value" && break; fi
    done <"/proc/$1/status"
}

# print_login_address: prints the client address of that login.
print_login_address() {
    print_login_connection | sed -n 's/^\([0-9A-Fa-f:.]*\) .*/\1/p'
}

# list_login_traces: prints as NAME=VALUE what this process and its parents, the nearest first, reveal about the login.
# A detached run has lost its parents, but logind still knows its session.
list_login_traces() {
    if [ -n "${PVEGEN_LOGIN:-}" ]; then
        printf '%s\n' "$PVEGEN_LOGIN" | sed -n 's/^account //p' | while read -r traced_account; do
            get_account_field passwd "$traced_account" 3 | sed 's/^/User=/'
        done
        return 0
    fi
    traced=$$
    while [ "${traced:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$traced/environ" | grep -e '^SSH_CONNECTION=.' -e '^SUDO_UID='
        sed -n 's/^Name:./Program=/p; s/^Uid:.\([0-9]*\).*/User=\1/p' "/proc/$traced/status"
        traced=$(get_parent_process "$traced")
    done
    timeout 5 loginctl show-session "$(cat /proc/self/sessionid)" -p User -p Service
} 2>/dev/null

# print_login: prints "account NAME" for each account that the login has passed through, and for an SSH login
# "ssh NAME METHOD [FINGERPRINT...]". Only sshd's log has the method (auth_log in OpenSSH). It is "relayed" for root's
# key login from another node, and "unknown" for each possible account if the log lacks the login. It is also unknown in
# tmux and screen, whose environment may be that of an earlier login. Outside them, it adds "client ADDRESS port PORT".
print_login() {
    if [ -n "${PVEGEN_LOGIN:-}" ]; then
        printf '%s\n' "$PVEGEN_LOGIN" | sed '/^connection /d'
        return 0
    fi
    login_traces=$(list_login_traces)
    login_accounts=$(printf '%s\n' "$login_traces" User=0 | sed -n 's/^\(SUDO_UID\|User\)=\([0-9][0-9]*\)$/\2/p' |
        sort -u | while read -r login_uid; do get_account_field passwd "$login_uid" 1; done)
    printf '%s\n' "$login_accounts" | sed 's/^/account /'
    case $login_traces in *SSH_CONNECTION=* | *Program=sshd* | *Service=sshd*) ;; *) return 0 ;; esac
    login_client=$(printf '%s\n' "$login_traces" | awk -F '[= ]' '$1 == "SSH_CONNECTION" { print $2, "port", $3; exit }')
    case $login_traces in *Program=tmux* | *Program=screen* | *Program=SCREEN*) login_client='' ;; esac
    if [ -n "$login_client" ]; then
        printf 'client %s\n' "$login_client"
        print_logged_login "$login_client" && return 0
    fi
    printf '%s\n' "$login_accounts" | sed 's/.*/ssh & unknown/'
}

# print_logged_login 'ADDRESS port PORT': prints the lines "account" and "ssh" for this client. Fails unless sshd has
# logged "Accepted METHOD for USER from ADDRESS port PORT ssh2: TYPE FINGERPRINT".
print_logged_login() {
    read_sshd_log | client=$1 awk -v nodes="$other_nodes " '
        $1 == "Accepted" && $6 " " $7 " " $8 == ENVIRON["client"] {
            method = $2; user = $4; address = $6
            for (i = 10; i <= NF; i++) if ($i ~ /^SHA256:/) keys = keys " " $i
            if (method == "publickey" && keys == "") exit
            if (method == "publickey" && user == "root" && index(nodes, "=" address " ")) method = "relayed"
            print "account " user "\nssh", user, method keys
            is_found = 1
            exit
        }
        END { exit !is_found }'
}

# read_sshd_log: prints sshd's messages since the boot, the newest first. Since OpenSSH 9.8, sshd-session logs them.
read_sshd_log() {
    timeout 20 journalctl -b -r -q -o cat _UID=0 SYSLOG_IDENTIFIER=sshd SYSLOG_IDENTIFIER=sshd-session 2>/dev/null
}

# --- Readers that all scripts of pvegen share

# get_account_field passwd|shadow NAME NUMBER: prints a field of the account. getent also reads ALT's /etc/tcb.
get_account_field() {
    getent "$1" "$2" | cut -d : -f "$3"
}

# read_apt_sources NAME [FILE]: prints one record for each enabled entry of an APT source file, or of the standard
# input. A NAME that ends in ".sources" selects the deb822 format. The fields are separated by tabs: the entry's first
# and last line number, its types, URIs, suites and components (ParseLine and ParseStanza in APT's sourcelist.cc).
read_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" '
        function end_stanza() {
            if (first && tolower(field["enabled"]) !~ /^(no|false|off|without|0|disable)$/)
                print first, last, field["types"], field["uris"], field["suites"], field["components"]
            first = 0
            split("", field)
        }
        function join_words(text) {
            gsub(/[ \t\r]+/, " ", text)
            gsub(/^ | $/, "", text)
            return text
        }
        BEGIN { OFS = "\t" }
        is_deb822 && /^[ \t\r]*$/ { end_stanza(); next }
        is_deb822 {
            last = NR
            if (/^#/) next
            if (!first) first = NR
            if (match($0, /^[^ \t:]+:/)) {
                name = tolower(substr($0, 1, RLENGTH - 1))
                field[name] = ""
                $0 = substr($0, RLENGTH + 1)
            }
            field[name] = join_words(field[name] " " $0)
            next
        }
        $1 ~ /^(deb|rpm)(-src|-dir)?$/ {
            # Brackets hold options, the name of a signer, or the label of a CD-ROM.
            gsub(/\[[^]]*\]/, "")
            sub(/[ \t]#.*/, "")
            $0 = components = join_words($0)
            sub(/^[^ ]+ [^ ]+ [^ ]+ ?/, "", components)
            print NR, NR, $1, $2, $3, components
        }
        END { end_stanza() }' "${2:--}"
}

# ask_ceph WORD...: prints Ceph's answer; fails without one. A node has no /etc/ceph/ceph.conf until pveceph has created
# a service on it (PVE::Ceph::Tools, setup_pve_symlinks).
ask_ceph() {
    [ -e /etc/pve/ceph.conf ] || return 1
    run_query timeout 30 ceph -c /etc/pve/ceph.conf "$@" --connect-timeout 10 </dev/null && return 0
    set -- "$?"
    # Until it has a monitor, Ceph cannot answer, and has no objects.
    has_ceph_monitor || accept_failed_queries
    return "$1"
}

# list_ceph_monitors: prints "NAME ADDRESS" for each monitor. The text is that of MonMap::print, as in
# "1: [v2:10.0.0.12:3300/0,v1:10.0.0.12:6789/0] mon.pve2".
list_ceph_monitors() {
    { ask_ceph mon dump || echo silent; } | awk '
        $0 == "silent" { exit 1 }
        $1 ~ /^[0-9]+:$/ && sub(/^mon[.]/, "", $3) {
            sub(/;$/, "", $3)
            sub(/:[0-9]+\/.*/, "", $2)
            gsub(/^\[?v[12]:|\[|\]/, "", $2)
            print $3, $2
        }'
}

# read_ceph_conf: prints "SECTION" for each header and "SECTION KEY VALUE" for each option; nothing without the file.
# Keys are printed with underscores, which Ceph treats like spaces and hyphens.
read_ceph_conf() {
    [ -r /etc/pve/ceph.conf ] || return 0
    # shellcheck disable=SC2016 # awk text
    run_query awk '
        { sub(/#.*/, ""); $1 = $1 }
        /^\[/ {
            gsub(/^\[| |\].*/, "")
            section = tolower($0) == "global" ? "global" : $0
            print section
        }
        section != "" && /^[a-z][a-z0-9_ -]*=/ {
            key = value = $0
            sub(/ ?=.*/, "", key)
            gsub(/[ -]/, "_", key)
            sub(/^[^=]*= ?/, "", value)
            print section, key, value
        }' /etc/pve/ceph.conf
}

# has_ceph_monitor: returns whether any monitor has been created (PVE/API2/Ceph/MON.pm, createmon). "pveceph init"
# writes the file, but Ceph exists only from then on.
has_ceph_monitor() {
    read_ceph_conf | awk '$1 ~ /^mon[.]/ || $2 == "mon_host" && NF > 2 { found = 1 } END { exit !found }'
}

# decrypt_copy COPY <SECRET: verifies the copy, and then prints its contents. It prints nothing and returns 2 if COPY
# has no known format, 3 if the secret is wrong, and 4 if COPY is changed or truncated. Any other failure returns 1.
decrypt_copy() {
    run_copy_cipher decrypt "$1"
}

# run_copy_cipher encrypt|decrypt FILE <SECRET: implements encrypt_copy and decrypt_copy. The secret and the keys are
# only in memory and in pipes. It does not use the PBKDF2 of openssl enc, which needs 1.1.1 and yields no key for an
# HMAC. Newer versions warn about that on standard error, but the password that they get is already a derived key.
run_copy_cipher() {
    # shellcheck disable=SC2016 # for perl
    perl -e '
        use strict;
        use Digest::SHA qw(hmac_sha256 hmac_sha256_hex);
        my ($action, $path) = @ARGV;
        (my $secret = <STDIN>) =~ s/\r?\n\z//;
        length $secret or exit 1;
        undef $/;

        # PBKDF2 (RFC 8018) yields the master key.
        sub derive_keys {
            my $master = my $round = hmac_sha256(shift() . pack("N", 1), $secret);
            $master ^= $round = hmac_sha256($round, $secret) for 2 .. 200_000;
            my $check = substr(hmac_sha256_hex("check", $master), 0, 16);
            return (hmac_sha256_hex("cipher", $master), hmac_sha256("mac", $master), $check);
        }

        sub open_openssl {
            my ($direction, $key, @options) = @_;
            local $^F = 1000; # openssl inherits the pipe
            pipe(my $reader, my $writer) or exit 1;
            print $writer "$key\n";
            close $writer;
            push @options, qw(-aes-256-cbc -md sha256 -pass), "fd:" . fileno $reader;
            open(my $openssl, $direction, "openssl", "enc", @options) or exit 1;
            return $openssl;
        }

        if ($action eq "encrypt") {
            my ($salt) = qx(openssl rand -hex 16) =~ /^([0-9a-f]{32})$/ or exit 1;
            my ($cipher_key, $mac_key, $check) = derive_keys($salt);
            my $openssl = open_openssl("-|", $cipher_key, "-in", $path);
            my $signed = "pvegen-copy 1 $salt $check\n" . <$openssl>;
            close $openssl or exit 1;
            print $signed, hmac_sha256($signed, $mac_key) and close STDOUT or exit 1;
        } else {
            # The file is read once, so it cannot change between the verification and the decryption.
            open(my $file, "<", $path) or exit 1;
            defined(my $signed = <$file>) or exit 1;
            my ($header, $salt, $stored_check) = $signed =~ /\A(pvegen-copy 1 ([0-9a-f]{32}) ([0-9a-f]{16})\n)/
                or exit 2;
            my ($cipher_key, $mac_key, $check) = derive_keys($salt);
            $check eq $stored_check or exit 3;
            my $stored_mac = substr($signed, -32, 32, "");
            # Comparing keyed hashes of both takes a time that reveals nothing about the right HMAC.
            hmac_sha256(hmac_sha256($signed, $mac_key), $mac_key) eq hmac_sha256($stored_mac, $mac_key) or exit 4;
            $SIG{PIPE} = "IGNORE";
            my $openssl = open_openssl("|-", $cipher_key, "-d");
            print $openssl substr($signed, length $header) and close $openssl or exit 1;
        }' "$1" "$2" 2>/dev/null
}

# is_pvegen_medium DIRECTORY: returns whether "pvegen medium" has completed a release in it.
is_pvegen_medium() {
    [ -n "$(list_medium_releases "$1")" ]
}

# list_medium_releases DIRECTORY: prints the complete releases. The source file of each is written last.
list_medium_releases() {
    for medium_marker in "$1"/*/pvegen-medium; do
        release_folder=${medium_marker%/*}
        case ${release_folder##*/} in *[!a-z]*) continue ;; *) ;; esac
        if [ -f "$release_folder/update.list" ] && [ ! -L "$release_folder" ]; then echo "${release_folder##*/}"; fi
    done
}

# list_medium_paths DIRECTORY: prints the relative paths of the releases' regular files, if their names are plain.
list_medium_paths() {
    for medium_release in $(list_medium_releases "$1"); do
        (cd "$1" && find "$medium_release" -name '*[!A-Za-z0-9_.+~%:@=,-]*' -prune -o -type f -print)
    done | sort
}

# list_medium_files DIRECTORY: prints the paths that a copy needs: markers, signed indexes and packages.
list_medium_files() {
    list_medium_paths "$1" | grep -E -e '^[a-z]+/(pvegen-medium$|(system|security|proxmox|(ceph|repository)-[^/]+)/)' |
        grep -E -e '/(pvegen-medium|InRelease|Release|Release[.]gpg|Packages([.][a-z2]+)?|[^/]+[.]deb)$'
}

# list_medium_source_files DIRECTORY: prints the paths of the source files. They are unsigned, so never copy them.
list_medium_source_files() {
    list_medium_paths "$1" | grep -x -E -e '[a-z]+(/(nodes|install)/[^/]+)?/update[.]list'
}

# print_medium_entries DIRECTORY SOURCE-FILE ROOT: prints new APT entries for the repositories that the file names, on a
# medium at ROOT. An option such as trusted=yes would let APT accept any package, so only the names of folders, suites
# and components are taken. The keys are the node's: the file can only select whether a mirror's own key counts for its
# folder. If a name is invalid, it prints only an error, and fails.
print_medium_entries() {
    # shellcheck disable=SC2016 # awk text
    read_apt_sources "$2" "$1/$2" | path=$1/$2 root=$3 awk -F '\t' -v release="${2%%/*}" \
        -v line_count="$(grep -a -c -e '^[[:space:]]*[^#[:space:]]' "$1/$2")" \
        -v mirror_keys="$(grep -a -o -e 'pvegen-[a-z]*[.]asc' "$1/$2" | sort -u | tr '\n' ' ')" '
        function list_keyrings(folder,    kind, name) {
            kind = folder
            sub(/-.*/, "", kind)
            name = "pvegen-" kind ".asc"
            if (kind == "repository" || !index(mirror_keys, name)) return get_keyring(folder)
            return "/etc/apt/keyrings/" name (get_keyring(folder) == "" ? "" : "," get_keyring(folder))
        }
        function get_keyring(folder) {
            sub(/[.][0-9]+$/, "", folder)
            if (folder ~ /^repository-/) return "/etc/apt/keyrings/pvegen-" folder ".asc"
            # These releases have their keys in /etc/apt/trusted.gpg.d.
            if (release ~ /^(stretch|buster|bullseye|bookworm)$/) return ""
            return "/usr/share/keyrings/" (folder ~ /^(system|security)$/ ? "debian" : "proxmox") "-archive-keyring.gpg"
        }
        function is_valid(uri, suite, components,    folder, word, name) {
            folder = "(system|security|proxmox|ceph-[a-z]+|repository-[a-z0-9_-]+([.][0-9]+)?)"
            word = "[A-Za-z0-9][A-Za-z0-9_.+-]*"
            name = word "(/" word ")*"
            if (uri !~ ("^file:.*/" release "/" folder "$")) return 0
            if (uri !~ /\/repository-[^\/]*$/ && index(suite, release) != 1) return 0
            if (components == "") return suite ~ ("^(" name "|[.])?/$")
            return (suite " " components) ~ ("^" name "( " name ")+$")
        }
        {
            Type = $3; Folder = Uri = $4; Suite = $5; Components = $6
            if (Type != "deb" || !is_valid(Uri, Suite, Components)) IsInvalid = 1
            sub(/.*\//, "", Folder)
            Keyring = list_keyrings(Folder)
            Options = "check-valid-until=false target=Packages" (Keyring == "" ? "" : " signed-by=" Keyring)
            Entries = Entries "deb [" Options "] file:" ENVIRON["root"] "/" release "/" Folder " " Suite
            Entries = Entries (Components == "" ? "" : " " Components) "\n"
        }
        END {
            if (IsInvalid || NR == 0 || NR != line_count) {
                print ENVIRON["path"] " is damaged or was edited. Run \"pvegen medium\" again." | "cat >&2"
                exit 1
            }
            printf "%s", Entries
        }'
}

# members: prints /etc/pve/.members on one line, for receipts and reports. Use read_members to decide anything.
members() {
    tr -d ' \t\n' 2>/dev/null </etc/pve/.members
}

# awk_members: defines format_members(TEXT), which returns the records of parse_members. pmxcfs writes one flat object
# for the cluster and one for each node (cfs_create_memberlist_msg in status.c). Their keys distinguish them,
# because a node may be named "cluster". A read that overlaps an update can repeat the last nodes.
awk_members='
    function get_member_field(object, key) {
        if (!match(object, "\"" key "\":[^,{}]+")) return "-"
        object = substr(object, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
        gsub(/"/, "", object)
        return object == "" ? "-" : object
    }
    function format_members(text,    records, object, name, seen) {
        gsub(/[ \t\r\n]/, "", text)
        if (text ~ /^[{][^{]*"version":/) records = "version " get_member_field(text, "version") "\n"
        while (match(text, /"[^"]*":[{][^{}]*[}]/)) {
            object = substr(text, RSTART, RLENGTH)
            text = substr(text, RSTART + RLENGTH)
            name = substr(object, 2, index(object, "\":") - 2)
            object = substr(object, length(name) + 4)
            if (object ~ /"quorate":/)
                records = records "cluster " get_member_field(object, "name") " " \
                    get_member_field(object, "quorate") "\n"
            else if (object ~ /"online":/ && !seen[name]++)
                records = records "node " name " " get_member_field(object, "id") " " \
                    get_member_field(object, "online") " " get_member_field(object, "ip") "\n"
        }
        return records
    }
'

# parse_members <.MEMBERS: prints "version NUMBER", and in a cluster "cluster NAME QUORATE" and, for each member,
# "node NAME ID ONLINE ADDRESS". QUORATE and ONLINE are 1 or 0. A value that is not known is "-".
parse_members() {
    awk "$awk_members"'{ text = text $0 } END { printf "%s", format_members(text) }'
}

# read_members: prints the records of parse_members for this node. It fails if pve-cluster is not running.
read_members() {
    [ -r /etc/pve/.members ] && query_file /etc/pve/.members | parse_members
}

# list_member_nodes [online|offline]: prints the names of all members, or of those in this state.
list_member_nodes() {
    read_members | awk -v wanted="${1:-}" '
        $1 == "node" && (wanted == "" || wanted == ($4 == 1 ? "online" : "offline")) { print $2 }'
}

# is_up NODE: returns whether this node sees that member online.
is_up() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name && $4 == 1 { found = 1 } END { exit !found }'
}

# get_member_address NODE: prints the address that the member has announced, or nothing.
get_member_address() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name && $5 != "-" { print $5 }'
}

# get_detected_address NODE: prints the address under which Proxmox VE knows a node (remote_node_ip in PVE::Cluster).
get_detected_address() {
    get_member_address "$1" | grep . || getent ahosts "$1" | awk '$1 !~ /^(127[.]|::1$)/ { print $1; exit }'
}

# limit_disk_query COMMAND...: runs the command for at most 30 seconds. A process that a dead disk blocks holds neither
# the pipes of this function, nor the locks and the log of a script (descriptors 7 to 9).
limit_disk_query() {
    # shellcheck disable=SC2016 # for the inner shell
    timeout 30 sh -c '
        message=$(exec 2>&1; text=$("$@" 3>&-); status=$?; printf "%s\n" "$text" >&3; exit "$status")
        status=$?
        printf %s "$message" >&2
        exit "$status"' sh "$@" </dev/null 3>&1 7>&- 8>&- 9>&-
}

# watch_queries: records the failed queries from now on. Call forget_failed_queries before the script exits.
watch_queries() {
    query_log=/run/pvegen-queries.$$
    forget_failed_queries # those of a killed process with the same ID
}

# run_query COMMAND...: runs a read-only program whose answer is needed, and returns its status. If it fails, the script
# shows its message, and neither changes anything nor reports a result that may depend on the answer.
run_query() {
    observe_query needed "$@"
}

# query_file PATH...: prints those of the files that exist. A file in /etc/pve can fail at any time, as while
# pve-cluster restarts, and must not pass for an empty one.
query_file() {
    for queried_file in "$@"; do
        if [ -e "$queried_file" ]; then run_query cat "$queried_file" || return; fi
    done
}

# query_tree PATH [TEST...]: prints the files at or below the path that pass these tests of find, if the path exists.
query_tree() {
    if [ -e "$1" ]; then run_query find "$@" -type f; fi
}

# observe_query needed|optional COMMAND...: the shell replaces its subshell by the program, so this starts no other.
observe_query() {
    { query_message=$(shift && "$@" 2>&1 >&6 6>&-) && return 0; } 6>&1
    record_query "$?" "$query_message" "$@"
}

# hide_messages COMMAND...: put it after run_query or try_query if the program gets a secret, or reads a secret file.
hide_messages() {
    "$@" 2>/dev/null && return 0
    set -- "$?"
    echo 'Its message is hidden, because it may quote a secret. Run the command manually to see it.' >&2
    return "$1"
}

# record_query STATUS MESSAGE needed|optional COMMAND...: records the query unless it has answered no. Returns STATUS.
# A script that records none gets the message of a needed query at once.
record_query() {
    query_status=$1 query_text=$2 query_kind=$3
    shift 3
    while :; do
        case $1 in
            env | *=* | timeout | -k | [0-9]* | hide_messages | limit_disk_query) shift ;;
            *) break ;;
        esac
    done
    if is_negative_answer "$query_status" "$query_text" "$@"; then return "$query_status"; fi
    if [ "$query_status" = 124 ]; then query_text=${query_text:-No answer within the time limit.}; fi
    if [ "$query_kind" = optional ] && ! command -v "$1" >/dev/null; then
        : # the caller does without the program
    elif [ -z "${query_log:-}" ]; then
        if [ "$query_kind" = needed ]; then printf '%s\n' "$query_text" >&2; fi
    else
        # An empty file can be created even if /run is full.
        (
            umask 077
            printf '\001%s\n\002%s\n%s\n' "$*" "$query_status" "$query_text" >>"$query_log.$query_kind"
        ) 2>/dev/null
    fi
    return "$query_status"
}

# is_negative_answer STATUS MESSAGE COMMAND...: returns whether a program that has not succeeded has answered no. A
# missing program has done so only if the objects that it is asked about cannot exist without it.
is_negative_answer() {
    if ! command -v "$3" >/dev/null; then
        case $3 in
            lvs | vgs | pvs | zfs | zpool | zdb | ceph | qm | pct) return 0 ;;
            dpkg* | rpm | udevadm | pveversion | pvesubscription) return 0 ;;
            *) return 1 ;;
        esac
    fi
    case $3:$1:$2 in
        # The reader of its output has found what it needs, and has ended.
        "$3":141:* | "$3":?:*Broken?pipe*) ;;
        # These print no message for a negative answer. The status of the last two says whether there is quorum.
        findmnt:1: | getent:2: | grep:1: | perl:1: | rpm:?: | rpm:??: | zdb:1: | corosync-quorumtool:?: | pvecm:?:) ;;
        # rpm prints these on either output, by version; "-f" also answers for a missing file (rpmQueryVerify).
        rpm:*:package*is?not?installed | rpm:1:file*not?owned?by* | rpm:1:*file?/*:?No?such?file?or?directory) ;;
        systemctl:?:) [ "${4#is-}" != "$4" ] ;;
        systemctl:1:Failed?to?get?unit?file?state*No?such?file?or?directory) ;;
        systemctl:1:*not?a?native?service*) ;; # "is-enabled" for a disabled SysV script
        # ceph exits with the error number: ENOENT, and EAGAIN or EBUSY for "ok-to-stop".
        ceph:2:*ENOENT*) ;;
        ceph:11:* | ceph:16:*) case "$*" in *' ok-to-stop '*) ;; *) return 1 ;; esac ;;
        dpkg-query:1:*) ;; # any other error has status 2
        ip:*does?not?exist* | ip:*Cannot?find?device*) ;;
        lsblk:32:* | lsblk:1:*not?a?block?device) ;;
        ??s:5:*not?found* | ??s:5:*Failed?to?find* | lvs:5:*Invalid?path*) ;; # lvs, vgs and pvs
        # LVM also cannot use a disk whose volume group it skips; see list_disk_users.
        pvs:5:*Cannot?use* | pvs:5:*No?physical?volume?label*) ;;
        openssl:1:*unexpected?eof?while?reading*) ;; # a server has answered, and has closed the connection
        ping:1:* | ping:2:*unreachable* | ping:2:*not?known* | ping:2:*name?resolution*) ;;
        ping:2:*No?route?to?host | ping:2:*No?address?associated*) ;;
        ssh-keyscan:1:getaddrinfo*) ;; # like ping, for a name that does not resolve (tcpconnect in ssh-keyscan.c)
        ssh-keyscan:1: | ssh-keyscan:1:connect* | ssh-keyscan:1:write* | ssh-keyscan:1:read*) ;; # there is no server
        zdb:2: | zdb:2:failed?to?unpack?label*) ;; # the disk has no label (dump_label in zdb.c)
        zfs:1:*does?not?exist* | zpool:1:*no?such?pool* | zpool:1:*no?pools?available*) ;;
        # Without the kernel module, there is no pool (libzfs_error_init).
        z*:1:*ZFS?module* | z*:1:*/dev/zfs?and?/proc/self/mounts*) ;;
        *) return 1 ;;
    esac
}

# has_unanswered_query: returns whether a query has failed whose answer is needed.
has_unanswered_query() {
    [ -n "${query_log:-}" ] && [ -e "$query_log.needed" ]
}

# has_failed_query: returns whether any query has failed.
has_failed_query() {
    [ -n "${query_log:-}" ] && { [ -e "$query_log.needed" ] || [ -e "$query_log.optional" ]; }
}

# accept_failed_queries: lets the script go on, because the caller deals with the failures. Their messages are kept.
accept_failed_queries() {
    if ! has_unanswered_query; then return 0; fi
    (umask 077 && cat "$query_log.needed" >>"$query_log.optional") 2>/dev/null
    rm -f "$query_log.needed"
}

# take_failed_queries: prints each failed query once, with its message, and forgets them. Filter the output for secrets.
take_failed_queries() {
    if ! has_failed_query; then return 0; fi
    # An entry is the command after \001, the status after \002, and the message, of which the last lines are shown.
    cat "$query_log.needed" "$query_log.optional" 2>/dev/null | awk '
        function shorten(text, size) { return length(text) > size ? substr(text, 1, size) " ..." : text }
        function print_entry(    entry, i) {
            entry = command " (exit status " status ")"
            for (i = (count > 8 ? count - 7 : 1); i <= count; i++) entry = entry "\n  " lines[i]
            if (command != "" && !seen[entry]++ && ++shown <= 5) print entry
        }
        /^\001/ { print_entry(); command = shorten(substr($0, 2), 120); status = ""; count = 0; next }
        /^\002/ { status = substr($0, 2); next }
        status != "" && NF { lines[++count] = shorten($0, 400) }
        END { print_entry() }'
    forget_failed_queries
}

forget_failed_queries() {
    if has_failed_query; then rm -f "$query_log.needed" "$query_log.optional"; fi
}

# awk_access_items: is_access_item returns whether a step's record of this name gives access. A user's permission to log
# in, which "enable = false" takes away, is the item "user/NAME/enabled".
# shellcheck disable=SC2016 # awk text
awk_access_items='
    function is_access_item(step, name) {
        if (step == "access") return name ~ /^(user|token|acl)\// && name !~ /^acl\/.*:NoAccess$/
        if (step !~ /^(accounts|root-keys|bundle)$/) return 0
        # The others are files, the options of a key, and the shell and comment of an account.
        return name !~ /^\/|:options$|^[^\/:]*\/-[cs]$/
    }
'

# read_removed_access LIST: prints "TIME STEP NAME" for each item that gives access. TIME is in seconds, and 0 for a
# user who was never enabled. An item without a date, as 0.11.0 lists it, gets the time of the list's last change.
read_removed_access() {
    removal_names=$1 removal_dates=$1.dates
    if [ ! -f "$removal_names" ] && [ ! -f "$removal_dates" ]; then return 0; fi
    [ -f "$removal_names" ] || removal_names=/dev/null
    [ -f "$removal_dates" ] || removal_dates=/dev/null
    # shellcheck disable=SC2016 # awk text
    run_query awk "$awk_access_items"'
        list_time != "" { $1 = list_time }
        NF == 3 && $1 ~ /^[0-9]+$/ && is_access_item($2, $3) && !seen[$2, $3]++
    ' "$removal_dates" list_time="$(run_query stat -c %Y "$removal_names")" "$removal_names"
}

# get_secret_version_file SCOPE CLUSTER: prints the path of the list of the versions under which secrets were set.
get_secret_version_file() {
    if [ "$1" = cluster ]; then echo /etc/pve/pvegen-secret-versions; else echo "/var/lib/pvegen/$2/secret-versions"; fi
}

# get_secret_version NAME LIST: prints the secret's version.
get_secret_version() {
    find_secret_version "$1" "$2" || echo 1
}

# find_secret_version NAME LIST: prints the secret's version. Fails if the list lacks the secret.
find_secret_version() {
    printf '%s\n' "$2" | secret_name=$1 awk '{
        for (i = 1; i <= NF; i++) {
            if (!match($i, /=[1-9][0-9]*$/) || RLENGTH > 10) continue
            if (substr($i, 1, RSTART - 1) == ENVIRON["secret_name"]) version = substr($i, RSTART + 1)
        }
    }
    END { if (version == "") exit 1; print version }'
}

# print_section FILE SECTION: prints a section, such as [RULES], of a file in /etc/pve, with its header and normalized
# spaces.
print_section() {
    [ -f "/etc/pve/$1" ] || return 0
    # shellcheck disable=SC2016 # awk text
    run_query awk -v section="$2" '
        { sub(/#.*/, ""); $1 = $1 }
        /^\[/ { inside = tolower($0) == tolower(section) }
        inside && /./' "/etc/pve/$1"
}

# list_stops: prints the name of a node that is stopped, and "all_nodes" if the whole cluster is.
list_stops() {
    for stop_file in /etc/pve/pvegen-update/*.stop; do
        if [ -e "$stop_file" ]; then basename "$stop_file" .stop; fi
    done
}

# awk_tap: classifies each line for the rules that follow it, and leaves $0 unchanged. TapKind and TapText are:
#   version  the first line                       subtest  the start of a step, whose name stays in TapStep
#   point    a result within a step               summary  the result of a whole step
#   note     a comment within a step              remark   a comment on the whole run
#   key      the start of the detail TapKey       detail   one line of that detail
#   plan     the line that ends a complete run    bail     the reason why a run has ended early
# For other lines both are empty. A point or summary also sets TapIsOk, TapDirective (TODO, SKIP or empty) and
# TapReason, and a point sets TapId. In TapText "#" and "\" stay escaped; TapResult has the directive too.
# shellcheck disable=SC2016 # awk text
awk_tap='
    function match_tap(kind, prefix) {
        if (!match($0, prefix)) return 0
        TapKind = kind
        TapText = substr($0, RLENGTH + 1)
        return 1
    }
    { TapKind = TapText = TapDirective = TapReason = TapId = "" }
    match_tap("point", "^    (not )?ok [0-9]+ - ") || match_tap("summary", "^(not )?ok [0-9]+ - ") {
        TapIsOk = $0 ~ /^ *ok/
        TapResult = TapText
        if (match(TapResult, / # (TODO|SKIP)( |$)/)) {
            TapText = substr(TapResult, 1, RSTART - 1)
            TapDirective = substr(TapResult, RSTART + 3, 4)
            TapReason = substr(TapResult, RSTART + 8)
        }
        TapId = TapNextId
        TapNextId = ""
    }
    TapKind == "" {
        if (match_tap("subtest", "^# Subtest: ")) TapStep = TapText
        else if (match_tap("note", "^    # ")) { if (TapText ~ /^id: /) TapNextId = substr(TapText, 5) }
        else if (match_tap("key", "^      [a-z]+: ")) TapKey = substr($0, 7, RLENGTH - 8)
        else if (match_tap("detail", "^        ") || match_tap("remark", "^# ")) {}
        else if (match_tap("plan", "^1[.][.]") || match_tap("bail", "^Bail out! ")) {}
        else match_tap("version", "^TAP version ")
    }
'

# is_update_unfinished: returns whether update.sh has begun an update, an upgrade or a stop, and has not ended it.
is_update_unfinished() {
    [ -e /etc/pve/pvegen-upgrade ] || [ -n "$(query_tree /etc/pve/pvegen-update)" ]
}

# is_update_script FILE: returns whether it is the update.sh of any pvegen release.
is_update_script() {
    [ -f "$1" ] && grep -q -e '^cluster=' "$1" && grep -q -x -E -e '(lock_dir|turn)=/etc/pve/pvegen-update' "$1"
}

main "$@"
