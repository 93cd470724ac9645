# write_script_copy SOURCE PATH: replaces a script atomically, because it may be running.
write_script_copy() {
    if (umask 077 && cat "$1" >"$2.new.$$") && replace "$2.new.$$" "$2"; then return 0; fi
    rm -f "$2.new.$$"
    return 1
}

