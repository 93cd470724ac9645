# set_service UNIT VERB...: records the unit's state for an undo, then runs systemctl with each VERB.
set_service() {
    look_at_unit "$1"
    record_entry "$1" "$(print_unit_record)"
    change_unit "$@"
}
