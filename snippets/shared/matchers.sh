# Notification matchers. From Proxmox VE 9.3 on, their dialog replaces the options match-*, mode and invert-match by one
# expression in JSON (Proxmox.panel.NotificationMatchExpressionEditPanel).

# convert_matcher_expression <JSON: prints the equivalent options as "KEY VALUE". It fails if there are none, as for
# nested groups. awk gets lines such as "/not/any-of/0/match/type severity", in which 0 numbers the rule.
convert_matcher_expression() {
    flatten_json | awk '
        function format_rule(rule,    type, field) {
            type = value[rule, "type"]
            field = value[rule, "field"]
            if (type == "severity") return "match-severity " value[rule, "severities"]
            if (type == "calendar") return "match-calendar " value[rule, "schedule"]
            if (type != "field") exit 1
            if ((rule, "regex") in value) return "match-field regex:" field "=" value[rule, "regex"]
            return "match-field exact:" field "=" value[rule, "values"]
        }
        { text = substr($0, length($1) + 2) }
        sub(/^\/not\//, "/") { is_inverted = 1 }
        $0 == "/constant false" { is_inverted = !is_inverted }
        $1 == "/constant" { next }
        /^\/any-of\// { is_any = 1 }
        /^\/match\// { $0 = "/all-of/0" $0 }
        !/^\/(all|any)-of\/[0-9]+\/match\/(type|field|regex|schedule|(values|severities)\/[0-9]+) / { is_other = 1 }
        {
            split($1, path, "/")
            count = path[3] + 1
            if ((count, path[5]) in value) text = value[count, path[5]] "," text
            value[count, path[5]] = text
        }
        END {
            if (is_other || NR == 0) exit 1
            for (number = 1; number <= count; number++) print format_rule(number)
            if (is_any) print "mode any"
            if (is_inverted) print "invert-match true"
        }'
}

# print_notifications_config: prints notifications.cfg, with those options for each expression that has them.
print_notifications_config() {
    [ -r /etc/pve/notifications.cfg ] || return 0
    awk 1 /etc/pve/notifications.cfg | while IFS= read -r config_line; do
        case $config_line in
            '	expression '*)
                if converted_options=$(printf '%s\n' "$config_line" | convert_matcher_expression); then
                    printf '%s\n' "$converted_options" | awk 'NF { print "\t" $0 }'
                    continue
                fi
                ;;
            *) ;;
        esac
        printf '%s\n' "$config_line"
    done
}
