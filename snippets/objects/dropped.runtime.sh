# --- Objects that an applied script has described, and this one does not. "git revert" also reverts the built scripts,
# so only the nodes know them: the first node has its last script, and the cluster has a record
#
# objects/dropped.awk compares those with $described_objects, and prints lines "VERDICT NAME". This file uses:
#   deleted   it was applied, and is no longer described      access   such an object still gives access
#   stays     any other dropped object that remains           takeover, found   it existed before it was described
{!# Objects have names such as user/anna@pve. $state_dir/newest.sh is the last applied script. $planned_changes and
    $approved_plan hold the plan being made and the plan being applied. #!}

# shellcheck disable=SC2016 # awk text
awk_object_names={{ awk("shared/object_names") }}
# shellcheck disable=SC2016 # awk text
awk_dropped_objects={{ awk("objects/dropped", "objects/applied", "objects/origins") }}
# shellcheck disable=SC2016,SC2034 # awk text; used by the chapters that record applied values
awk_checksum={{ awk("shared/checksum") }}

# set_described_objects <<END: reads the names of this script's cluster-wide objects. A line "all PREFIX" says that
# apply removes the other objects with this prefix, and "except PATTERN" leaves objects to another tool.
set_described_objects() {
    described_objects=$(cat)
    # apply replaces the last script before its first step.
    last_objects=$(list_script_objects "$(existing "$state_dir/newest.sh")")
}

# has_described_objects: returns whether this script lists its objects, which only the first node's does.
has_described_objects() {
    [ -n "${described_objects+set}" ]
}

# judge_dropped_objects [FINISHED-STEP [all]]: prints the verdicts. The objects of that step, or of all, count as
# applied. Each line of awk's input starts with its source, such as "last" or "planned".
judge_dropped_objects() {
    if ! has_described_objects; then return 0; fi
    if [ "$#" = 0 ] && has_answer verdicts; then
        printf '%s' "${prefetched_verdicts:+$prefetched_verdicts$line_break}"
        return 0
    fi
    recorded_objects=''
    if has_described_record; then recorded_objects=$(print_described_record); fi
    if [ -z "$described_objects$last_objects$recorded_objects" ]; then return 0; fi
    judged_in_check=''
    if [ "$call" = check ]; then judged_in_check=1; fi
    {
        printf '= %s\n%s\n' described "$described_objects" last "$last_objects" recorded "$recorded_objects" |
            awk '$1 == "=" { source = $2; next } { print source, $0 }'
        if [ "${1:-}" = access ]; then printf '%s\n' "${described:-}" | tr ' ' '\n' | sed -n 's|^sync/|handled &|p'; fi
        if is_applying && [ -n "${secret:-}" ]; then printf 'handled %s\n' "$secret"; fi
        read_realm_user_record | sed 's/^/applied /'
        if [ -n "$planned_changes${approved_plan:-}" ]; then
            printf '%s\n' "$planned_changes" "${approved_plan:-}" | sed -n 's/^change [^ ]* removal /planned /p'
        fi
        if list_present_objects; then echo complete; fi
    } | awk -v Now="$(date +%s)" -v IsChecking="$judged_in_check" -v FinishedStep="${1:-}" \
        -v IsRunFinished="${2:-}" "$awk_object_names$awk_dropped_objects"
}

# prefetch_dropped_verdicts: lets verify judge the objects once. In other runs, the verdicts change with each step.
prefetch_dropped_verdicts() {
    if [ "$call" != verify ] || has_answer verdicts; then return 0; fi
    if prefetched_verdicts=$(judge_dropped_objects); then remember_answer verdicts; fi
}

# has_deleted_imports: returns whether the description has lost some cluster-wide access since its import.
has_deleted_imports() {
    case $line_break${described_objects:-} in *"${line_break}imported "*) ;; *) return 1 ;; esac
}

