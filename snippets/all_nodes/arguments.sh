# --- The command line
#   $call                                  check, plan, apply, verify or update
#   $named_nodes, $only, $reviewed_report  the values of --node, --only and --plan, or empty
#   $yes, $allows_removals, $updates_all   "yes" with --yes, --allow-removals and --all, or empty
#   $overrides                             --take-back and --overwrite as given, each after a space
#   $package_folder                        the DIR of update, or empty
#   $folder, $own_command                  the folder of this script, and the command that starts it again

parse_arguments() {
    call='' named_nodes='' only='' overrides='' yes='' allows_removals='' reviewed_report='' package_folder=''
    updates_all=''
    folder=$(cd "$(dirname "$0")" && pwd)
    # The launcher pvegen-bundle runs a temporary copy, and names the bundle in PVEGEN_BUNDLE.
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        own_command=$(quote_words pvegen-bundle "$PVEGEN_BUNDLE")
    else
        own_command=$(quote_words sh "$0")
    fi
    while [ "$#" -gt 0 ]; do
        case $1 in
            help | -h | --help) sed -n '2,/^[^#]/s/^# //p' "$0" && exit 0 ;;
            check | plan | apply | verify | update)
                [ -z "$call" ] || reject_usage "Give only one command, not $call and $1."
                call=$1
                ;;
            --node | --only | --plan)
                parse_option_value "$1" "${2:-}"
                shift
                ;;
            --all) updates_all=yes ;;
            --yes | -y) yes=yes ;;
            --allow-removals) allows_removals=yes ;;
            --take-back | --overwrite) overrides="$overrides $1" ;;
            *) parse_package_folder "$1" ;;
        esac
        shift
    done
    call=${call:-check}
    need_matching_options
}

# parse_package_folder DIR: an absolute path need not exist here, because the medium may be at another node.
parse_package_folder() {
    if [ "$call" != update ] || [ -n "$package_folder" ]; then reject_usage "Unknown argument: $1"; fi
    case $1 in
        /*) package_folder=$1 ;;
        *) package_folder=$(cd "./$1" 2>/dev/null && pwd) || reject_usage "$1 is neither an option nor a directory." ;;
    esac
}

# parse_option_value OPTION VALUE
parse_option_value() {
    case $2 in '' | -*) reject_usage "$1 needs a value." ;; esac
    case $1 in
        --node)
            is_word "$2" "$described_nodes" || reject_usage "There is no node $2. The nodes are: $described_nodes"
            named_nodes="$named_nodes $2"
            ;;
        --only)
            case $2 in *[!a-z0-9_-]*) reject_usage "There is no step $2." ;; esac
            [ -z "$only" ] || reject_usage '--only takes one step.'
            only=$2
            ;;
        --plan) reviewed_report=$2 ;;
    esac
}

need_matching_options() {
    if [ "$call" != apply ] && [ -n "$yes$allows_removals$reviewed_report" ]; then
        reject_usage '--yes, --allow-removals and --plan are only for apply.'
    elif [ "$call" = verify ] && [ -n "$overrides" ]; then
        reject_usage '--take-back and --overwrite are not for verify.'
    elif [ "$call" = update ] && { [ -n "$only" ] || is_word --overwrite "$overrides"; }; then
        reject_usage '--only and --overwrite are not for update.'
    elif [ -n "$updates_all" ] && { [ "$call" != update ] || [ -n "$named_nodes" ]; }; then
        reject_usage '--all is only for update, without --node.'
    elif [ -n "$updates_all" ] && ! has_terminal; then
        reject_usage 'update --all needs a terminal for its questions. Over SSH, use: ssh -t'
    elif [ -n "$allows_removals" ] && [ -z "$yes" ]; then
        reject_usage '--allow-removals is only for --yes. A plan that you confirm includes its removals.'
    elif [ -n "$yes" ] && [ -n "$reviewed_report" ]; then
        reject_usage '--plan does not ask, and applies the removals in its plans. Leave out --yes.'
    elif [ "$call" = apply ] && [ -z "$yes" ] && [ -z "$reviewed_report" ] && ! has_terminal; then
        plan_option=$(quote_words --plan "$(print_bundle_folder)/$cluster.report")
        reject_usage "There is no terminal on which to confirm the changes. Add --yes, or after plan: $plan_option"
    fi
}

reject_usage() {
    print_wrapped "$1" "All commands and options: $own_command help" >&2
    exit 2
}

# format_command COMMAND [NODES]: prints the command line with the options of this run that select its changes.
format_command() {
    printf '%s' "$own_command $1"
    if [ "$1" = update ]; then
        printf '%s' "${updates_all:+ --all}${package_folder:+ $(quote_words "$package_folder")}"
    fi
    for formatted_node in ${2:-$named_nodes}; do printf ' --node %s' "$formatted_node"; done
    printf '%s\n' "${only:+ --only $only}$overrides"
}

# format_same_command [NODES]: prints the command line that repeats this run, or runs it on these nodes.
format_same_command() {
    approval="${yes:+ --yes}${allows_removals:+ --allow-removals}"
    if [ -n "$reviewed_report" ]; then approval=" --plan $(quote_words "$reviewed_report")"; fi
    format_command "$call$approval" "${1:-}"
}
