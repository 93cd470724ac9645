# set_storage_key ID KEY-FILE: stores $file_text as the storage's key, or in the file where it waits for the storage.
set_storage_key() {
    if is_new_storage "$1"; then
        run "$thing" send_storage_key keep_secret "$2"
    else
        run "$thing" send_storage_key pvesm set "$1" --encryption-key /dev/stdin
    fi
    [ "$run_status" -eq 0 ] && [ -s "$2" ]
}

# send_storage_key COMMAND...: runs the command with $file_text as its input. Its output is dropped, because the API
# call returns the key.
send_storage_key() {
    set +x
    printf '%s\n' "$file_text" | "$@" >/dev/null
}
