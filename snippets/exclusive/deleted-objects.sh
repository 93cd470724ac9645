# ---------------------------------------------------------------------------
# Deleted objects: those that an applied description had, and this one lacks. The code of exclusive tables removes them.
# CHAPTER deleted-objects {{ digest }}
{!# An exclusive table allows no undescribed objects; $exclusive_kinds lists their kinds. want_exclusive removes those,
    and the objects in $deleted_objects. The applied objects are known from the cluster's record and from $last_objects,
    the list in the last applied script. read_guest_record prints "OBJECT GUEST IDENTITY VALUE". #!}

# How each kind of object is removed, and the arguments for cluster_values. exclusive/model.awk explains the rules.
removal_rules={{ format_removal_rules() | lines }}
removal_sources={{ format_removal_sources() | lines }}

# want_no_deleted_objects: ensures that no deleted object remains, and no undescribed one of an exclusive table.
want_no_deleted_objects() {
    deleted_objects=''
    if may_have_deleted_objects; then
        prefetch_dropped_verdicts
        deleted_objects=$(list_deleted_objects)
    fi
    if [ -n "$exclusive_kinds$deleted_objects" ]; then
        want_exclusive
    elif [ "$phase" = want ] && in_its_cluster ''; then
        same {{ m("exclusive.same") }}
    fi
    # A description without SDN objects has no step that activates the removal of the last ones.
    case $deleted_objects in *'deleted sdn/'*) is_word sdn-running "$step_names" || want_sdn_running ;; esac
}

# may_have_deleted_objects: returns whether an apply or an import has left names. It starts no process.
may_have_deleted_objects() {
    has_deleted_imports || has_described_record || [ -n "${last_objects:-}" ]
}

# list_deleted_objects: prints "deleted NAME" for each object that a plan may remove, and "revoked NAME" if any apply
# does. "unrecognized NAME" follows if its guest may be a later one with the same number, so that it must stay.
list_deleted_objects() {
    judge_dropped_objects | while read -r deleted_verdict deleted_name; do
        case "$deleted_verdict $deleted_name" in
            'deleted ha/resources.cfg/'* | 'deleted replication.cfg/'*) select_by_recorded_guest "$deleted_name" ;;
            'deleted '* | 'revoked '*) printf '%s\n' "$deleted_verdict $deleted_name" ;;
        esac
    done
}

# select_by_recorded_guest NAME: prints those lines for an HA resource or replication job, unless it is another guest's.
select_by_recorded_guest() {
    guest_of_object=${1##*/}
    guest_of_object=${guest_of_object%-*}
    case $(judge_recorded_guest "$1") in
        *=same) printf 'deleted %s\n' "$1" ;;
        # A container may have taken the number of a virtual machine.
        *=gone) if [ -z "$(print_guest_identities "$guest_of_object")" ]; then printf 'deleted %s\n' "$1"; fi ;;
        *=unknown) printf 'deleted %s\nunrecognized %s\n' "$1" "$1" ;;
    esac
}

# judge_recorded_guest NAME: prints "GUEST=same|gone|replaced|unknown", if the record has a guest for the object.
judge_recorded_guest() {
    recorded_reference=$(read_guest_record | awk -v name="$1" '$1 == name || $1 == "deleted:" name { print $1, $2 }')
    if [ -z "$recorded_reference" ]; then return 0; fi
    recorded_reference=${recorded_reference##*"$line_break"}
    # compare_references reads these. The object counts as missing, so that the verdict is about its guest.
    reference_kind=object reference_name=${recorded_reference% *} reference_guests=${recorded_reference#* }
    compare_references verdicts ''
}
