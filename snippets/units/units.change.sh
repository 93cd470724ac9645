# set_service UNIT VERB...: records the unit's state for an undo, then runs systemctl with each VERB.
set_service() {
    require_unit_state "$1"
    record_entry "$1" "$(print_unit_record)"
    if change_unit "$@"; then return 0; fi
    # expect_service reports a unit that does not start while a secret file is missing.
    if [ -z "${missing_secret_files:-}" ] || [ "$last_verb" != start ]; then return 1; fi
    case $* in *' enable start') differs_how=enable ;; *) differs_how='' ;; esac
}