# list_imminent_records: prints the lines that apply adds to the record before its first step, so that a plan sees them
# too: those of deleted imports, and of a last script that has recorded no objects.
list_imminent_records() {
    if has_deleted_imports || [ -z "$(read_described_lines version)" ]; then
        judge_dropped_objects | sed -n 's/^record //p'
    fi
}

# list_present_objects: prints the entries of user.cfg, and the sections of other files. Fails unless all could be read.
list_present_objects() {
    # While /etc/pve is not mounted, every file seems to be missing.
    pmxcfs_is_up || return 1
    print_encoded_user_entries || return 1
    named_files=$(printf '%s\n' "$described_objects" "$last_objects" "$recorded_objects" |
        awk '{ sub(/^object /, "") } sub(/[.]cfg\/.*/, ".cfg") && /^[a-z\/]+[.]cfg$/ && !seen[$0]++')
    # shellcheck disable=SC2086 # split into words
    read_section_files storage.cfg domains.cfg jobs.cfg $named_files || return 1
    case $named_files in *sdn/*) if has_unapplied_sdn_files; then echo sdn-pending; fi ;; esac
    pmxcfs_is_up
}

# print_encoded_user_entries: prints the entries of user.cfg. The described names are percent-encoded UTF-8, whereas
# Proxmox VE stores them in Latin-1.
print_encoded_user_entries() {
    user_entries=$(read_user_entries) || return 1
    printf '%s\n' "$user_entries" |
        perl -pe 'utf8::decode($_); utf8::encode($_); s/([^\n -~])/sprintf "%%%02X", ord $1/ge'
}

# has_unapplied_sdn_files: returns whether an SDN configuration file has changed since the last activation.
has_unapplied_sdn_files() {
    [ -e /etc/pve/sdn/.running-config ] || return 1
    [ -n "$(query_tree /etc/pve/sdn -name '*.cfg' ! -name ipams.cfg ! -name dns.cfg \
        -newer /etc/pve/sdn/.running-config)" ]
}

# find_dropped_objects: sets $dropped_objects to the verdicts "access NAME" and "stays NAME", for the output, the plan
# and the receipt. They are no results of a step.
find_dropped_objects() {
    dropped_objects='' dropped_verdicts=''
    # A node that has missed a change would take the objects of the newer build for deleted ones.
    if [ -z "${is_other_build:-}" ]; then dropped_verdicts=$(judge_dropped_objects); fi
    if [ -z "$dropped_verdicts" ]; then return 0; fi
    dropped_objects=$(printf '%s\n' "$dropped_verdicts" | sed -n '/^access /p; /^stays /p')
}

# list_dropped_objects: prints those verdicts.
list_dropped_objects() {
    printf '%s\n' "${dropped_objects:-}"
}

# list_deleted_access: prints the deleted users, tokens, memberships and permissions that still give access.
list_deleted_access() {
    if [ -n "${dropped_objects:-}" ]; then list_dropped_objects | sed -n 's/^access //p'; fi
}

# explain_dropped_objects: prints one warning with up to twenty that give access, and one for each of the others.
explain_dropped_objects() {
    set -- "$(printf '%s\n' "$dropped_objects" | awk '
        $1 == "access" && ++count <= 20 { names = names ", " $2 }
        END { print substr(names, 3) (count > 20 ? " (+" count - 20 ")" : "") }')"
    if [ -n "$1" ]; then printf '%s\n' {{ m("plan.dropped_access", names=v("$1")) }}; fi
    printf '%s\n' "$dropped_objects" | sed -n 's/^stays //p' | while read -r dropped_name; do
        printf '%s\n' {{ m("plan.dropped", name=v("$dropped_name")) }}
    done
}

# warn_of_dropped_objects: outputs those warnings after the steps, and the takeovers, unless --quiet is given.
warn_of_dropped_objects() {
    if [ -n "$quiet" ] || [ -z "$dropped_verdicts" ]; then return 0; fi
    if [ "$call" = check ]; then for_each_line remark "$(explain_takeovers)"; fi
    if [ -n "$dropped_objects" ]; then for_each_line remark "$(explain_dropped_objects)"; fi
}
