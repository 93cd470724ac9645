# --- The receipt: the results of a run, for the workstation. It contains no diffs and no command output
#
# $receipt_file is the value of --receipt, $receipt_to the file that is written, and $tap the run's output so far.

# receipt_begin: makes the run write a receipt however it ends from here on. check writes one only with --receipt.
receipt_begin() {
    if [ -n "$receipt_file" ]; then
        # Another user could plant a file or link in such a directory.
        unsafe_paths=$(others_write "${receipt_file%/*}/." 2>&1)$(find "$receipt_file" -prune ! -type f 2>/dev/null)
        if [ -n "$unsafe_paths" ]; then
            receipt_place=$receipt_file
            receipt_file='' # do not write this refusal there either
            refuse "cannot write a receipt to $receipt_place: the directory must exist and be writable only by root, and $receipt_place must not be a link. Nothing was changed. Choose another file, such as /root/pve.receipt"
        fi
    fi
    receipt_to=$receipt_file
    case $call in apply | verify) receipt_to=${receipt_file:-/var/log/pvegen/$cluster.$call.receipt} ;; esac
    if [ -n "$receipt_to" ]; then receipt_began=$(date -u '+%s %Y-%m-%dT%H:%M:%SZ'); fi
    # A killed verify must not leave an earlier receipt that reports success.
    if [ "$call" = verify ] && [ -z "$receipt_file" ]; then forget_receipts verify; fi
}

# short_digest: reads a SHA-256 and prints its first 80 bits for typing, in characters that are hard to confuse,
# followed by a Luhn check digit.
short_digest() {
    awk '{
        for (i = 20; i > 0; i--) {
            digit = index("0123456789abcdef", substr($1, i, 1)) - 1
            value = digit * (2 - i % 2)
            sum += int(value / 16) + value % 16
            text = substr("2345679ACFHJKPRX", digit + 1, 1) (i % 5 ? "" : "-") text
        }
        print text substr("2345679ACFHJKPRX", (16 - sum % 16) % 16 + 1, 1)
    }'
}

# receipt_lines STATUS: prints the receipt without its final digest line.
receipt_lines() {
    printf '%s\n' 'pvegen-receipt 1' "cluster $cluster" "node $node" "call $call" \
        "part ${only:+only $only}${from:+from $from}" "status $1" "script $digest" \
        'pvegen 0.17.0' "target $target" "steps $step_names" "pve ${pve_version:-}" \
        "kernel $(uname -r)" "began $receipt_began" "ended $(date -u '+%s %Y-%m-%dT%H:%M:%SZ')"
    print_warned_kinds
    # The limits on the number and the length of lines keep the receipt small.
    list_dropped_objects | awk 'NF && ++count[$1] <= 100 { print substr($0, 1, 200) }'
    printf '%s' "$tap" | awk "$awk_tap"'
        TapKind == "note" && TapText ~ /^access: / && ++subjects <= 100 { print "access", substr(TapText, 9, 200) }
        TapKind == "note" && TapText ~ /^blocked: / && ++blocked <= 100 { print "blocked", substr(TapText, 10, 200) }
        TapKind == "note" && TapText ~ /^unjoined: / && !unjoined++ { print "unjoined", substr(TapText, 11, 200) }
        TapKind == "note" && TapText ~ /^request: / && ++secrets <= 100 { print "secret", substr(TapText, 10, 300) }
        TapKind == "note" && TapText ~ /^guard: (login|reverted)$/ { print "guard", substr(TapText, 8) }
        TapKind !~ /^(point|summary|bail)$/ { next }
        TapKind == "point" { $0 = "point " (TapIsOk ? "ok" : "not ok") " - " TapResult }
        # The values after the key may be long, and the ID of a custom check is free text.
        TapId ~ /^[a-z_]+[.][a-z0-9_]+([|]|$)/ { sub(/[|].*/, "", TapId); $0 = "id " TapId "\n" $0 }
        TapKind == "summary" { $0 = "step " TapStep " " (TapIsOk ? "ok" : TapDirective == "TODO" ? "waits" : "failed") }
        TapKind == "bail" { $0 = "bail " TapText }
        TapKind == "point" && (bytes += length($0) + 1) > 60000 { if (!is_cut++) print "cut"; next }
        { print }'
    if [ "$1" -ge 128 ]; then return 0; fi # after a signal, do not contact other nodes
    if [ -n "${is_pve_hanging:-}" ]; then return 0; fi
    if [ -r /etc/pve/.members ]; then printf 'members %s\n' "$(members | cut -c 1-20000)"; fi
    for other in "$node=" $other_nodes; do
        probe_node "${other%%=*}" "${other#*=}" &
    done
    wait
}

# probe_node NODE [ADDRESS]: prints how this node resolves NODE, whether NODE answers, and how far its clock is ahead.
probe_node() {
    # "getent hosts" would query DNS for IPv6 even if /etc/hosts has the name, and wait for an unreachable server.
    timeout 5 getent ahosts "$1" | awk -v name="$1" 'NR == 1 { print "name", $1, $3 ($3 == name ? "" : " " name) }'
    if [ -z "$2" ]; then return 0; fi
    reach=answers
    # Some firewalls drop IP timestamps (RFC 791), and IPv6 has none.
    if ! stamps=$(ping -c 1 -W 1 -T tsonly "$2" 2>/dev/null) && ! ping -c 1 -W 2 "$2" >/dev/null 2>&1; then
        reach=silent
    fi
    printf 'reach %s %s %s\n' "$1" "$2" "$reach"
    # Timestamps count milliseconds since midnight, and midnight may fall between the two. The line after ours has the
    # difference, which is brought into the range of half a day (43200000) in each direction.
    printf '%s\n' "$stamps" | awk -v name="$1" '/^TS:.* absolute$/ && getline && /^[ \t]*-?[0-9]+$/ {
        print "clock", name, ($1 + 129600000) % 86400000 - 43200000 }'
}

