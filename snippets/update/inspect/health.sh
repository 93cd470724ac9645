# Comparing verify before and after an update. The earlier failures are notes, lines of the lock file; the note
# "format 2" shows that the update has begun. A failure's ID is its message key, with "|" before each value.
{!# The patterns below match message keys, such as watch.up, from the messages.toml files. $state is "KIND TEXT" for
    what this node needs, and $kind its first word. $oldest_major is the lowest described Proxmox VE version. #!}

{!# verify prints TAP, which $awk_tap parses. For a test result, TapKind is "point", TapIsOk says whether it has
    passed, and TapDirective is "TODO" for a pending task. TapStep, TapText and TapId are its step, message and ID. #!}
# list_verify_failures [SCRIPT]: runs the node's own script, by default that of select_node_script. Prints "STEP: TEXT"
# for each failure, followed by a tab and "STEP: ID" if it has an ID. The value that a check has found is no part of the
# last field, because the update may change it.
list_verify_failures() {
    verified_script=${1:-$node_script}
    if [ ! -r "$verified_script" ]; then
        say "Warning: $verified_script is missing, so this node is not verified. Copy it beside update.sh." >&2
        return 0
    fi
    say_as progress "Running: sh $verified_script verify" >&2
    report=$(sh "$verified_script" verify </dev/null 2>&1) && return 0
    say "$report" | awk "$awk_tap"'
        TapKind == "point" && !TapIsOk && TapDirective != "TODO" {
            sub(/; found: .*/, "", TapText)
            sub(/([|]found=|; found: ).*/, "", TapId)
            # The text of a requirement begins with the name of its step.
            prefix = TapStep ": " (TapStep == "requirements" ? substr(TapText, 1, index(TapText, ": ") + 1) : "")
            print TapStep ": " TapText (TapId == "" ? "" : "\t" prefix TapId)
            count++
        }
        # A complete run without failures has found only tasks or remaining access, which hold up no update.
        TapKind == "plan" { is_complete = 1 }
        END { if (!count && !is_complete) print "verify: " $0 }'
}

# list_earlier_failures: prints the failures that this update has not caused. They are determined once, at its start.
list_earlier_failures() {
    if has_note 'format 2'; then
        list_notes failure
    elif [ "$kind" = upgrade ]; then
        # The upgrade itself has to set up the described repositories.
        list_verify_failures | grep -v '^packages: '
    else
        list_verify_failures
    fi
}

# list_failure_warnings FAILURES: prints a warning for each distinct one. Two checks of one file may have the same text.
list_failure_warnings() {
    say "$1" | drop_expected_failures |
        awk -F '\t' '!is_printed[$1]++ { print "Warning: this check already fails before the update: " $1 }'
}

# drop_expected_failures: until the upgrade, a node lacks the described release and its repositories, and the cluster
# lacks the objects that were rewritten for that release, such as roles and HA rules.
drop_expected_failures() {
    awk -v is_older="$(($(get_major_version) < oldest_major))" '
        is_older && /^(requirements|packages): |\t[a-z-]+: (thing[.]differs|ha[.]groups)([|]|$)/ { next }
        # This script handles offline members itself. One that was offline during verify may be back by now.
        /\t[a-z]+: watch[.]up[|]/ { next }
        # The DNS or time server may be a guest that has yet to start. return_guests reports HA guests that stay off.
        /\t[a-z-]+: (net[.]nameserver_responds|peers[.]clock|ha[.]error)([|]|$)/ { next }
        # These tasks concern the description, and arise whenever a guest is deleted or moves.
        /\t[a-z]+: (guest[.][a-z_]+|replication[.][a-z_]+_target|ha[.](suspended|no_[a-z_]+))([|]|$)/ { next }
        # This run is what reboots the node.
        /\t(kernel|files): kernel[.]reboot([|]|$)/ { next }
{% if kernel_pins %}
        # This run is what installs the series.
        /\tkernel: pin[.]no_series[|]/ { next }
{% endif %}
        # This run is what finishes the upgrade.
        /\trequirements: [a-z-]+: upgrade[.]overdue$/ { next }
        NF'
}

# drop_noted_failures <FAILURES: prints those that the update lock does not list as failing before the update.
drop_noted_failures() {
    noted=$(list_notes failure | sed 's/.*\t//') awk -F '\t' '!index("\n" ENVIRON["noted"] "\n", "\n" $NF "\n")'
}

# shellcheck disable=SC2016 # awk text
awk_vzdump_defaults={{ awk("jobs/vzdump_defaults") }}

# list_backup_storages: prints the storages that the backup jobs name, and this node's default one.
list_backup_storages() {
    { query_file /etc/pve/jobs.cfg && echo && list_cron_jobs; } |
        awk -v Defaults=/etc/vzdump.conf "$awk_vzdump_defaults$awk_sections"'
            SectionType == "vzdump" && Key == "storage" { print Value }
            END { print (sub(/^storage=/, "", DefaultTarget) ? DefaultTarget : "local") }'
}

# require_no_new_failures: fails on what the update broke. A node that is offline is not the fault of the update.
require_no_new_failures() {
    failures=$(list_verify_failures | drop_expected_failures)
    # A job can fail because the node was away, and recovers only at its next run. Its storage may be a guest.
    job_failure='backup[.](last_run|stalled|missing_guest)|storage[.][a-z]+_target|replication[.]last_runs'
    job_failure="[[:blank:]][a-z-]+: ($job_failure)[|]"
    # The steps that describe or use such a storage report it too.
    job_storage='[[:blank:]][a-z-]+: (storage[.]active|copy[.]storage|download[.]unavailable[|].*)[|]id='
    job_storage="$job_storage($(list_backup_storages | paste -s -d '|' -))\$"
    # Another run, such as "pvegen secret" with an edited description, may have recorded its build in the meantime.
    other_build='[[:blank:]]requirements: [a-z-]+: build[.](other|unrecorded)([|]|$)'
    # The node works until its next boot, which "reboot" refuses.
    old_zfs='[[:blank:]]requirements: kernel: pin[.]old_zfs[|]'
    # Keeping the guests off would fix none of these, and one of the guests may serve the time or the inactive storage.
    health_fault='[[:blank:]][a-z]+: (health[.](ha_[a-z_]+|mtu|inactive|reserved|time)|path[.]web)([|]|$)'
    # A guest that cannot start must not keep the others away.
    failed_guest='[[:blank:]]health: health[.]guest_start[|]'
    # Jobs and notifications are often paused for an update.
    pause='[[:blank:]][a-z]+: thing[.]disabled[|]'
    tolerated="$pause|$health_fault|$failed_guest|$job_failure|$job_storage|$other_build|$old_zfs"
    say "$failures" | grep -E -e "$tolerated" | cut -f 1 | sed 's/^/Warning: /'
    failures=$(say "$failures" | grep -v -E -e "$tolerated" | drop_noted_failures)
    for offline in $(list_offline_nodes); do
        failures=$(say "$failures" | grep -v -w -e "$offline" -e '^ceph' -e 'health: ceph')
    done
    [ -n "$failures" ] || return 0
    say "These checks passed before the update of $here, and fail now:" >&2
    say "$failures" | cut -f 1 | sed 's/^/  /' >&2
    fail "For details and fixes: sh $node_script verify" '' "Then run: $(format_command back)" \
        "To finish the update of this node anyway: $(format_command 'back force')"
}

# list_pending_network_changes: prints a warning for each change that the next boot would activate.
list_pending_network_changes() {
    # pvenetcommit.service
    pending=/etc/network/interfaces.new
    if [ -e "$pending" ] && ! cmp -s "$pending" "${pending%.new}"; then
        say "Warning: a reboot activates the pending network changes. See: diff ${pending%.new} $pending"
    fi
    # pve-sdn-commit.service
    if [ "$(get_major_version)" -ge 8 ] && has_pending_sdn_changes; then
        say 'Warning: from Proxmox VE 8.4.9 on, a reboot activates the pending SDN changes. See Datacenter > SDN.'
    fi
}

# has_pending_sdn_changes: applying the SDN writes .running-config (commit_config in PVE::Network::SDN).
has_pending_sdn_changes() {
    if [ -e /etc/pve/sdn/.running-config ]; then
        set -- -newer /etc/pve/sdn/.running-config
    else
        set -- -size +0
    fi
    # Other files of this directory, such as ipams.cfg, take effect at once.
    query_tree /etc/pve/sdn -name '*.cfg' "$@" | grep -q -E '/(zones|vnets|subnets|controllers|fabrics)[.]cfg$'
}

# confirm_warnings WARNINGS: shows them, and asks unless all of them were confirmed earlier in this update.
confirm_warnings() {
    [ -n "$1" ] || return 0
    say "$1"
    if say "$1" | grep -q -v -x -F -e "$(list_notes confirmed)"; then
        confirm 'Read the warnings above.'
    fi
}

confirm_unfinished_installation() {
    say "The update of $here is incomplete: ${state#* }." \
        'Do not reboot this node before that is fixed. A new kernel may lack its initramfs or its drivers.'
    confirm 'The guests will return to it.'
}
