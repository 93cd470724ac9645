# --- A check. Each finding is one line, with tabs between SINCE HOW STEP WHAT DIFFERENCE FOUND HELP KIND.
# HOW is
#   new       nobody has been told
#   shared    the same, and other nodes see it, too
#   told      by this node
#   left      to another node, which tells it
#   accepted  by a person
# KIND is "unmet" if WHAT is a condition that does not hold, "aborted" if verify has stopped, and otherwise empty.

# look_now: looks, and tells what has changed. Its status is 1 while something that was told is not put right.
look_now() {
    wait_for_turn
    watch_last=$(last_look)
    look_here
    watch_first=$(found_as new shared)
    # What a reboot or an update brings with it is gone by then. Whoever waits at a terminal wants to know it now.
    if [ -n "$watch_first" ] && [ ! -t 1 ]; then
        say {{ m("watch.again", minutes=v("$watch_minutes")) }}
        exec 7>&-
        sleep "${watch_minutes}m"
        wait_for_turn
        look_here
    fi
    if [ -n "$(found_as shared)" ]; then
        if begin_sharing; then
            share_out new told
        elif others_tell; then
            share_out left left
        else
            share_out new left
        fi
    fi
    tell_change
    keep_found
    keep_receipt
    if [ -n "$(found_as told)$(kept_text error)" ]; then exit 1; fi
    exit 0
}

# look_here [STEP]: verifies all, or this step. What is not so gets into $watch_found.
look_here() {
    watch_had=$(kept_text found)
    # What hangs is ended, and so gets told.
    watch_found=$(
        printf '%s\n' "${watch_first:-}" "$watch_had"
        watching=yes timeout -k 60 30m /bin/sh "$script_file" verify --tap ${1:+--only "$1"} \
            --receipt "/run/pvegen/watch.receipt${1:+.$1}" 7>&-
    )
    watch_found=$(printf '%s\n' "$watch_found" | not_so)
    # While /etc/pve hangs, a node speaks for itself alone.
    if pve_answers 10 7>&-; then share_out shared shared; else other_nodes=''; fi
}

# kept_text NAME: prints what an earlier look has kept under it.
kept_text() {
    if [ -e "/run/pvegen/watch.$1" ]; then cat "/run/pvegen/watch.$1"; else cat "$(existing "$state_dir/watch/$1")"; fi
}

# found_as HOW...: prints those lines of $watch_found.
found_as() {
    printf '%s\n' "$watch_found" | awk -F '\t' -v how=" $* " 'index(how, " " $2 " ")'
}

# not_so <LINES-AND-TAP: prints a line for each thing that has failed in the TAP. What earlier lines have stays as it
# was, unless it differs in another way now. A second look adds nothing, and one that was cut off takes nothing away.
not_so() {
    awk -F '\t' -v OFS='\t' -v now="$(date '+%Y-%m-%d %H:%M')" -v is_second="${watch_first:+yes}" \
        -v others="$(printf '%s\n' "$other_nodes" | sed 's/=[^ ]*//g; s/ /|/g')" \
        -v of_cluster=' {{ steps | selectattr("of_cluster") | map(attribute="name") | join(" ") | sh }} ' \
        -v links={{ m("links.work") }} -v quorum={{ m("cluster.in_quorum", node=v("$node"), cluster=v("$cluster")) }} \
        -v cut={{ m("watch.cut_off") }} '
        function begin(name, thing) { tell(); step = name; what = thing; how = "new"; kind = next_kind; next_kind = "" }
        function tell(    id) {
            # One more link that is dead is one more fault. What else was found may change with each look.
            id = step OFS what OFS text["diff"] (what == links ? text["found"] : "")
            if (id in was) how = was[id]
            if (what != "" && !seen[step, what]++ && (id in was || !is_second))
                print ((step, what) in since ? since[step, what] : now), how, id, text["found"], text["help"], kind
            what = ""
            split("", text)
        }
        # What is the cluster'\''s, and what is said of another node, others see, too.
        function is_shared() {
            return index(of_cluster, " " step " ") || what == links || what == quorum ||
                step ~ /^(manager|watch)$/ && others != "" && what ~ "(^| )(" others ")( |$)"
        }
        /^[0-9]+-/ { since[$3, $4] = $1; was[$3 OFS $4 OFS $5] = $2; line[$3, $4] = $0; next }
        { gsub(/\t/, " ") }
        sub(/^# Subtest: /, "") { part = $0; is_whole = 0 }
        /^1[.][.]/ { is_whole = 1 }
        /^    ok / { tell() }
        /^    # not true:/ { next_kind = "unmet" }
        sub(/^    not ok [0-9]+ - /, "") {
            gsub(/\\/, "")
            # A requirement begins with the step that it is of, and is of this node alone.
            colon = part == "requirements" ? index($0, ": ") : 0
            if (colon) begin(substr($0, 1, colon - 1), substr($0, colon + 2)); else begin(part, $0)
            if (!colon && is_shared()) how = "shared"
        }
        /^      [a-z]+: / { key = $0; gsub(/[^a-z]/, "", key) }
        /^        / { text[key] = text[key] (text[key] == "" ? "" : "; ") substr($0, 9) }
        sub(/^Bail out! /, "") { begin("watch", $0); kind = "aborted"; is_cut = 1 }
        END {
            if (!is_whole && !is_cut) { begin("watch", cut); kind = "unmet" }
            tell()
            for (thing in line)
                if (!is_whole && !(thing in seen) && line[thing] !~ /\t(new|shared)\t/) print line[thing]
        }'
}

# share_out NEW GONE: what several nodes see is left to the one that tells it, as it says in /etc/pve. What nobody tells
# becomes NEW; what one has told without which the cluster goes on, GONE.
share_out() {
    watch_here='' watch_gone=''
    for other in $other_nodes; do
        watch_tells=$(existing "/etc/pve/nodes/${other%%=*}/pvegen-watch")
        if has_quorum && ! is_up "${other%%=*}"; then
            watch_gone="$watch_gone $watch_tells"
        else
            watch_here="$watch_here $watch_tells"
        fi
    done
    # shellcheck disable=SC2086 # they are words
    watch_found=$(printf '%s\n' "$watch_found" | awk -F '\t' -v OFS='\t' -v unheard="$1" '
        how != "" { heard[$0] = how; next }
        $2 ~ /^(shared|left)$/ { $2 = $4 in heard ? heard[$4] : unheard }
        { print }' how="$2" $watch_gone how=left $watch_here how= -)
}

# others_tell: tells whether another node speaks for this one, which has no quorum: one that has it or, where none has,
# one that comes first.
others_tell() {
    for other in $other_nodes; do
        case $(ssh_to "$other" timeout 9 cat /etc/pve/.members 2>/dev/null 7>&- | tr -d ' \t\n') in
            *'"quorate":1'*) return 0 ;;
            ?*) if is_word "${other%%=*}" "$watch_before"; then return 0; fi ;;
            *) ;;
        esac
    done
    return 1
}
