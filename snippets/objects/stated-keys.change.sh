# record_unsafe_key LINE: adds a line to the record. It comes before the change, so that an interrupted run has it too.
record_unsafe_key() {
    unsafe_keys=$unsafe_keys$1$line_break
    save_unsafe_keys
}

# forget_unsafe_key LINE: deletes a line from the record.
forget_unsafe_key() {
    unsafe_keys=${unsafe_keys%%"$line_break$1$line_break"*}$line_break${unsafe_keys#*"$line_break$1$line_break"}
    save_unsafe_keys
}

# save_unsafe_keys: writes the record.
save_unsafe_keys() {
    save "$state_dir/unsafe-keys" "$(printf '%s' "$unsafe_keys" | sed '/^$/d')$line_break"
}
