# --- Deleted keys whose default is the safer value. Resetting one counts as a removal, which only "apply --plan" makes.
# They are in the cluster's record like the keys that are unset. A RESET is OPTION[.PART]=DEFAULT, or OPTION to unset it
{!# reset_options maps the start of an object's name to its RESETs. Each WORD is a described option of $thing; see
    want_thing. With $removed_part, a plan lists the change as a removal. #!}

# find_reset_keys WORD...: sets $pending_resets for the deleted keys of $thing that still have their applied value, and
# adds its described keys of this kind to $object_keys.
find_reset_keys() {
    pending_resets=''
    case $step in site-*) return 0 ;; esac
    case $thing in
{% for prefix, resets in reset_options.items() %}
        {{ prefix | string }}*) possible_resets={{ resets | join(" ") | string }} ;;
{% endfor %}
        *) return 0 ;;
    esac
    for possible_reset in $possible_resets; do
        reset_option=${possible_reset%%=*}
        if is_option_described "$reset_option" "$@"; then
            object_keys="$object_keys$thing $reset_option$line_break"
        elif is_option_unset "$reset_option" "$@"; then
            continue
        elif ! is_key_recorded "$reset_option" || ! differs_from_default "$possible_reset" "$@"; then
            continue
        elif has_applied_value "$reset_option"; then
            pending_resets="$pending_resets $possible_reset"
        else
            warn_of_foreign_value "$reset_option"
        fi
    done
}

# differs_from_default RESET WORD...: returns whether $thing exists, and the reset would change it.
differs_from_default() {
    # Proxmox VE drops a job's exclusions when it gets guests or a pool (update_job in PVE::API2::Backup).
    if [ "$1" = exclude ] && { is_option_described vmid "$@" || is_option_described pool "$@"; }; then return 1; fi
    ! adding_resets "$1" thing_is && [ -n "$thing_lacks" ]
}

# adding_resets RESETS COMMAND...: runs the command with further words for these resets.
adding_resets() {
    added_resets=$1
    shift
    for added_reset in $added_resets; do
        case $added_reset in
            *.*=*) reset_word=${added_reset%%.*}+=${added_reset#*.} ;;
            *=*) reset_word=$added_reset ;;
            *) reset_word=unset:$added_reset ;;
        esac
        # One word must have all parts of a property string.
        for given_word in "$@"; do
            shift
            case $given_word in
                "${added_reset%%.*}"+=*) reset_word=$reset_word,${given_word#*=} ;;
                *) set -- "$@" "$given_word" ;;
            esac
        done
        set -- "$@" "$reset_word"
    done
    "$@"
}

# reconcile_with_resets WORD...: calls reconcile_thing with $pending_resets, or leaves those to a plan.
reconcile_with_resets() {
    reset_names=$(printf '%s\n' "${pending_resets# }" | sed 's/=[^ ]*//g; s/ /,/g')
    if is_judged_here && ! has_consent "${removed_part:-$thing/$reset_names}"; then
        report_withheld_resets
        for withheld_reset in $pending_resets; do
            object_keys="$object_keys$thing ${withheld_reset%%=*}$line_break"
        done
        reconcile_thing "$@"
    elif [ -n "${removed_part:-}" ]; then
        adding_resets "$pending_resets" reconcile_thing "$@"
    else
        removed_part=$thing/$reset_names removal_effect={{ m("effect.reset") }}
        # The consent to the change of a job or storage also covers any pruning.
        if [ -n "${thing_guard:-}" ]; then
            irreversible adding_resets "$pending_resets" reconcile_thing "$@"
        else
            adding_resets "$pending_resets" reconcile_thing "$@"
        fi
        removed_part=''
    fi
}

# report_withheld_resets: reports the resets that wait for a plan.
report_withheld_resets() {
    if [ -n "${secret:-}" ]; then return 0; fi
    adding_resets "$pending_resets" thing_is
    report_waiting_removal "$thing/$reset_names" {{ m("thing.reset_todo") }} \
        {{ fault("thing.not_reset", thing=v("$thing"), options=v("$reset_names")) }} \
        diff "$thing_lacks" help {{ m("thing.not_reset_do", maker=v("$maker")) }}
}

# expect_stated_options WORD...: calls expect_stated_key for each option of $thing that can have an unsafe value.
expect_stated_options() {
    case $step:$thing in
        site-*) return 0 ;;
{% for prefix, options in judged_options.items() %}
        *:{{ prefix | string }}*) judged_options={{ options | join(" ") | string }} ;;
{% endfor %}
        *) return 0 ;;
    esac
    for judged_option in $judged_options; do
        find_stated_value "$judged_option" "$@"
        if is_option_unset "$judged_option" "$@"; then
            expect_stated_key "$thing" "${thing%%/*}.$judged_option" '' print_inherited_value "$thing" "$judged_option"
        else
            expect_stated_key "$thing" "${thing%%/*}.$judged_option" "$found_stated_value" \
                cluster_values "$thing" "$judged_option"
        fi
    done
}

# print_inherited_value OBJECT OPTION: prints the undescribed value that takes effect once the option is unset. Only a
# backup job inherits one.
print_inherited_value() {
    case $1:$2 in job/*:script) ;; *) return 0 ;; esac
    # The store has the lines of /etc/vzdump.conf that a [[file]] has written. One that is about to change is unknown.
    if will_provide change /etc/vzdump.conf || will_provide original /etc/vzdump.conf; then return 0; fi
    grep -q -s -E -e '^(written )?script:' "$state_dir/written/etc/vzdump.conf" "$state_dir/lines/etc/vzdump.conf" ||
        print_default_hook
}
