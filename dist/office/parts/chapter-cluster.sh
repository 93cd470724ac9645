# ---------------------------------------------------------------------------
# Cluster-wide settings. One node's script applies them with Proxmox VE's own commands.
#
# That node is the $maker. $makes is "yes" if this run applies the step; other runs only compare. $described collects
# the names of the step's objects. The current object is $thing, and $thing_lacks is its diff. After change_thing,
# $thing_ran is the command as text, and $thing_had the diff before it.
# CHAPTER cluster 4b5d5980d96e09661124292b86e63736cbb9a87314accc470948e3cae9099af5

built_in_objects=' storage/local realm/pam realm/pve user/root@pam notifications.cfg/mail-to-root '
built_in_objects=$built_in_objects'notifications.cfg/default-matcher priv/acme/plugins.cfg/standalone '

# stop_without_quorum: ends the run if /etc/pve is read-only. Proxmox VE tests the same permission bit of this link.
stop_without_quorum() {
    if ! pmxcfs_is_up || [ -z "$(run_query find /etc/pve/local -prune -perm -200)" ]; then
        stop 'cannot write to /etc/pve: the cluster has no quorum' 'No change was attempted. Start the missing nodes (pvecm status), then run apply again.'
    fi
}

# made_by NODE: names the node whose script applies this step. Sets $makes on that node, and on any node with --only.
made_by() {
    end_verify_without_pmxcfs
    set_maker "$1"
    # Root's keys can be revoked from this node's own key files without quorum.
    if [ "$phase" = need ] && [ -n "$makes" ] && [ "$step" != root-keys ]; then need_quorum; fi
    remember_present_access
    last_cluster_step=$step
    described=$built_in_objects
}

# set_maker NODE: names the node whose script applies the following objects of the step.
set_maker() {
    maker=$1 makes=''
    if [ "$node" = "$maker" ] || [ "$only" = "$step" ]; then makes=yes; fi
}

# in_its_cluster OBJECT|'': returns whether this run can judge the object: the local /etc/pve must be the cluster's, or
# become it. A named object that waits for the join is reported as skipped.
in_its_cluster() {
    # A script of another build does not know the cluster's objects.
    if [ -n "${is_other_build:-}" ]; then return 1; fi
    # The "secret" command handles only the object that it names.
    if [ -n "${secret:-}" ] && [ "$secret" != "$1" ]; then return 1; fi
    # A user or group that a realm has removed, or has yet to create, can have no tokens or permissions.
    for missing_subject in ${missing_subjects:-}; do
        case $1 in "$missing_subject" | "token/${missing_subject#user/}!"*) return 1 ;; esac
    done
    # The maker of Ceph may be a node that joins. Its check plans for the time after the join.
    if [ "$node" = "$maker" ] && { [ "$call" != apply ] || ! is_word join "$step_names"; }; then return 0; fi
    if is_member; then return 0; fi
    if [ "$call" != verify ] && [ -n "$1" ]; then point ok "$1" 'SKIP checked when this node has joined the cluster'; fi
    return 1
}

# await_ceph_storage ID COMMAND...: runs a command that may report a task about this storage. A storage on the cluster's
# own Ceph may need the services of the nodes that have yet to join.
await_ceph_storage() {
    awaited_storage=$1
    shift
    if is_applying && is_word ceph "$step_names" && ! have_all_nodes_joined; then
        case $(read_storages | awk -v id="$awaited_storage" '$1 == id { print $2 }') in
            '' | cephfs | rbd) set -- await_other_nodes "$@" ;;
        esac
    fi
    "$@"
}

# is_step_deferred: returns whether this step's differences wait for the end of an upgrade. The old description would
# undo the preparations, and the new one needs the new release on all nodes. --only overrides this.
is_step_deferred() {
    is_upgrade_under_way && [ "$only" != "$step" ] && [ -z "${secret:-}" ]
}

# defer_for_upgrade OBJECT: skips a difference while an upgrade is under way, and fails at any other time. apply
# and verify report it as a remaining task, except in a scheduled check.
defer_for_upgrade() {
    is_step_deferred || return 1
    if [ "$call" != check ] && [ -z "${watching:-}" ]; then
        report_task --fault "upgrade.deferred|thing=$1" "$1" 'TODO by hand: finish the upgrade, then run apply again'
    else
        point ok "$1" 'SKIP an upgrade is under way; the first apply after it handles this difference'
        deferred_changes=$((deferred_changes + 1))
    fi
}

