# --- Deleted keys. The cluster's record has a line "key OBJECT OPTION" for each resettable option that has been
# applied, and since 0.10.0 a line "value OBJECT OPTION CHECKSUM"
#
# $thing is the current object, and each WORD one of its described options, KEY=VALUE. A recorded option that is no
# longer described is unset, unless someone has given it another value since.
{!# resettable_options maps the start of an object's name to its options.
    "read_described_lines KEYWORD" prints those lines of the record, without the keyword. #!}

# shellcheck disable=SC2016 # awk text
awk_key_checksums={{ awk("objects/key_checksums") }}

# set_resettable_options: sets $resettable_options to the options of $thing that are unset when their keys are deleted.
set_resettable_options() {
    case $thing in
{% for prefix, options in resettable_options.items() %}
        {{ prefix | string }}*) resettable_options={{ options | join(" ") | wordwrap(72, false, "\n            ", false) | lines }} ;;
{% endfor %}
        *) resettable_options='' ;;
    esac
}

# find_deleted_keys WORD...: compares the words of want_thing with the record. Sets $unset_words to the further words
# that unset the deleted options of $thing, and $object_keys to its lines in the record once it is as described.
find_deleted_keys() {
    unset_words='' object_keys=''
    # Several custom steps may each describe some options of one object.
    case $step in site-*) return 0 ;; esac
    set_resettable_options
    for resettable_option in $resettable_options; do
        if is_option_unset "$resettable_option" "$@"; then continue; fi
        if ! is_option_described "$resettable_option" "$@"; then
            if ! is_key_recorded "$resettable_option" || ! is_option_set "$resettable_option"; then continue; fi
            if ! has_applied_value "$resettable_option"; then
                warn_of_foreign_value "$resettable_option"
                continue
            elif [ -z "${secret:-}" ] || ! follows_old_format; then # "secret" takes no plan
                unset_words="$unset_words unset:$resettable_option"
                continue
            fi
        fi
        object_keys="$object_keys$thing $resettable_option$line_break"
    done
}

# is_option_described OPTION[.PART] WORD...: returns whether one of the words gives the option or its part a value.
is_option_described() {
    sought_option=${1%%.*} sought_part=''
    case $1 in *.*) sought_part=,${1#*.}= ;; esac
    shift
    for option_word in "$@"; do
        case $option_word in "$sought_option"=* | "$sought_option"[:+]=*) ;; *) continue ;; esac
        case ,${option_word#*=} in *"$sought_part"*) return 0 ;; esac
    done
    return 1
}

# is_option_unset OPTION[.PART] WORD...: returns whether one of the words unsets the option, or a part of it.
is_option_unset() {
    unset_word=unset:$1
    shift
    for option_word in "$@"; do
        case $option_word in "$unset_word" | "$unset_word".*) return 0 ;; esac
    done
    return 1
}

# is_option_set OPTION[.PART]: returns whether $thing has a value for the option or its part.
is_option_set() {
    value_of "$thing" "${1%%.*}" && is_option_described "$1" "${1%%.*}=$value"
}

# is_key_recorded OPTION[.PART]: returns whether the record has this option of $thing. Each step reads the record once.
is_key_recorded() {
    if [ "${recorded_keys_step:-}" != "$step" ]; then
        recorded_keys=$line_break$(read_described_lines key)$line_break recorded_keys_step=$step
        if has_deleted_imports; then
            recorded_keys=$recorded_keys$(list_imminent_records | sed -n 's/^key //p')$line_break
        fi
    fi
    case $recorded_keys in *"$line_break$thing $1$line_break"*) return 0 ;; esac
    return 1
}

# has_applied_value OPTION[.PART]: returns whether this option of $thing has the recorded checksum, if there is one.
has_applied_value() {
    recorded_values=$line_break$(read_described_lines value)$line_break
    case $recorded_values in *"$line_break$thing $1 "*) ;; *) return 0 ;; esac
    case $recorded_values in *"$line_break$(print_key_checksums "$thing $1")$line_break"*) return 0 ;; esac
    return 1
}

# warn_of_foreign_value OPTION[.PART]: names a deleted key that stays. It leaves the record with the next apply.
warn_of_foreign_value() {
    if [ "$call" = verify ] || [ -z "$makes" ]; then return 0; fi
    value_owner=$thing
    if [ "$thing" = options ]; then value_owner='[datacenter]'; fi
    foreign_key=$(printf '%s' "$1" | sed 's/^location$/&_latitude/; y/.-/__/')
    note_warning {{ m("thing.foreign_value", option=v("$1"), thing=v("$value_owner")) }}" "{{ m("thing.unset_do", key=v("$foreign_key")) }}
}

# print_key_checksums KEYS: prints each line "OBJECT OPTION" with the checksum of its present value. It reads each file
# only once.
print_key_checksums() {
    # Reduce each object to its file or its kind. Groups, pools and tokens are in the users' file.
    key_sources=$(printf '%s\n' "$1" | awk 'NF == 2 {
        if (!sub(/[.]cfg\/.*/, ".cfg")) sub(/[\/ ].*/, "")
        sub(/^(group|pool|token)$/, "user")
        if (!seen[$0]++) print
    }')
    {
        for key_source in $key_sources; do cluster_values "$key_source"; done
        printf '%s\n' "$1" | sed 's/^/key /'
    } | awk "$awk_checksum$awk_key_checksums"
}

# note_applied_keys: adds $thing, which is as described now, and its keys to those that the step will record.
note_applied_keys() {
    if [ "$call" != apply ] || [ -z "$makes" ]; then return 0; fi
    case $step in site-*) return 0 ;; esac
    add_applied_keys "$thing" "$object_keys" print_key_checksums
}
