# --- Outages: a node is offline, a link is down, quorum is lost, or a disk has a fault. None of these is drift.

# mark_outages <FINDINGS: prints the findings. An outage gets the KIND "outage", and a text that is short and specific.
mark_outages() {
    awk -F '\t' -v OFS='\t' -v node_offline={{ m("watch.offline", name="@NODE@") }} \
        -v link_down={{ m("watch.link_down", link="@LINK@", name="@NODE@") }} \
        -v no_quorum={{ m("watch.no_quorum", node=v("$node")) }} -v no_quorum_help={{ m("watch.no_quorum_do") }} \
        -v not_quorate={{ m("cluster.not_quorate") }} "$awk_finding_fields$awk_members"'
        function fill(text, name, link) {
            gsub(/@NODE@/, name, text)
            gsub(/@LINK@/, link, text)
            return text
        }
        # are_links_up finds "pve2: link 1; pve3: link 1".
        function describe_links(found,    count, i, links, parts, text) {
            count = split(found, links, "; ")
            for (i = 1; i <= count; i++) {
                split(links[i], parts, ": link ")
                text = text (i > 1 ? ", " : "") fill(link_down, parts[1], parts[2])
            }
            return text
        }
        # Findings stored up to pvegen 0.15.0 have the text of /etc/pve/.members.
        function is_lost_quorum(found) {
            return index(found, not_quorate) == 1 || format_members(found) ~ /(^|\n)cluster [^ ]+ 0/
        }
        function mark(fault) { $TEXT = fault; $FOUND = ""; $KIND = "outage" }
        $ID ~ /^watch[.]up[|]/ { mark(fill(node_offline, substr($ID, index($ID, "=") + 1))) }
        $ID == "links.work" && $FOUND ~ /^[^ ]+: link [0-9]/ { mark(describe_links($FOUND)) }
        $ID ~ /^cluster[.]in_quorum[|]/ && is_lost_quorum($FOUND) {
            mark(no_quorum)
            $HELP = no_quorum_help
        }
        $STEP == "health" || $ID ~ /^health[.]/ { $KIND = "outage" }
        NF { print }'
}

# summarize_outages <MARKED-FINDINGS: prints the first three outages on one line, for the subject of a mail.
summarize_outages() {
    awk -F '\t' "$awk_finding_fields"'$KIND == "outage" { print $TEXT }' |
        paste -s -d , - | sed -E 's/, ?/, /g; s/^(([^,]*, ){3}).*/\1.../'
}