# is_judged_here: returns whether this run changes the step's objects or verifies them, and does not skip them.
is_judged_here() {
    if is_step_deferred; then return 1; fi
    [ -n "$makes" ] || [ "$call" = verify ]
}

# is_made_here: returns whether this run handles a difference in $thing, and otherwise reports it as skipped. verify
# handles it on every node.
is_made_here() {
    if defer_for_upgrade "${thing:?}"; then return 1; fi
    if [ "$call" != verify ] && [ -z "$makes" ]; then
        point ok "$thing" "SKIP not as described; apply the script of $maker, or this one with --only $step"
        others_changes=$((others_changes + 1))
        return 1
    fi
    if [ "$call" = apply ]; then stop_without_quorum; fi
}

# change_thing COMMAND...: handles a difference in $thing, which the command fixes. Succeeds only if it has run the
# command.
change_thing() {
    is_made_here || return 1
    thing_ran=$(decode_escapes "$(as_typed "$@")") thing_lacks=$(decode_escapes "$thing_lacks") thing_had=$thing_lacks
    if has_watched_secrets "$thing_lacks"; then thing_lacks=$(add_checksum "$thing_lacks" "${thing_differs:-}"); fi
    # A command with hidden values must not be offered for pasting.
    thing_fix=$thing_ran
    if [ -n "${hidden_options:-}" ]; then thing_fix="sh $again apply --only $step"; fi
    differs --fault "thing.differs|command=$thing_fix" "$thing is missing or differs from the description; to fix: $thing_fix" \
        "$thing" "run $thing_ran" "$thing_lacks" run_in_cluster "$@"
    [ "$call" = apply ]
}

# plan_after_secret COMMAND...: adds the changes of a step's command to a plan, as those that wait for a secret.
plan_after_secret() {
    change_marks="$change_marks needs-secret"
    conditionally "$@"
    change_marks=${change_marks% needs-secret}
}

