# --- Reports on undescribed firewall objects and options
# The findings are records of the last merge (firewall/merge.awk). $maker is the first node, which changes the cluster's
# objects. If $is_removing is set, the change itself has reported the removals.
{!# "point" prints one result. The kinds of findings are:
      undescribed  an object that is to be removed
      used         such an object that stays, because something else refers to it
      precedes     an undescribed rule that takes effect before a described one
      overrides    such a rule that may also decide differently on the same packets
      extra        an undescribed member of the management IP set
      origin       an object that pvegen has not created #!}

# report_firewall_findings: reports the undescribed objects that are still there.
report_firewall_findings() {
    if [ -z "$is_removing" ]; then for_each_line report_firewall_removal "$(list_firewall_records undescribed)"; fi
    for_each_line report_used_firewall_object "$(list_firewall_records used)"
    for_each_line report_overriding_rule "$(list_firewall_records overrides)"
    if [ "$call" != verify ] && [ "$node" = "$maker" ]; then
        firewall_origins=$(list_firewall_records origin)
        for_each_line report_foreign_comment "$(list_firewall_records foreign-comment)"
    fi
    if [ "$call" != verify ]; then return 0; fi
    for_each_line report_preceding_rule "$(list_firewall_records precedes)"
    others=$(list_firewall_records extra | tr '\n' ' ')
    if [ -n "$others" ]; then note "also: "{{ m("firewall.others", networks=v("${others% }")) }}; fi
}

# report_firewall_removal NAME: reports an object that only a plan of the first node removes.
report_firewall_removal() {
    if defer_for_upgrade "$1"; then return 0; fi
    if [ "$call" != verify ] && [ "$node" != "$maker" ]; then
        point ok "$1" {{ m("exclusive.of_other", maker=v("$maker")) }}
        others_changes=$((others_changes + 1))
    elif [ "$call" = check ]; then
        request_firewall_removal "$1"
    else
        report_undescribed_object "$1" "$maker"
    fi
}

# report_used_firewall_object NAME: reports an undescribed object that cannot be removed.
report_used_firewall_object() {
    note_blocked_removal "$1"
    if [ "$call" = verify ]; then
        failed {{ fault("exclusive.undescribed", thing=v("$1")) }} help {{ m("firewall.used") }}
    elif [ "$node" = "$maker" ]; then
        point 'not ok' "$1" "TODO by hand: "{{ m("firewall.used") }}
    fi
}

# report_foreign_comment NAME: names an object whose deleted comment stays.
report_foreign_comment() {
    note_warning {{ m("thing.foreign_value", option="comment", thing=v("$1")) }}
}

# report_overriding_rule NAME: reports an undescribed rule that may defeat a described one.
report_overriding_rule() {
    if [ "$call" = verify ]; then
        failed {{ fault("firewall.overrides", rule=v("$1")) }} help {{ m("firewall.overrides_do") }}
    else
        report_preceding_rule "$1"
    fi
}

# report_preceding_rule NAME: names an undescribed rule that takes effect before a described one.
report_preceding_rule() {
    note "also: "{{ m("firewall.precedes", rule=v("$1")) }}
}

{!# $enabled is the present option "enable". $new_enable is empty unless the description requires another value. #!}
# verify_firewall_is_effective: fails if an option that the description omits leaves this node unfiltered.
verify_firewall_is_effective() {
    if [ "$enabled" = 0 ] && [ -z "$new_enable" ]; then
        failed {{ fault("firewall.disabled") }} help {{ m("firewall.option_do", wanted="enable = true", found="enable = false", table="[firewall]") }}
    fi
    if is_undescribed_option cluster policy_in ACCEPT; then
        failed {{ fault("firewall.accepts") }} help {{ m("firewall.option_do", wanted='policy_in = "DROP"', found='policy_in = "ACCEPT"', table="[firewall]") }}
    fi
    if is_undescribed_option "node/$node" enable 0; then
        failed {{ fault("firewall.host_off", node=v("$node")) }} help {{ m("firewall.option_do", wanted="enable = true", found="enable = false", table="[node.firewall]") }}
    fi
}

{!# $firewall_lines has the described lines, such as "policy_in: DROP", below headings such as "@file cluster". #!}
# is_undescribed_option FILE OPTION VALUE: returns whether the option has that value, and the description omits it.
is_undescribed_option() {
    [ "$(get_firewall_option "$1" "$2")" = "$3" ] || return 1
    printf '%s' "$firewall_lines" | awk -v file="$1" -v option="$2:" '
        $1 == "@file" { current_file = $2 }
        current_file == file && $1 == option { exit 1 }'
}
