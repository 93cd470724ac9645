# --- Pending SDN changes: the description's own, and the drafts of other administrators
#
# A change is pending until an activation copies it to .running-config. $described_sdn has a line "OBJECT OPTION..." for
# each described object. $sdn_changes has a line "own NAME" or "draft NAME" for each pending change.
{!# In $tap, $awk_tap calls a result a "point"; one that is not ok is a pending change of the object TapText. #!}

# shellcheck disable=SC2016 # awk text
awk_sdn_changes={{ awk("collections/sdn_changes") }}

# find_sdn_changes: sets $sdn_changes, and $sdn_drafts to the drafts' names.
find_sdn_changes() {
    sdn_changes=$(list_changed_sdn_objects && list_other_changed_sdn_files)
    sdn_drafts=$(printf '%s\n' "$sdn_changes" | sed -n 's/^draft //p' | sort | paste -s -d ' ' -)
}

# is_custom_sdn: returns whether a custom step changes the SDN, or replaces the step "sdn". Its changes look like
# drafts, so their activation needs consent.
is_custom_sdn() {
    case $step in site-*) return 0 ;; esac
    [ -z "${described_sdn:-}" ] && is_word sdn "$step_names"
}

# list_changed_sdn_objects: prints the lines of $sdn_changes for controllers, zones, VNets and subnets.
list_changed_sdn_objects() {
    {
        printf '%s\n' "${described_sdn:-}" | sed 's/^/described /'
        read_described_lines object | sed 's/^/applied /'
        # Only the first node knows the exceptions.
        if has_described_objects; then
            printf '%s\n' "$described_objects" | grep -e '^except '
            for exclusive_kind in ${exclusive_kinds:-}; do printf 'exclusive %s\n' "$exclusive_kind"; done
        fi
        for sdn_file in sdn/controllers.cfg sdn/zones.cfg sdn/vnets.cfg sdn/subnets.cfg; do
            # The times are whole seconds, so an equal one proves nothing.
            if [ -n "$(find /etc/pve/sdn/.running-config -newer "/etc/pve/$sdn_file" 2>/dev/null)" ]; then continue; fi
            printf 'file %s\n' "$sdn_file"
            read_sections "/etc/pve/$sdn_file" | sed 's/^/section /'
        done
        read_json /etc/pve/sdn/.running-config
    } | awk "$awk_object_names$awk_sdn_changes"
}

# list_other_changed_sdn_files: prints "draft FILE" for changed objects that no description can have, such as fabrics.
# IPAM and DNS settings need no activation (compile_running_cfg in PVE::Network::SDN).
list_other_changed_sdn_files() {
    if [ -e /etc/pve/sdn/.running-config ]; then
        query_tree /etc/pve/sdn -name '*.cfg' -newer /etc/pve/sdn/.running-config
    else
        query_tree /etc/pve/sdn -name '*.cfg' -size +0
    fi | sed -E '/\/(controllers|zones|vnets|subnets|ipams|dns)[.]cfg$/d; s|.*/|draft sdn/|'
}

# is_sdn_pending: returns whether a change of the description waits for the activation, including one that check has
# just listed. Call find_sdn_changes first.
is_sdn_pending() {
    case $line_break$sdn_changes in *"${line_break}own "*) return 0 ;; esac
    if [ -n "$sdn_drafts" ] && is_custom_sdn; then return 0; fi
    [ "$call" = check ] && printf '%s' "$tap" | awk "$awk_tap"'
        TapKind == "point" && TapStep == "sdn" && !TapIsOk && TapText !~ /^sdn\/(ipams|dns)[.]/ { found = 1 }
        END { exit !found }'
}

# has_planned_sdn_changes: returns whether the plan changes or removes an object that needs the activation.
has_planned_sdn_changes() {
    filter_recorded_changes
    sdn_change_pattern='(sdn|exclusive) [a-z]+ sdn/(controllers|zones|vnets|subnets)[.]'
    if is_custom_sdn; then sdn_change_pattern="(sdn|$step) |$sdn_change_pattern"; fi
    printf '%s\n' "$planned_changes" 2>/dev/null | grep -q -E -e "^change ($sdn_change_pattern)"
}

# note_sdn_drafts: names the drafts, unless an activation will.
note_sdn_drafts() {
    if [ -z "$sdn_drafts" ] || [ -z "$makes" ] || is_sdn_pending || has_planned_sdn_changes; then return 0; fi
    note "also: "{{ m("sdn.drafts", names=v("$sdn_drafts")) }}
}

# can_activate_drafts: fails if there are drafts and no consent, and reports that.
can_activate_drafts() {
    if [ -z "$sdn_drafts" ]; then return 0; fi
    request_consent sdn/draft-status {{ m("sdn.drafts_activated", names=v("$sdn_drafts")) }} {{ fault("sdn.drafts_withheld") }} \
        found "$sdn_drafts" help {{ m("sdn.drafts_withheld_do", maker=v("$maker")) }}
}

# activate_sdn: handles the activation on all nodes. With drafts it is a removal. That lists them, so a plan covers no
# later one, but stays valid if they are withdrawn.
activate_sdn() {
    thing_lacks=$(for sdn_draft in $sdn_drafts; do printf '+%s\n' "$sdn_draft"; done)
    if is_custom_sdn; then
        # No plan can name what the step has yet to create. Other drafts were compared before the run's first change.
        if is_applying; then thing_lacks=''; fi
        activate_sdn_drafts {{ m("sdn.custom_activated", names=v("${sdn_drafts:--}")) }}
    elif [ -n "$sdn_drafts" ] || is_planned_removal sdn/draft-status; then
        activate_sdn_drafts {{ m("sdn.drafts_activated", names=v("$sdn_drafts")) }}
    else
        change_thing pvesh set /cluster/sdn
    fi
}

# activate_sdn_drafts EFFECT: handles the activation as a removal.
activate_sdn_drafts() {
    removed_part=sdn/draft-status removal_effect=$1
    irreversible change_thing pvesh set /cluster/sdn
    activation_status=$?
    removed_part=''
    return "$activation_status"
}
