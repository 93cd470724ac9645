# ---------------------------------------------------------------------------
# Replication jobs. When a guest moves to the target of a job, Proxmox VE makes its former node the target
# (switch_replication_job_target in PVE::ReplicationConfig). Deleting the guest deletes its jobs (remove_vmid_jobs).
# OBJECT is replication.cfg/GUEST-NUMBER. Guests' numbers are reused, so guests/references.sh decides whether the job
# may be applied: select_references fails if this run cannot tell, and judge_references if it may not.
# CHAPTER replication-jobs {{ digest }}
{!# want_after applies OBJECT once its prerequisites exist, with the command CREATE or CHANGE. Each WORD is an option,
    KEY=VALUE. find_described_option sets $described_option to one of those values, and with_replaced_option with ''
    drops one. judge_references gets the guest's number only if the job exists. #!}

# want_replication "PREREQUISITE..." OBJECT CREATE CHANGE WORD...: ensures that the job exists, unless its guest was
# deleted. Its target must have the guest or a replica. See want_after.
want_replication() {
    replication_id=${2##*/}
    replicated_guest=${replication_id%-*}
    if ! select_references object "$2" "$replicated_guest"; then
        # In the phase "need", want_after would refuse the run if the job has another target.
        if [ "$phase" = want ]; then want_after "$@"; fi
        return 0
    fi
    if skip_if_orphaned "$2" "$replicated_guest"; then return 0; fi
    find_described_option target "$@"
    described_target=$described_option present_target=$(cluster_values "$2" target)
    judge_references "${present_target:+$replicated_guest}" {{ m("replication.line", id=v("$replication_id")) }} || return 0
    if [ -n "$present_target" ]; then
        if ! has_guest_or_replica "$described_target"; then report_other_target; fi
        with_replaced_option target '' want_after "$@" # the job keeps its target
    elif has_guest_or_replica "$described_target"; then
        report_guest_task {{ fault("replication.taken_target", id=v("$replication_id"), target=v("$described_target")) }} \
            {{ m("replication.taken_target_todo", id=v("$replication_id")) }} {{ m("replication.taken_target_do") }}
    else
        want_after "$@"
    fi
    if keeps_guest_record && value_of "$2" type; then record_references "$replicated_guest"; fi
}

# report_other_target: reports that the job has $present_target instead of $described_target. Without --force, its
# removal logs in to the target first (replicate in PVE::Replication).
report_other_target() {
    look_member
    if is_word "$present_target" "$member_nodes"; then
        replication_task={{ m("replication.other_target_todo", found=v("$present_target"), id=v("$replication_id")) }}
    else
        replication_task={{ m("replication.removed_target_todo", found=v("$present_target"), id=v("$replication_id")) }}
    fi
    report_guest_task {{ fault("replication.other_target", id=v("$replication_id"), found=v("$present_target"), target=v("$described_target")) }} \
        "$replication_task" {{ m("replication.other_target_do", id=v("$replication_id")) }}
}

# has_guest_or_replica NODE: returns whether the node has $replicated_guest, or is the target of one of its jobs.
has_guest_or_replica() {
    [ "$(find_guest_node "$replicated_guest")" = "$1" ] ||
        read_sections /etc/pve/replication.cfg | grep -q -x -e "$replicated_guest-[0-9]* local target $1"
}
