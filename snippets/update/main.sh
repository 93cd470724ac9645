# read_arguments ARGUMENT...: sets $action, $off, $force and $source_dir.
read_arguments() {
    action=status off='' force='' source_dir=''
    for argument; do
        case $argument in
            /*) source_dir=$argument ;;
            off) off=yes ;;
            force) force=yes ;;
            # The script itself calls "due" and "major" on the other nodes, and "install" in its systemd unit.
            guests | packages | reboot | back | due | major | install) action=$argument ;;
            # These are for `pvegen update`.
            preview | locate) action=$argument ;;
            *) exit_with_usage "Unknown argument: $argument" ;;
        esac
    done
    if [ -n "$force" ] && [ "$action" != back ]; then
        exit_with_usage 'Only "back" accepts "force".'
    fi
}

exit_with_usage() {
    say "$1" >&2
    sed -n -e '/^[^#]/q' -e 's/^#   //p' "$0" >&2
    exit 64
}

# require_source_files: refuses an empty source directory. A mount point also exists while nothing is mounted on it.
require_source_files() {
    [ -n "$source_dir" ] || return 0
    if [ -z "$(find "$source_dir/" -maxdepth 1 -name '*.list' -o -name '*.sources' 2>/dev/null)" ]; then
        if [ "$action" = due ]; then
            say "? medium has no APT source files in $source_dir: is the medium mounted there?"
        fi
        refuse "$source_dir contains no APT source files (*.list, *.sources). Is the medium mounted?"
    fi
}

# is_allowed_early: whether the requested action may run although another one is due.
is_allowed_early() {
    case $action in
        guests) [ "${kind%-first}" = small ] ;;
        # A partial installation must be tried once more before it is given up, unless APT cannot even try.
        back) holds_update_lock && { ! is_half_updated || has_failed_installation || [ "$kind" = ! ]; } ;;
        *) false ;;
    esac
}

# require_due_action: exits unless the requested action can run now.
require_due_action() {
    due=$(select_next_action "$kind")
    if [ "$due" = "$action" ] || is_allowed_early; then
        return 0
    fi
    case $due in
        -)
            say "$here ${state#* }."
            exit 0
            ;;
        !) refuse "${state#* }" ;;
        *) refuse "run \"$(format_command "$due")\" first ($here: ${state#* })." ;;
    esac
}

main() {
    read_arguments "$@"
    [ "$(id -u)" = 0 ] || refuse 'run this script as root.'
    [ "$action" = locate ] || require_source_files
    if [ "$action" = install ]; then
        install_packages
        exit
    fi
    require_own_cluster
    case $action in
        major) get_major_version; exit ;;
        preview) report_preview; exit ;;
        locate) report_guest_locations; exit ;;
        *) ;;
    esac
    read_package_state
    if [ "$kind" != repair ]; then
        wait_for 60 'pve-cluster to start' list_nodes ||
            refuse 'pve-cluster is not running. See: systemctl status pve-cluster'
    fi
    [ "$action" = due ] || remove_stale_marker
    case $action in
        due) say "$(select_next_action "$kind") $state" ;;
        status)
            survey_nodes
            print_next_command
            [ -z "$next" ] || exit 2
            ;;
        *)
            require_due_action
            run_exclusively "run_$action"
            report_progress
            ;;
    esac
}
