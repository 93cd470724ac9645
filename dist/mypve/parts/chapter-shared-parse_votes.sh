# ---------------------------------------------------------------------------
# CHAPTER shared-parse_votes 089639fedff5016823a4768a11e673b6876bf2c0a85e2cf891302de1969e3a01

# parse_votes <STATUS: reads the output of "corosync-quorumtool -s" or "pvecm status". It prints "expected VOTES",
# "total VOTES", "quorum VOTES", "own VOTES FLAGS" and, if there is one, "qdevice VOTES". FLAGS are those of this node's
# connection to the QDevice, such as A,V,NMW, or "-" (display_nodes_data in corosync-quorumtool.c).
parse_votes() {
    awk '
        /^Expected votes:/ { print "expected", $3 }
        /^Total votes:/ { print "total", $3 }
        /^Quorum:/ { print "quorum", $2 }
        $NF == "(local)" { print "own", $2, ($3 ~ /^(N?A,N?V,N?MW|NR)$/ ? $3 : "-") }
        $1 ~ /^0(x0+)?$/ && $3 == "Qdevice" { print "qdevice", $2 }'
}

