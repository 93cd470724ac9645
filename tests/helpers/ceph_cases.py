"""A healthy Ceph for the tables of `storage_cases`: three hosts with one OSD each, and the pool "vm" with data."""

# The readers of snippets/shared/ceph.sh print variables, and fail if $failing has their name.
CEPH = r"""
step=ceph thing=ceph ceph_maker=pve1 fsid=our-fsid monitor=true old_pve=false
osd='up in started' osd_host=pve1 hosts='pve1 pve2 pve3' osd_size=1000 health=HEALTH_OK manager=true status_records=''
pool=vm type=replicated size=3 min_size=2 rule=0 autoscale=on application=rbd usage='102400 1' pg_num=32
rules='0 replicated_rule standard -' file_systems='' mds='pve1 up:standby -' coding='' options=''

answer() { responds "$1" && shift && printf '%s\n' "$@"; }
list_osd_map() {
    answer osd_map 'flags -' ${osd:+"osd 1 $osd u-1"} \
        ${pool:+"pool 1 $type $size $min_size $rule $autoscale $application - $pool"}
}
list_osd_tree() { for host in $hosts; do answer "osd_tree${1:-}" "1 $host ssd up in default $osd_size 100"; done; }
list_ceph_status() { answer status "health $health" "manager $manager" "$status_records"; }
list_ceph_daemons() { answer daemons "osd $osd_host 1" 'mds pve1 pve1'; }
list_crush_rules() { answer rules "$rules"; }
list_pool_usage() { answer usage "$usage $pool"; }
list_pool_tuning() { answer tuning "pg_num=$pg_num pg_num_min=0 target_size_bytes=0 target_size_ratio=0 $pool"; }
list_file_system_pools() { answer file_systems "$file_systems"; }
list_erasure_coding() { answer coding "$coding"; }
list_ceph_settings() { answer options "$options"; }
list_mds() { answer mds "$mds"; }
get_ceph_setting() { eval "echo \"\${$1:-}\""; }
has_ceph_monitor() { "$monitor"; }
package_older() { "$old_pve"; }

timeout() { shift; "$@"; }
ceph() { take_effect ceph; }
pveceph() { take_effect pveceph; }
"""
SILENT = "failing=osd_map"
NO_MONITOR = f"monitor=false {SILENT}"
UNJOINED = "members='' maker=pve2 ceph_maker=pve2"
