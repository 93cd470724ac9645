# --- Outages: a node is offline, a corosync link is down, or quorum is lost. The description is not at fault.

# mark_outages <FINDINGS: prints the findings, outages with the KIND "outage" and with the fault in place of WHAT.
# Only the report uses this text: WHAT identifies a stored finding, also one that an earlier version has accepted.
mark_outages() {
    awk -F '\t' -v OFS='\t' -v other_nodes="$other_nodes" \
        -v node_up={{ m("watch.up", name="@NODE@") }} -v node_offline={{ m("watch.offline", name="@NODE@") }} \
        -v links_work={{ m("links.work") }} -v link_down={{ m("watch.link_down", link="@LINK@", name="@NODE@") }} \
        -v has_quorum={{ m("cluster.in_quorum", node=v("$node"), cluster=v("$cluster")) }} \
        -v no_quorum={{ m("watch.no_quorum", node=v("$node")) }} -v no_quorum_help={{ m("watch.no_quorum_do") }} '
        function fill(text, name, link) {
            gsub(/@NODE@/, name, text)
            gsub(/@LINK@/, link, text)
            return text
        }
        # links_work finds "pve2: link 1; pve3: link 1".
        function describe_links(found,    count, i, links, parts, text) {
            count = split(found, links, "; ")
            for (i = 1; i <= count; i++) {
                split(links[i], parts, ": link ")
                text = text (i > 1 ? ", " : "") fill(link_down, parts[1], parts[2])
            }
            return text
        }
        function mark(fault) { $4 = fault; $6 = ""; $8 = "outage" }
        BEGIN {
            gsub(/=[^ ]*/, "", other_nodes)
            count = split(other_nodes, names, " ")
            for (i = 1; i <= count; i++) offline[fill(node_up, names[i])] = fill(node_offline, names[i])
        }
        $2 == "gone" { print; next }
        $4 in offline { mark(offline[$4]) }
        $4 == links_work && $6 ~ /^[^ ]+: link [0-9]/ { mark(describe_links($6)) }
        $4 == has_quorum && $6 ~ /"quorate":0/ { mark(no_quorum); $7 = no_quorum_help }
        NF { print }'
}

# summarize_outages <MARKED-FINDINGS: prints the first three outages on one line, for the subject of a mail.
summarize_outages() {
    awk -F '\t' '$8 == "outage" { print $4 }' | paste -s -d , - | sed -E 's/, ?/, /g; s/^(([^,]*, ){3}).*/\1.../'
}
