# --- Undoing [[file]]. The entries of these steps are:
#   PATH created, PATH MODE OWNER   a directory
#   PATH|lines                      single lines of the file are set; a script of 0.6.0 needs this to undo them
#   PATH|twins-ID COUNT TEXT        a line is no longer described, but that many lines have its text
#   PATH|due                        the file has changed or its command has started, and that has yet to succeed
#   PATH|run COMMAND                this command has run for the file
#   PATH|reload SERVICE             this service loads what the command produces
#   PATH|template, NAME|value       the store has the file's template, or a secret value

# undo_files: undoes all files and directories.
undo_files() {
    undo_other_files ''
    reload_after_files
    undo_other_values
}

# undo_apt_files: undoes all files and directories of APT.
undo_apt_files() {
    undo_files
}

# undo_other_files PATH...: restores the files and directories that are no longer described, which is all but these.
undo_other_files() {
    if [ "$step" = files ]; then undo_other_lines "$@"; fi
    undo_entries undo_file_entry "$@"
    find_undone_hooks "$@"
    # shellcheck disable=SC2086 # split into words on purpose
    set -- "$@" $undone_hooks
    undo_paths "$@"
    undo_other_commands "$@"
}

# undo_file_entry KEY DATA: undoes one entry of the store. Fails for those of commands, which follow the files.
undo_file_entry() {
    if is_path_excepted "${1%'|'*}"; then return 1; fi
    case $1 in
        *'|lines') ;;
        *'|'*) return 1 ;;
        *) undo_directory "$1" "$2" ;;
    esac
}

# undo_directory PATH created|'MODE OWNER': reports a directory that we have created or changed. undo_paths tries to
# remove it again, after our files in it.
undo_directory() {
    if [ ! -d "$1" ] || [ -L "$1" ]; then
        return 0
    elif [ "$2" = created ]; then
        differs --fault "undo.path|path=$1" "$1 is no longer described, but has not been restored" "$1" 'remove if empty' '' remove_empty_directory "$1"
    elif [ "$(stat -c '%a %u:%g' "$1")" != "$2" ]; then
        differs --fault "undo.path|path=$1" "$1 is no longer described, but has not been restored" "$1" 'restore its mode and owner' '' \
            set_directory_attributes "$1" "${2% *}" "${2#* }"
    fi
}

# is_login_banner PATH: returns whether PATH is /etc/issue, and has a text of pvebanner. That program rewrites the file
# at each boot, and leaves it empty if the node's name does not resolve (bin/pvebanner in pve-manager).
is_login_banner() {
    if [ "$1" != /etc/issue ] || [ ! -f "$1" ] || [ -L "$1" ] || cmp -s "$1" "$state_dir/written$1"; then return 1; fi
    ! grep -q -v -x -E -e '-*|  https://[^ ]*:8006/|configure this server - connect to:' \
        -e 'Welcome to the Proxmox Virtual Environment[.] Please use your web browser to ?' "$1"
}

# report_edited_file PATH: reports that a rollback leaves an edited file. It may be binary or secret, so nothing is
# merged, and no diff is shown.
report_edited_file() {
    failed --fault "rollback.left|path=$1" "$1 was edited after this script wrote it, so it was not restored" help "The original is saved as $state_dir/first$1. If that copy is missing, the file did not exist originally."
}

# shorten_diff <DIFF: prints at most 500 lines of 1000 bytes, which limits the size of logs, receipts and plans.
shorten_diff() {
    awk -v more='further lines:' '
        NR <= 500 { print (length($0) > 1000 ? substr($0, 1, 1000) "..." : $0) }
        END { if (NR > 500) print "\\", more, NR - 500 }'
}

# reload_after_files: makes systemd and the services load the changed files. A unit file has the on_change name
# "daemon-reload". Any file whose unit must be restarted has "daemon-reload+UNIT". A source of the boot files has the
# name "initramfs" or "boot-entries".
reload_after_files() {
    if [ "$phase" != want ]; then return 0; fi
    finish_boot_files
    for changed_name in $(list_changed_services | grep -e '^daemon-reload'); do
        unit_to_restart=${changed_name#daemon-reload}
        unit_to_restart=${unit_to_restart#+}
        if postpone_reload "$unit_to_restart"; then continue; fi
        systemd_commands="systemctl daemon-reload${unit_to_restart:+; systemctl try-restart $unit_to_restart}"
        differs --fault "unit.outdated|unit=systemd|command=$systemd_commands" "systemd has not loaded its changed configuration; to fix: $systemd_commands" \
            systemd "run $systemd_commands" '' load_unit_files "$changed_name" "$unit_to_restart"
    done
    reload_changed_services
}

# describe_load_unit_files NAME [UNIT]: describes the reload of systemd, for a plan.
describe_load_unit_files() {
    printf '%s\n' "unit ${2:-systemd}" 'run systemctl daemon-reload' ${2:+"run systemctl try-restart $2"}
}

