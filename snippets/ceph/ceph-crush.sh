# ---------------------------------------------------------------------------
# Where Ceph can place data, and changes that must wait for the OSDs or metadata servers of other nodes.
# CHAPTER ceph-crush {{ digest }}
{!# $crush_rules has the lines "ID NAME standard|erasure|custom CLASS STEP...", where CLASS is a device class, or "-"
    for any. #!}

# begin_ceph_services: starts counting the Ceph services that this run adds or starts. See made_by_or_completed.
begin_ceph_services() {
    changes_before_services=$changes
}

# made_by_or_completed NODE: leaves the following changes to NODE, unless this run has added or started a Ceph service.
# NODE may have been waiting for that service, so this run then takes its place by setting $makes.
made_by_or_completed() {
    made_by "$1"
    only_completes=''
    if [ -z "$makes" ] && [ "$changes" -gt "$changes_before_services" ]; then makes=yes only_completes=yes; fi
}

# is_only_completing: returns whether that is so. The script may be older than NODE's, so it changes no pool with data.
is_only_completing() {
    [ -n "${only_completes:-}" ]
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

# read_crush_rules: sets $crush_rules to the records of list_crush_rules; fails if Ceph does not answer.
read_crush_rules() {
    has_answer crush_rules || { crush_rules=$(list_crush_rules) && remember_answer crush_rules; }
}

# read_pool_rule NAME: sets $rule_name, $rule_kind and $rule_class for a pool; fails if Ceph does not answer.
read_pool_rule() {
    read_crush_rules
    read -r _ rule_name rule_kind rule_class _ <<END
$(printf '%s\n' "$crush_rules" | grep -e "^$(get_pool_setting "$1" rule) ")
END
    [ -n "$rule_name" ]
}

# list_usable_osds [df]: prints "HOST CLASS up|down SIZE USED" for each OSD of the root "default" that is in. See
# list_osd_tree.
list_usable_osds() {
    list_osd_tree "$@" | awk '
        { host = $2; class = $3; state = $4; is_in = $5 == "in"; root = $6; size = $7; used = $8 }
        is_in && root == "default" { print host, class, state, size, used }'
}

# read_usable_osds: sets $usable_osds to the records of list_usable_osds; fails if there are none.
read_usable_osds() {
    has_answer usable_osds || usable_osds=$(list_usable_osds)
    [ -n "$usable_osds" ] && remember_answer usable_osds
}

# count_osd_hosts CLASS: sets $osd_hosts to the number of hosts with a running OSD of the class, or of any for "-".
count_osd_hosts() {
    read_usable_osds
    osd_hosts=$(printf '%s\n' "$usable_osds" | awk -v class="$1" '
        (class == "-" || $2 == class) && $3 == "up" && !seen[$1]++ { count++ }
        END { print count + 0 }')
}

# read_file_systems: sets $file_system_pools to "FILE-SYSTEM metadata|data POOL" lines; fails if Ceph does not answer.
read_file_systems() {
    has_answer file_systems || { file_system_pools=$(list_file_system_pools) && remember_answer file_systems; }
}

# read_pool_usage: sets $pool_usage to "BYTES OBJECTS POOL" lines; fails if Ceph does not answer.
read_pool_usage() {
    has_answer pool_usage || { pool_usage=$(list_pool_usage) && remember_answer pool_usage; }
}

# get_pool_usage NAME: prints "BYTES OBJECTS" of the pool in $pool_usage.
get_pool_usage() {
    printf '%s\n' "$pool_usage" | pool=$1 awk 'substr($0, length($1 $2) + 3) == ENVIRON["pool"] "" { print $1, $2 }'
}

# list_data_pools POOL: prints all data pools of the file system that uses the pool, or else that pool itself. Even a
# new metadata pool has objects, so the data pools decide for it ("fs ls" in MDSMonitor::preprocess_command).
list_data_pools() {
    printf '%s\n' "$file_system_pools" | awk -v pool="$1" '
        { name = substr($0, length($1 $2) + 3) }
        $2 == "data" { pools[$1] = pools[$1] name "\n" }
        name == pool "" { uses_pool[$1] = is_used = 1 }
        END {
            for (file_system in uses_pool) printf "%s", pools[file_system]
            if (!is_used) print pool
        }'
}

# get_metadata_pool FILE-SYSTEM: prints its metadata pool in $file_system_pools, if there is such a file system.
get_metadata_pool() {
    printf '%s\n' "$file_system_pools" | awk -v name="$1" '
        $1 == name "" && $2 == "metadata" { print substr($0, length($1 $2) + 3) }'
}
