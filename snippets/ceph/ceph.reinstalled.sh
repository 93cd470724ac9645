# --- A reinstalled node. Its OSDs are intact on their disks, and start again once it has joined the cluster.
# The "parsed volume" is the one for which parse_osd_volume has set the $osd_ variables.

# is_waiting_for_join: returns whether this node has yet to join, and so cannot see the cluster's Ceph.
is_waiting_for_join() {
    is_word join "${step_names:-}" && ! is_member
}

{!# The step "join" sets $member_said to the member's state, but only among the requirements of apply. #!}
# may_be_own_fsid FSID: returns whether that is this cluster's Ceph. Before the join, any may be, unless a member has
# reported its own.
may_be_own_fsid() {
    if is_waiting_for_join; then
        member_fsid=$(printf '%s\n' "${member_said:-}" | sed -n 's/^ceph-fsid //p')
        [ "${member_fsid:-$1}" = "$1" ]
    else
        [ "$1" = "$(get_ceph_setting fsid)" ]
    fi
}

# is_judged_after_join: returns whether the parsed volume may be of the Ceph that this node has yet to join. Only the
# OSD map shows whether it is in use, and by which node.
is_judged_after_join() {
    is_waiting_for_join && { [ -z "$osd_cluster" ] || may_be_own_fsid "$osd_cluster"; }
}

# plan_kept_osds: reports, before the join, that the OSDs on $ceph_disk are kept.
plan_kept_osds() {
    for kept_volume in $(list_osd_volumes); do
        parse_osd_volume "$kept_volume"
        if [ "$osd_role" != block ] || [ -z "$osd_id" ]; then continue; fi
        want_local_ceph_conf
        kept_osd={{ m("ceph.osd_on", id=v("$osd_id"), disk=v("$ceph_disk")) }}
        if run_query systemctl is-active "ceph-osd@$osd_id" >/dev/null; then
            # The rebuild of the monitors has started it.
            same {{ m("ceph.osd_kept", id=v("$osd_id"), disk=v("$ceph_disk")) }}
            conditionally differs "$kept_osd" {{ m("ceph.osd_start") }} '' start_osd "$kept_osd"
            conditionally differs "$kept_osd" {{ m("ceph.osd_enable") }} '' \
                run "$kept_osd" systemctl enable "ceph-volume@lvm-$osd_id-$osd_uuid"
        elif [ "$call" != apply ]; then
            differs "$kept_osd" {{ m("ceph.osd_start_kept") }} '' start_osd "$kept_osd"
        fi
    done
}

# want_local_ceph_conf: ceph-volume and a metadata server read /etc/ceph/ceph.conf. pveceph creates that link with a
# monitor, a manager or a new OSD, and with "init", which changes nothing else in an existing Ceph (PVE::Ceph::Tools,
# setup_pve_symlinks).
want_local_ceph_conf() {
    if [ -e /etc/ceph/ceph.conf ] || [ "$call" = verify ] || [ -n "${is_link_planned:-}" ]; then return 0; fi
    if [ "$call" = check ]; then is_link_planned=yes; fi
    set -- differs /etc/ceph/ceph.conf {{ m("unit.to_run", command="pveceph init") }} '' run /etc/ceph/ceph.conf pveceph init
    if [ "$call" = check ]; then conditionally "$@"; elif has_ceph_monitor; then "$@"; fi
}

# want_no_ceph_conf_copy: a rebuild of the monitors may leave a file in place of that link. It would become outdated, and
# pveceph creates nothing beside it (setup_pve_symlinks). The file of another Ceph stays.
want_no_ceph_conf_copy() {
    if [ -L /etc/ceph/ceph.conf ] || [ ! -f /etc/ceph/ceph.conf ] || [ "$call" = verify ]; then return 0; fi
    if is_waiting_for_join; then
        conditionally report_ceph_conf_copy
    elif has_ceph_monitor && grep -q -F -e "$(get_ceph_setting fsid)" /etc/ceph/ceph.conf && can_use_ceph; then
        report_ceph_conf_copy
    fi
}

# report_ceph_conf_copy: handles that difference. The file is kept beside the link.
report_ceph_conf_copy() {
    differs /etc/ceph/ceph.conf {{ m("ceph.link_conf") }} '' \
        run /etc/ceph/ceph.conf ln -s --backup=numbered /etc/pve/ceph.conf /etc/ceph/ceph.conf
}

# refuse_lost_monitors: ends the run if ceph.conf lists no monitor although this Ceph has had one. pveceph would create
# a first monitor, and so a new, empty cluster with the same fsid (createmon in PVE::API2::Ceph::MON).
refuse_lost_monitors() {
    if ! has_ceph || has_ceph_monitor; then return 0; fi
    if list_ceph_volumes '' | cut -d : -f 4 | grep -x -F -e "$(get_ceph_setting fsid)" >/dev/null; then
        monitor_help={{ m("ceph.monitors_lost_do") }}
    elif [ -e /etc/pve/priv/ceph.mon.keyring ]; then
        # createmon writes this file. The OSDs may all be on other nodes.
        monitor_help={{ m("ceph.monitors_lost_do") }}' '{{ m("ceph.monitors_lost_unless_new") }}
    else
        return 0
    fi
    if [ "$phase" = need ]; then
        need_failed {{ fault("ceph.monitors_lost") }} "$monitor_help"
    elif [ "$call" = apply ]; then
        stop {{ m("ceph.monitors_lost") }} "$monitor_help"
    fi
}

# find_missing_osd_part: prints "DB" or "WAL" if the parsed volume's OSD has such a volume or partition, and no disk of
# this node holds it (ceph_volume/devices/lvm/activate.py, get_osd_device_path). Fails otherwise.
find_missing_osd_part() {
    for part_role in db wal; do
        part_uuid=$(run_query lvs --noheadings -o lv_tags "$osd_path" |
            sed -n "s/.*ceph[.]${part_role}_uuid=\([^, ]*\).*/\1/p")
        if [ -z "$part_uuid" ] || [ -e "/dev/disk/by-partuuid/$part_uuid" ]; then continue; fi
        if list_ceph_volumes '' | grep -e "^$part_role:[^:]*:$osd_uuid:" >/dev/null; then continue; fi
        printf '%s\n' "$part_role" | tr '[:lower:]' '[:upper:]'
        return 0
    done
    return 1
}

# has_osd_run_here ID: returns whether the OSD has been activated since this node was installed.
has_osd_run_here() {
    [ -d "/var/lib/ceph/osd/ceph-$1" ]
}

# expect_ceph: requires that Ceph responds, and names the OSDs that it lacks. verify also tests its health.
expect_ceph() {
    if [ "$phase" = need ] || ! can_use_ceph; then return 0; fi
    report_missing_osds
    if [ "$call" != verify ]; then return 0; fi
    expect_working_ceph
    for osd_id in $(printf '%s\n' "$osd_map" | awk '$1 == "osd" && $3 == "down" && $5 == "new" { print $2 }'); do
        note "also: "{{ m("ceph.osd_unused", id=v("$osd_id")) }}
    done
}

# report_missing_osds: names each OSD that Ceph expects on this node, but that no described disk holds and that has not
# run since the node was installed. $described_osds has the IDs of those on the described disks.
report_missing_osds() {
    for missing_id in $(list_own_down_osds); do
        if is_word "$missing_id" "${described_osds:-}" || has_osd_run_here "$missing_id"; then continue; fi
        report_lost_osd {{ fault("ceph.osd_missing", id=v("$missing_id")) }} "$missing_id"
    done
}

# report_lost_osd --fault ID TEXT OSD-ID: reports a manual task, because only the administrator knows that a disk is
# lost. It does not fail apply, which would keep further nodes from joining.
report_lost_osd() {
    actual='' lost_osd_removal="pveceph osd destroy $4"
    # Without any volume of the OSD, --cleanup ends in an error (destroyosd in PVE::API2::Ceph::OSD).
    if list_ceph_volumes '' | grep -e "^[a-z]*:$4:" >/dev/null; then lost_osd_removal="$lost_osd_removal --cleanup"; fi
    leave_to_people "$1" "$2" "$3" "osd.$4" {{ m("ceph.osd_missing_todo") }} \
        {{ m("ceph.osd_missing_do", id=v("$4"), repair=v("$lost_osd_removal")) }} false
}
