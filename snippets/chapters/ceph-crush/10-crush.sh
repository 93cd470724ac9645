# ---------------------------------------------------------------------------
# Where Ceph can place data, and changes that must wait for the OSDs or metadata servers of other nodes.
# CHAPTER ceph-crush {{ digest }}

# begin_ceph_services: starts counting the changes to Ceph services. See made_by_or_completed.
begin_ceph_services() {
    changes_before_services=$changes
}

# made_by_or_completed NODE: lets this run finish what NODE had to leave out. That is so if it has added or started a
# Ceph service. It then sets $only_completes, and changes no pool that has data: its script may be older than NODE's.
made_by_or_completed() {
    made_by "$1"
    only_completes=''
    if [ -z "$makes" ] && [ "$changes" -gt "$changes_before_services" ]; then makes=yes only_completes=yes; fi
}

# report_manual_task --fault ID TEXT ADVICE: reports a difference in $thing that the script leaves to the administrator.
report_manual_task() {
    actual=''
    if [ "$call" = verify ]; then failed "$1" "$2" "$3" help "$4"; else leave_to_people "$1" "$2" "$3" "$thing" "$4" '' false; fi
}

# report_waiting --fault ID TEXT ADVICE: reports a change that Ceph is not ready for. While described nodes have yet to
# join, this is expected and only noted.
report_waiting() {
    if have_all_nodes_joined; then
        report_manual_task "$@"
    else
        note "also: "{{ m("ceph.expected_for_now", fault=v("$3")) }}
    fi
}

# get_pool_setting NAME|ID KEY: prints the word after KEY in the pool's line of $osd_map, or the pool's "type". A name
# is given in single quotes, as Ceph prints it.
get_pool_setting() {
    printf '%s\n' "$osd_map" | awk -v pool="$1" -v key="$2" '
        $1 != "pool" || $2 != pool && $3 != pool { next }
        key == "type" { print $4; exit }
        { for (i = 4; i < NF; i++) if ($i == key) { print $(i + 1); exit } }'
}

# list_crush_rules: prints "ID NAME standard|custom CLASS" for each CRUSH rule. A standard rule puts each copy on another
# host of the root "default". CLASS is "-" unless the rule uses exactly one device class.
list_crush_rules() {
    ask_ceph osd crush rule dump --format json | flatten_json | awk '
        { split($1, path, "/"); rule = path[2]; count = rule + 1 }
        path[3] == "rule_id" { id[rule] = $2 }
        path[3] == "rule_name" { name[rule] = $2 }
        path[3] != "steps" || path[5] == "item" { next }
        path[5] == "item_name" {
            found = split($2, part, "~") > 1 ? part[2] : "-"
            if (rule in class && class[rule] != found) found = "-"
            class[rule] = found
            $2 = part[1]
        }
        { steps[rule] = steps[rule] " " $2 }
        END {
            for (rule = 0; rule < count; rule++) {
                kind = steps[rule] == " take default chooseleaf_firstn 0 host emit" ? "standard" : "custom"
                print id[rule], name[rule], kind, (rule in class ? class[rule] : "-")
            }
        }'
}

# read_pool_rule NAME|ID: sets $rule_name, $rule_kind and $rule_class for a pool; fails if Ceph does not answer.
read_pool_rule() {
    read -r _ rule_name rule_kind rule_class <<END
$(list_crush_rules | grep -e "^$(get_pool_setting "$1" crush_rule) ")
END
    [ -n "$rule_name" ]
}

# list_usable_osds [df]: prints "HOST CLASS up|down" for each OSD of the root "default" that is in and has a weight.
# With "df", the OSD's size and used space in KiB follow; that needs an active manager.
list_usable_osds() {
    ask_ceph osd ${1:+"$1"} tree --format json | flatten_json | awk '
        { split($1, path, "/") }
        path[2] != "nodes" { next }
        path[4] == "children" { parent[$2] = path[3]; next }
        { field[path[3], path[4]] = $2; count = path[3] + 1 }
        END {
            for (osd = 0; osd < count; osd++) {
                if (field[osd, "type"] != "osd" || field[osd, "crush_weight"] * field[osd, "reweight"] <= 0) continue
                host = ""
                for (bucket = osd; field[bucket, "id"] in parent;) {
                    bucket = parent[field[bucket, "id"]]
                    if (field[bucket, "type"] == "host") host = field[bucket, "name"]
                }
                class = field[osd, "device_class"] == "" ? "-" : field[osd, "device_class"]
                if (host != "" && field[bucket, "name"] == "default")
                    print host, class, field[osd, "status"], field[osd, "kb"], field[osd, "kb_used"]
            }
        }'
}

# count_osd_hosts CLASS: prints how many hosts have a running OSD of the device class, or of any class for "-".
count_osd_hosts() {
    list_usable_osds | awk -v class="$1" '
        (class == "-" || $2 == class) && $3 == "up" && !seen[$1]++ { count++ }
        END { print count + 0 }'
}
