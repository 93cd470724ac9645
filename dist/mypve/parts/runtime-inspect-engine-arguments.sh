# --- Command line. Most options set the variable of their name, which is otherwise empty. The others are:
#   plan FILE   $plan_to      --plan FILE   $plan_from      --ask   $asks      --yes   $is_confirmed
#   --text      $text is "all". It is "screen" by default on a terminal, and empty for TAP

# read_call WORD...: parses the command and its options, in any order. Chapters add more by defining functions such as
# call_admit and option_fingerprint.
read_call() {
    call='' only='' from='' quiet='' text='' argument_count=$# receipt_file='' password_fd='' plan_to='' plan_from=''
    overwrite='' take_back='' new_cluster='' asks='' activate=now confirm=proof confirm_within=180
    verify_follows='' medium_dir='' is_confirmed=''
    if [ -t 1 ]; then text=screen; fi
    while [ "$#" -gt 0 ]; do
        value=${2:-}
        if [ "$1" = watch ] && ! command -v call_watch >/dev/null; then wrong_call 'Drift detection is not configured for this node. Add a [watch] table to the description, build again, and run apply.'; fi
        # A branch fails if its word is not valid here. One that takes $value shifts it.
        case $1 in
            -h | --help) call=help && return 0 ;;
            --ask) asks=yes ;;
            --yes) is_confirmed=yes ;;
            --quiet) quiet=yes ;;
            --text) text=all ;;
            --tap) text='' ;;
            --overwrite) overwrite=yes ;;
            --verify-follows) verify_follows=yes ;;
            --take-back) take_back=yes ;;
            --new-cluster) is_word create "$step_names" && new_cluster=yes ;;
            --only) [ -z "$only$from" ] && accept_step_name "$1" "$value" "$undo_steps" && only=$value && shift ;;
            --from) [ -z "$only$from" ] && accept_step_name "$1" "$value" '' && from=$value && shift ;;
            --confirm) accept_value "$1" "$value" manual && confirm=manual && shift ;;
            --activate) accept_value "$1" "$value" reboot && activate=reboot && shift ;;
            --confirm-within)
                # systemd treats an overlong time limit as none, and would never roll back.
                case $value in '' | 0* | *[!0-9]* | ???????*) wrong_call '--confirm-within takes a number of seconds, at most 999999 (eleven days)' ;; esac
                confirm_within=$value && shift
                ;;
            --receipt)
                case $value in /*) receipt_file=$value ;; *) receipt_file=$PWD/$value ;; esac
                case $value in '' | -* | */) false ;; *) shift ;; esac
                ;;
            --medium)
                case $value in '' | [!/]* | *[!A-Za-z0-9_./:+-]*) wrong_call '--medium needs an absolute path without spaces or special characters, such as /usb.' ;; esac
                medium_dir=$value && shift
                ;;
            --plan) [ -z "$plan_from" ] && read_plan_path "$@" && plan_from=$plan_path && shift ;;
            plan) [ -z "$call" ] && read_plan_path "$@" && call=plan plan_to=$plan_path && shift ;;
            --* | secret)
                option=option_$(printf '%s' "${1#--}" | tr - _)
                command -v "$option" >/dev/null && "$option" "$value" && shift
                ;;
            check | apply | verify | rollback | confirm | steps | help) [ -z "$call" ] && call=$1 ;;
            copy-scripts | copy-for-update | network-*) [ -z "$call" ] && call=$1 ;; # only other scripts run these
            lacks-packages) [ -z "$call" ] && is_word install "$step_names" && call=lacks_packages ;; # and this
            *)
                case $call in
                    '') command -v "call_$1" >/dev/null && call=$1 ;;
                    watch) parse_watch_argument "$1" ;;
                    *) false ;;
                esac
                ;;
        esac || reject_argument "$1"
        shift
    done
    call_typed=${call:-check}
    call=$call_typed
    if [ -n "$plan_to" ]; then call_typed="plan $(as_typed "$plan_to")"; fi
    set_repeated_options
    if [ -n "$asks" ] && ! fits_ask; then wrong_call '--ask is only for apply, without --plan, --tap and --password-fd.'; fi
    do_options_fit_command || wrong_call "the command $call does not accept one of the given options"
}

