# --- The receipt: what a run has found, without contents of files and output of commands, to be carried to the desk

# receipt_begin: has whatever ends this run from here on leave a receipt; check leaves one where it is asked to.
receipt_begin() {
    if [ -n "$receipt_file" ]; then
        # Others could put something in the way of what is written there.
        in_the_way=$(others_write "${receipt_file%/*}/." 2>&1)$(find "$receipt_file" -prune ! -type f 2>/dev/null)
        if [ -n "$in_the_way" ]; then
            receipt_place=$receipt_file
            receipt_file='' # nor does this refusal go there
            refuse {{ m("receipt.place", path=v("$receipt_place")) }}
        fi
    fi
    receipt_to=$receipt_file
    case $call-$receipt_file in apply- | verify-) receipt_to=/var/log/pvegen/$cluster.$call.receipt ;; esac
    if [ -n "$receipt_to" ]; then receipt_began=$(date -u '+%s %Y-%m-%dT%H:%M:%SZ'); fi
    # A look that is killed leaves none, rather than an earlier one that says all is well.
    if [ "$call-$receipt_file" = verify- ]; then forget_receipts verify; fi
}

# short_digest: prints 80 bits of a SHA-256 for people to type: signs that nobody mistakes, and Luhn's sum of them.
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

# receipt_lines STATUS: prints all lines but the last.
receipt_lines() {
    printf '%s\n' 'pvegen-receipt 1' "cluster $cluster" "node $node" "call $call" \
        "part ${only:+only $only}${from:+from $from}" "status $1" "script $digest" \
        {{ ("pvegen " ~ version) | string }} "target $target" "steps $step_names" "pve ${pve_version:-}" \
        "kernel $(uname -r)" "began $receipt_began" "ended $(date -u '+%s %Y-%m-%dT%H:%M:%SZ')"
    printf '%s' "$tap" | awk '
        /^    (not )?ok / { sub(/ [0-9]+ - /, " - "); sub(/^ +/, "point ") }
        /^(not )?ok / {
            result = $1 == "ok" ? "ok" : / # TODO / ? "waits" : "failed"
            sub(/:.*/, "")
            $0 = "step " $NF " " result
        }
        !sub(/^Bail out! /, "bail ") && !/^(point|step) / { next }
        (bytes += length($0) + 1) > 60000 { print "cut"; exit }
        { print }'
    if [ "$1" -ge 128 ]; then return 0; fi # after a signal no other node is asked
    if [ -r /etc/pve/.members ]; then printf 'members %s\n' "$(members | cut -c 1-20000)"; fi
    for other in "$node=" $other_nodes; do
        seen_from_here "${other%%=*}" "${other#*=}" &
    done
    wait
}

# seen_from_here NODE [ADDRESS]: prints its address and names here, whether it answers, and how far its clock is ahead.
seen_from_here() {
    # "hosts" asks DNS for IPv6 although /etc/hosts has the name, and a name server that is silent is waited for.
    timeout 5 getent ahosts "$1" | awk -v name="$1" 'NR == 1 { print "name", $1, $3 ($3 == name ? "" : " " name) }'
    if [ -z "$2" ]; then return 0; fi
    reach=answers
    # Timestamps (RFC 791) are filtered by some, and IPv6 has none.
    if ! stamps=$(ping -c 1 -W 1 -T tsonly "$2" 2>/dev/null) && ! ping -c 1 -W 2 "$2" >/dev/null 2>&1; then
        reach=silent
    fi
    printf 'reach %s %s %s\n' "$1" "$2" "$reach"
    # A day has 86,400,000; midnight may be between the two.
    printf '%s\n' "$stamps" | awk -v name="$1" '/^TS:.* absolute$/ && getline && /^[ \t]*-?[0-9]+$/ {
        print "clock", name, ($1 + 129600000) % 86400000 - 43200000 }'
}
