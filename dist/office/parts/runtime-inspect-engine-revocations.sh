# --- Revocations that a refused run holds up

# note_revocation NODE|'': marks the next result of check as a revocation, which may need a plan on NODE.
note_revocation() {
    if [ "$call" = check ]; then note "revocation:${1:+ $1}"; fi
}

# report_pending_revocations: gives the command for each step that would revoke access, and can run on its own.
report_pending_revocations() {
    if [ "$call" = verify ] || [ -n "$only$plan_from" ] || [ ! -f "$script_file" ]; then return 0; fi
    if may_be_for_other_site; then return 0; fi
    for revoking_step in $step_names; do
        case $revoking_step in accounts | root-keys | bundle | access | exclusive) ;; *) continue ;; esac
        set -- --only "$revoking_step" ${take_back:+--take-back}
        planning_node=$(/bin/sh "$script_file" check --tap "$@" </dev/null 2>/dev/null 8>&- 9>&- | find_revocation) ||
            continue
        revoking_script=$again revoking_command="sh $again apply $*"
        if [ -n "$planning_node" ]; then
            if [ "$planning_node" != "$node" ]; then revoking_script=$planning_node.sh; fi
            revoking_command="sh $revoking_script plan revoke.plan $*; sh $revoking_script apply --plan revoke.plan $*"
        fi
        # pvegen reads the step from the start of the text.
        report_task --fault need.revocation "$revoking_step: "'access that the description has withdrawn still works' \
            "TODO by hand: ""to revoke it now, run: $revoking_command"
    done
}

# may_be_for_other_site: returns whether this node lacks its described address. The script of another site with the
# same names would take this site's administrators for deleted ones.
may_be_for_other_site() {
    [ -n "${node_address:-}" ] && [ -z "$(ip -o address show to "$node_address" 2>/dev/null)" ]
}

# find_revocation <CHECK-OUTPUT: returns whether it has a marked revocation, or restricts a user, token or role. Prints
# the node whose plan is needed, if any.
find_revocation() {
    awk "$awk_tap"'
        function restricts(key, old, new,    items, i) {
            if (key == "expire") return new + 0 > 0 && (old + 0 == 0 || new + 0 < old + 0)
            for (i = key ~ /^(groups|privs)$/ ? split(old, items, ",") : 0; i > 0; i--)
                if (!index("," new ",", "," items[i] ",")) return 1
            return (key "=" new) ~ /^(enable=0|privsep=1)$/
        }
        TapKind == "note" && sub(/^revocation: ?/, "", TapText) { is_found = 1; if (TapText != "") node = TapText }
        TapKind == "detail" && TapStep == "access" && split(substr(TapText, 2), option, "=") == 2 {
            if (TapText ~ /^-/) before = option[2]
            else if (restricts(option[1], before, option[2])) is_found = 1
        }
        END { print node; exit !is_found }'
}

