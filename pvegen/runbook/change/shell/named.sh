# list_node_references NODE: prints a command for each storage, HA group and HA rule that is restricted to the node.
list_node_references() {
    for kind in storage:storage.cfg group:ha/groups.cfg rule:ha/rules.cfg; do
        read_sections "/etc/pve/${kind#*:}" | awk -v node="$1" -v kind="${kind%:*}" '
            $3 == "nodes" {
                id = $1; type = $2; count = split($4, names, ","); rest = ""
                for (i = 1; i <= count; i++) if (names[i] !~ "^" node "(:|$)") rest = rest (rest == "" ? "" : ",") names[i]
                if (rest == $4) next
                if (kind == "storage") print "pvesm " (rest == "" ? "remove " id : "set " id " --nodes " rest)
                if (kind == "group") print "ha-manager " (rest == "" ? "groupremove " id : "groupset " id " --nodes " rest)
                if (kind == "rule") print "ha-manager rules " (rest == "" ? "remove " id : "set " type " " id " --nodes " rest)
            }'
    done
}
is_done_named() {
    [ -z "$(list_node_references "$1")" ]
}
# The removal of a storage is not offered until its keys are saved.
list_blockers_named() {
    list_node_references "$1" | while read -r command; do
        unsaved=''
        case $command in 'pvesm remove '*) unsaved=$(explain_unsaved_keys "${command##* }") ;; esac
        printf '%s\n' "${unsaved:-$command}"
    done
}
