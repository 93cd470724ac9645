# set_service UNIT VERB...: records the unit's state for an undo, then runs systemctl with each VERB.
set_service() {
    look_at_unit "$1"
    case $unit_active in
        active | activating) record_entry "$1" "$unit_file active" ;;
        *) record_entry "$1" "$unit_file inactive" ;;
    esac
    change_unit "$@"
}