# describe_run_in_cluster COMMAND...: describes a change of $thing, for a plan. If $changed_object names it, the change
# is identified by its old and new values. If the old ones are unknown, all described values are listed.
# $thing_details has further lines. With $removed_part, the change counts as that removal, with $removal_effect.
describe_run_in_cluster() {
    if [ -n "${removed_part:-}" ]; then
        printf 'removal %s\n' "$removed_part"
        print_effect 1 "$removal_effect"
        # Only the commands of other changes are examined for their marks.
        case $removed_part in sdn/*) printf 'mark interrupts %s\n' "$thing_ran" ;; esac
    elif [ -z "${changed_object:-}" ]; then
        printf 'command %s\n' "$1"
    else
        printf 'object %s\n' "$changed_object"
    fi
    if [ -n "${has_unknown_values:-}" ]; then
        printf 'mark unknown\n'
        change_difference=$(decode_escapes "$(list_described_values)")
    fi
    printf 'run %s\n' "$thing_ran"
    print_change_difference
    if [ -n "${thing_details:-}" ]; then printf '%s\n' "$thing_details"; fi
}

# list_described_values: prints "+KEY=VALUE" for each key in $thing_words. Several values are joined by commas.
list_described_values() {
    printf '%s\n' "${thing_words:-}" | awk '
        at = index($0, "=") {
            key = substr($0, 1, at)
            if (key in values) values[key] = values[key] ","; else keys[++count] = key
            values[key] = values[key] substr($0, at + 1)
        }
        END { for (i = 1; i <= count; i++) print "+" keys[i] values[keys[i]] }'
}

# make_so [--fault ID TEXT] TEST COMMAND...: runs the command for $thing unless the test succeeds. TEST is a function
# name, or "is_false FUNCTION". TEXT replaces the general failure text of verify.
make_so() {
    if [ "$1" = --fault ]; then
        # shellcheck disable=SC2086 # split into words on purpose
        if [ "$call" = verify ] && ! $4; then failed "$1" "$2" "$3" && return 0; fi
        shift 3
    fi
    so_test=$1 thing_lacks=''
    shift
    if $so_test; then
        same "$thing"
        if is_cluster_state_unknown; then conditionally change_thing "$@"; fi
    elif change_thing "$@"; then
        # shellcheck disable=SC2086 # split into words on purpose
        report_outcome $so_test
    fi
}

# is_false COMMAND...: returns whether the command fails.
is_false() {
    ! "$@"
}

# report_outcome COMMAND...: reports the change of $thing as done if the command succeeds, and otherwise as failed.
report_outcome() {
    if "$@"; then
        changed "$thing" "run $thing_ran"
        detail diff "$thing_had"
    else
        failed --fault "thing.unchanged|thing=$thing" "$thing could not be created or changed" said "$run_output" \
            found "$(decode_escapes "$thing_lacks")" help "The Proxmox VE configuration does not show the change after: $thing_ran. Fix the cause, then run apply again. Completed changes are kept."
    fi
}

# list_failing_nodes COMMAND [STATUS]: prints the members on which the command fails. An exit with STATUS does not count
# as a failure; ssh uses 255 for an unreachable node. A run that changes nothing tests only this node.
list_failing_nodes() {
    sh -c "$1" >/dev/null 2>&1 || printf '%s ' "$node"
    if [ "$call" != apply ] || [ -z "$makes" ]; then return 0; fi
    look_member
    for other in $other_nodes; do
        if ! is_word "${other%%=*}" "$member_nodes"; then continue; fi
        try_query ssh_to "$other" "$1" >/dev/null
        case $? in 0 | "${2:-}") ;; *) printf '%s ' "${other%%=*}" ;; esac
    done
}

# --- State-changing functions for cluster-wide settings

# run_in_cluster COMMAND...: runs a Proxmox VE command, through $thing_by if it needs a secret. Its exit status is
# unreliable, so the caller reads the configuration again and reports the result.
run_in_cluster() {
    run "$thing" "${thing_by:-in_utf8}" "$@"
    differs_how='' differs_shown=''
}

# in_utf8 COMMAND...: runs the command in a UTF-8 locale, with %XX escapes decoded. Scripts contain escapes because not
# every shell can read other characters. In comments and names any escape is decoded, elsewhere only non-ASCII ones. In
# the C locale Proxmox VE would lose those characters. Each "--KEY (hidden)" gets its value from $hidden_options.
in_utf8() {
    # A hidden value may be a secret, which stays out of a batch.
    if [ -n "${batch_runner:-}" ] && [ -z "${hidden_options:-}" ]; then
        "$batch_runner" "$@"
    else
        run_decoded '' "$@"
    fi
}

# run_decoded PERL COMMAND...: does the work of in_utf8. The Perl code runs first, with the decoded words in @ARGV.
run_decoded() {
    read_utf8_locale
    perl_before_exec=$1
    shift
    # shellcheck disable=SC2016 # for perl
    hidden=${hidden_options:-} env LC_ALL="$utf8_locale" perl -e '
        my %hidden;
        for (split /\n/, delete $ENV{hidden}) { push @{$hidden{$1}}, $2 if /^(\S+) (.*)/ }
        for (1 .. $#ARGV) {
            $ARGV[$_] = shift @{$hidden{$ARGV[$_ - 1]}} if $ARGV[$_] eq "(hidden)" && $hidden{$ARGV[$_ - 1]};
            if ($ARGV[$_ - 1] =~ /^--(comment|firstname|lastname|description)$/) {
                $ARGV[$_] =~ s/%([0-9A-F]{2})/chr(hex($1))/ge;
            } elsif ($ARGV[$_] !~ /^https?:/) {
                $ARGV[$_] =~ s/%([89A-F][0-9A-F])/chr(hex($1))/ge;
            }
        }' -e "$perl_before_exec;" -e 'exec { $ARGV[0] } @ARGV or exit 127' "$@"
}

# read_utf8_locale: sets $utf8_locale to a UTF-8 locale of this node.
read_utf8_locale() {
    utf8_locale=${utf8_locale:-$(locale -a | grep -i -m 1 -e 'utf-*8')}
}