# set_repeated_options: sets $repeated_options to those that a suggested follow-up command must repeat.
set_repeated_options() {
    repeated_options="${only:+ --only $only}${from:+ --from $from}${take_back:+ --take-back}${new_cluster:+ --new-cluster}"
    if [ "$activate" = reboot ]; then repeated_options="$repeated_options --activate reboot"; fi
    repeated_options=$repeated_options${medium_dir:+ --medium $medium_dir}
    if [ -n "${is_part_of_ask:-}" ]; then
        repeated_options=" --ask$repeated_options"
    elif [ -n "$plan_from" ]; then
        repeated_options="$repeated_options --plan $(as_typed "$plan_from")"
    fi
}

# do_options_fit_command: fails if an option has no effect on the command. check and verify accept those of apply.
do_options_fit_command() {
    if [ -n "$is_confirmed" ] && [ "$call" != rollback ]; then return 1; fi
    case $call${plan_from:+ --plan} in
        check | apply | verify | plan | 'check --plan' | 'apply --plan') ;;
        *--plan) false ;;
        rollback) [ "$activate" = now ] && [ -z "$from$overwrite$take_back$receipt_file$medium_dir" ] ;;
        secret) [ -z "$only$from$overwrite$take_back$medium_dir" ] ;;
        watch) [ "$activate" = now ] && [ -z "$only$from$overwrite$take_back$receipt_file$quiet$medium_dir" ] ;;
        *) [ "$argument_count" -le 1 ] ;;
    esac
}

# fits_ask: returns whether --ask can be combined with the rest of the command line. On a terminal, only --tap clears
# $text.
fits_ask() {
    if [ -t 1 ] && [ -z "$text" ]; then return 1; fi
    [ "$call" = apply ] && [ -z "$plan_from$password_fd" ]
}

# accept_step_name OPTION VALUE FURTHER-STEPS: exits with a usage error unless VALUE names a step.
accept_step_name() {
    if is_word "$2" "$step_names $3"; then return 0; fi
    case $2 in '' | -*) wrong_call "$1 needs the name of a step: $step_names" ;; esac
    wrong_call "This script has no step $2. Its steps: $step_names"
}

# accept_value OPTION VALUE VALID: exits with a usage error unless VALUE is the valid one.
accept_value() {
    [ "$2" = "$3" ] || wrong_call "$1 accepts only the value $3."
}

# reject_argument WORD: exits with a usage error. For an option of other tools it names the equivalent command.
reject_argument() {
    case $1 in
        --check | --dry-run | --dryrun | --noop | --test | -n | -C) equivalent=check ;;
        --diff | -D) equivalent='check --text' ;;
        --apply | --verify | --rollback | --steps) equivalent=${1#--} ;;
        --list-tasks | --list-tags) equivalent=steps ;;
        *) wrong_call "Unknown, repeated or invalid argument: $1" ;;
    esac
    wrong_call "Unknown option: $1. Did you mean: sh $again $equivalent"
}

# read_plan_path plan|--plan FILE: sets $plan_path to the absolute path of FILE.
read_plan_path() {
    case ${2:-} in
        '' | -* | */) wrong_call "$1 needs a file name, for example: $1 $node.plan" ;;
        /*) plan_path=$2 ;;
        *) plan_path=$PWD/${2#./} ;;
    esac
}

# wrong_call WHY: prints a usage error and a pointer to the help, and exits.
wrong_call() {
    end_call 64 "$1$line_break""All commands and options: sh $again help; all steps: sh $again steps"
}

# is_word WORD LIST: returns whether the space-separated LIST contains WORD.
is_word() {
    case $1 in '' | *' '*) return 1 ;; esac
    case " $2 " in *" $1 "*) ;; *) return 1 ;; esac
}

# as_typed WORD...: prints the words as a shell command, quoted where necessary.
as_typed() {
    for typed_word in "$@"; do
        shift
        case $typed_word in
            *\'* | *[[:cntrl:]]*) typed_word="'$(printf '%s\n' "$typed_word" | sed "s/'/'\\\\''/g")'" ;;
            '' | *[!A-Za-z0-9_./:@%+,=-]*) typed_word="'$typed_word'" ;;
        esac
        set -- "$@" "$typed_word"
    done
    printf '%s\n' "$*"
}

