# Reading the notes, the lines of the file $lock. take_update_lock and take_stop_lock list them.

holds_update_lock() {
    [ -e "$lock" ]
}

get_other_lock_holder() {
    query_tree "$lock_dir" | sed 's/.*\///' | grep -v -x -F -e "$here"
}

require_no_other_update() {
    other=$(get_other_lock_holder) || return 0
    refuse "$other is being updated, and holds the update lock. To finish or cancel that, run there: sh update.sh"
}

has_note() {
    query_file "$lock" | grep -q -x -F -e "$1"
}

# list_notes KEY: prints the notes with this key, without it.
list_notes() {
    query_file "$lock" | sed -n "s/^$1 //p"
}

# list_noted_guests: prints "TOOL ID" for each guest that was running here.
list_noted_guests() {
    query_file "$lock" | grep -x -E '(qm|pct) [0-9]+'
}

# has_changed maintenance|noout|ha-services|release: whether this update did that. pvegen 0.3.0 assumed all four.
has_changed() {
    has_note "changed $1" || ! has_note 'format 2'
}

is_evacuated() {
    holds_update_lock && { has_note evacuated || ! has_note 'format 2'; }
}
