# ---------------------------------------------------------------------------
# Cluster objects: storages, users, options and jobs. Their options are compared by value with the files in /etc/pve.
# CHAPTER objects {{ digest }}
{!# thing_is compares the object with its options, and "same" reports a match. report_outcome takes a test, so "true"
    reports success and "false" a failure. #!}

# The functions work on one object at a time:
#   $thing           its name, such as storage/backup
#   $thing_create    the command that creates it
#   $thing_change    the command that changes it
#   $thing_always    the options that a change passes even if they do not differ, or "all"
#   $thing_more      further arguments of both commands
#   $thing_guard     a function that gets the words if it differs, and decides which of them are applied
#   $thing_differs   set by thing_is: "new" if it is missing, and a line "--OPTION VALUE" for each option to set
#   $other_is        set by thing_is: its present fixed options, if they differ
#   $makes           set if this run manages the cluster's objects; otherwise it only compares them
#   $described       the names of all objects so far

# shellcheck disable=SC2016 # awk text
awk_other_objects={{ awk("objects/other_objects") }}

# want_thing OBJECT CREATE CHANGE [FIXED... --] WORD...: ensures that the cluster object exists with these options. Each
# WORD is one of:
#   KEY=VALUE   the option has this value; a list may be in any order
#   KEY:=VALUE  the option is stored with exactly this value, even if that is its default
#   KEY+=PARTS  the list or property string contains these parts; its other parts are kept
#   KEY?=VALUE  the value for a new object; an existing one may have any value
#   unset:KEY   the option is not set; unset:KEY.PART says the same of one part of a property string
#   whole       an update also passes all existing options, because Proxmox VE would drop them or reject it
#   KEY         with "whole": do not pass this option, because it is already in the command
# CREATE and CHANGE are Proxmox VE commands, and get the differing options. They are equal for a built-in object. FIXED
# are options that Proxmox VE cannot change: if one differs, the run is refused with the advice in $other_do.
want_thing() {
    thing=$1 thing_create=$2 thing_change=$3
    # The advice is only for this call.
    thing_do=${other_do:-} other_do=''
    shift 3
    case $thing in user/* | token/*) track_user_returns "$thing" "$@" ;; esac
    if [ "$phase" = need ]; then
        need_matching_fixed_options "$@"
        return 0
    fi
    in_its_cluster "$thing" || return 0
    described="$described$thing "
    # This sets $unset_words to a word unset:KEY for each option that was deleted from the description.
    find_deleted_keys "$@"
    find_reset_keys "$@"
    expect_stated_options "$@"
    # shellcheck disable=SC2086 # split into words on purpose
    set -- "$@" $unset_words
    if [ -n "$pending_resets" ]; then reconcile_with_resets "$@"; else reconcile_thing "$@"; fi
}

# need_matching_fixed_options [FIXED... --] WORD...: requires that $thing, if it exists, has the FIXED options.
need_matching_fixed_options() {
    [ -n "$makes" ] || return 0
    # Without the separator, no option is fixed.
    is_word -- "$*" || return 0
    if thing_is "$@"; then return 0; fi
    [ -n "$other_is" ] || return 0
    if [ -z "$thing_do" ]; then
        thing_api_path=${thing_change#pvesh set }
        thing_api_path=${thing_api_path%% --*}
        thing_do={{ m("thing.other_do", command=v("pvesh delete $thing_api_path")) }}
    fi
    need_failed {{ fault("thing.other", thing=v("$thing"), found=v("$other_is")) }} "$thing_do"
}

# reconcile_thing [FIXED... --] WORD...: compares $thing with the words, changes it if this run may, and reports the
# result. It compares again after a change: another administrator may have just created the object with other options.
reconcile_thing() {
    thing_before=''
    until thing_is "$@"; do
        if [ -n "$other_is" ]; then
            # The script that manages the object has reported this as a failed requirement, unless its apply has only
            # now started pve-cluster. On the other nodes, is_made_here succeeds only in verify.
            if { [ -z "$makes" ] || is_applying; } && is_made_here; then
                failed {{ fault("thing.other", thing=v("$thing"), found=v("$other_is")) }}
            fi
            return 0
        fi
        if [ -n "${thing_guard:-}" ]; then
            "$thing_guard" "$@"
            return 0
        fi
        if [ "$thing_differs" = "$thing_before" ]; then
            # The command has succeeded, but had no effect.
            report_outcome false
            return 0
        fi
        thing_before=$thing_differs
        make_thing || return 0
    done
    if [ -n "$thing_before" ]; then
        report_outcome true
    else
        same "$thing"
    fi
    note_applied_keys
    if is_cluster_state_unknown; then conditionally plan_all_values "$@"; fi
}

# is_new_thing: returns whether thing_is has found that $thing does not exist.
is_new_thing() {
    case $thing_differs in
        new*) return 0 ;;
        *) return 1 ;;
    esac
}

# want_realm_thing realm/NAME CREATE CHANGE FIXED... -- WORD...: ensures that the authentication realm exists with these
# options. See want_thing.
want_realm_thing() {
    other_do={{ m("realm.other_do", name=v("${1#realm/}")) }}
    want_thing "$@"
}

# plan_all_values WORD...: plans to set every described value of $thing, although it seems to have them already. The
# values in the local /etc/pve prove nothing if a join will replace it, or if pmxcfs has yet to start.
plan_all_values() {
    # "conditionally" runs this in a subshell, so the variable needs no reset.
    thing_always=all
    thing_is "$@" || make_thing
}

# make_thing: calls change_thing with the options that thing_is has found, and $thing_more. Fails if no change was made,
# as in check and verify.
make_thing() {
    thing_command=$thing_change
    if is_new_thing; then thing_command=$thing_create; fi
    # The command is collected in "$@", because a value may contain spaces.
    # shellcheck disable=SC2086 # split into words on purpose
    set -- $thing_command
    while IFS= read -r thing_line; do
        thing_option=${thing_line%% *}
        thing_option_value=${thing_line#* }
        case $thing_option in
            --*) set -- "$@" "$thing_option" "$thing_option_value" ;;
        esac
    done <<END
$thing_differs
END
    prepare_thing_report
    # shellcheck disable=SC2086 # split into words on purpose
    change_thing "$@" ${thing_more:-}
    thing_status=$?
    described_details='' changed_object='' has_unknown_values='' thing_details='' hidden_options=''
    return "$thing_status"
}

# prepare_thing_report: sets the variables that decide what the output and a plan show of the change of $thing.
prepare_thing_report() {
    changed_object=$thing
    if is_making_plan && is_cluster_state_unknown; then has_unknown_values=yes; fi
    if uses_plan; then thing_details=$(print_thing_details); fi
    # A line "hidden --OPTION VALUE" has a value that must not be shown.
    case $thing_differs in
        *'hidden '*) hidden_options=$(printf '%s\n' "$thing_differs" | sed -n 's/^hidden //p') ;;
        *) hidden_options='' ;;
    esac
    # A description has no secrets, so a plan shows described values unfiltered. $described_details names these lines:
    #   +            the new values
    #   run, title   the command and the title. Those of an update can repeat present values, and stay filtered
    # A site's step can pass any value, so all its lines stay filtered.
    case $step in
        site-*) return 0 ;;
    esac
    described_details=+
    if is_new_thing; then described_details='+ run title'; fi
}

# print_thing_details: prints further plan lines for $thing: the checksums of the values that the change replaces.
# If the cluster's state is unknown, a planned creation may turn out to be an update, or the reverse. It then prints
# that other command as "may-run" instead.
print_thing_details() {
    if [ -z "${has_unknown_values:-}" ]; then
        printf '%s\n' "$thing_differs" | sed -n 's/^old //p' | print_value_checksums
    elif [ -z "$thing_change" ] || [ "$thing_create" = "$thing_change" ]; then
        return 0
    elif is_new_thing; then
        printf 'may-run %s\n' "$thing_change"
    else
        printf 'may-run %s\n' "$thing_create"
    fi
}

# value_of OBJECT KEY: sets $value to the value of the option. Fails if it is not set. Each object has the key "type",
# so that key tests whether it exists.
value_of() {
    value=$(cluster_values "$1" "$2")
    [ -n "$value" ]
}

# want_cluster_options WORD...: ensures that the datacenter options have these values, and no deleted ones.
want_cluster_options() {
    want_thing options 'pvesh set /cluster/options' 'pvesh set /cluster/options' "$@"
    # Each word KEY=VALUE adds the name options/KEY.
    described=$described$(printf ' options/%s\n' "$@" | sed 's/[+?:]*=.*/ /' | tr -d '\n')
    tell_others options
}

# want_no_deleted_options: unsets the deleted datacenter options, if the description has no other ones.
want_no_deleted_options() {
    if has_described_record; then
        want_thing options 'pvesh set /cluster/options' 'pvesh set /cluster/options'
    elif [ "$phase" = want ]; then
        same options
    fi
}

# tell_others KIND...: makes verify list up to twenty objects of these kinds that are not described. The step
# "exclusive" reports those of its own kinds, and the deleted ones.
tell_others() {
    is_verifying || return 0
    in_its_cluster '' || return 0
    others=$({
        # The list of described objects may be too long for a command-line argument.
        printf '%s\n' "$described $(read_described_lines object | tr '\n' ' ')"
        for others_kind in "$@"; do
            cluster_values "$others_kind"
        done
    } | awk -v Exclusive=" ${exclusive_kinds:-} " "$awk_other_objects")
    if [ -n "$others" ]; then note "also: "{{ m("thing.others", others=v("$others")) }}; fi
}
