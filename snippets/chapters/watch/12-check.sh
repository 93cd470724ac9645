# --- A scheduled check. Each finding is one line with these fields, separated by tabs:
#   SINCE STATE STEP TEXT DIFF FOUND HELP KIND ID
# STEP, ID and DIFF identify a finding; its text does not. Findings stored by pvegen 0.3.0 have no ID. STATE is one of:
#   new       not reported yet
#   shared    not reported yet, and other nodes see it too
#   told      reported by this node
#   left      left to another node, which reports it
#   accepted  accepted by an administrator
# KIND is "aborted" if verify did not finish, and otherwise empty.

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

# not_so <FINDINGS-AND-TAP: prints a finding for each failure in the TAP. An earlier finding keeps its state, unless its
# diff has changed. A repeated check adds no findings, and an aborted one removes none.
not_so() {
    old_texts=$texts_without_ids \
        awk -F '\t' -v OFS='\t' -v now="$(date '+%Y-%m-%d %H:%M')" -v is_repeated="${watch_first:+yes}" \
        -v others="$(printf '%s\n' "$other_nodes" | sed 's/=[^ ]*//g; s/ /|/g')" \
        -v cluster_steps=' {{ steps | selectattr("of_cluster") | map(attribute="name") | join(" ") | sh }} ' \
        -v cut_off={{ m("watch.cut_off_failed") }} "$awk_is_same_failure"'
        function begin_finding(its_step, its_text) {
            end_finding()
            step = its_step; what = its_text; state = "new"; kind = ""
            id = next_id == "" ? what : next_id
            next_id = ""
        }
        function end_finding(    diff, since, is_known, i) {
            # Each further dead link is a new fault. Other found values may change with every check.
            diff = text["diff"] (id == "links.work" ? text["found"] : "")
            since = now
            for (i = 1; what != "" && i <= count; i++) {
                if (old_step[i] != step || !is_same_failure(id, old_id[i])) continue
                is_replaced[i] = 1
                since = old_since[i]
                if (old_diff[i] == diff) { state = old_state[i]; is_known = 1 }
            }
            if (what != "" && !seen[step, id]++ && (is_known || !is_repeated))
                print since, state, step, what, diff, text["found"], text["help"], kind, id
            what = ""
            split("", text)
        }
        # Other nodes also see a fault of the cluster, and one that names another node.
        function is_shared() {
            return index(cluster_steps, " " step " ") || id ~ /^(links[.]work$|cluster[.]in_quorum[|])/ ||
                step ~ /^(manager|watch)$/ && others != "" && id ~ "(^|[ =])(" others ")([ |]|$)"
        }
        /^[0-9]+-/ {
            old_line[++count] = $0
            old_since[count] = $1; old_state[count] = $2; old_step[count] = $3; old_diff[count] = $5
            old_id[count] = $9 == "" ? $4 : $9
            next
        }
        { gsub(/\t/, " ") }
        sub(/^# Subtest: /, "") { subtest = $0; is_complete = 0 }
        /^1[.][.]/ { is_complete = 1 }
        /^    ok / { end_finding() }
        sub(/^    # id: /, "") { gsub(/\\/, ""); next_id = $0; next }
        sub(/^    not ok [0-9]+ - /, "") {
            gsub(/\\/, "")
            # A requirement begins with the name of its step, and concerns only this node.
            colon = subtest == "requirements" ? index($0, ": ") : 0
            if (colon) begin_finding(substr($0, 1, colon - 1), substr($0, colon + 2)); else begin_finding(subtest, $0)
            if (!colon && is_shared()) state = "shared"
        }
        /^      [a-z]+: / { key = $0; gsub(/[^a-z]/, "", key) }
        /^        / { text[key] = text[key] (text[key] == "" ? "" : "; ") substr($0, 9) }
        sub(/^Bail out! /, "") { begin_finding("watch", $0); kind = "aborted"; has_bailed_out = 1 }
        END {
            if (!is_complete && !has_bailed_out) {
                next_id = "watch.cut_off"
                begin_finding("watch", cut_off)
                kind = "aborted"
            }
            end_finding()
            for (i = count; i > 0 && !is_complete; i--)
                if (!is_replaced[i] && !seen[old_step[i], old_id[i]]++ && old_state[i] !~ /^(new|shared)$/)
                    print old_line[i]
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
    watch_found=$(printf '%s\n' "$watch_found" | old_texts=$texts_without_ids \
        awk -F '\t' -v OFS='\t' -v unreported="$1" "$awk_is_same_failure"'
        how != "" { reported[++count] = $0; state[count] = how; next }
        $2 ~ /^(shared|left)$/ {
            $2 = unreported
            for (i = 1; i <= count; i++) if (is_same_failure($9 == "" ? $4 : $9, reported[i])) $2 = state[i]
        }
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
