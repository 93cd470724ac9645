# write_root_login_block PATH LINES: writes the sshd configuration with these lines as the block for root's login.
write_root_login_block() {
    restored_config=$(printf '%s' "$2" | print_with_block 'root login' first "$1") || return 1
    write_file "$1" "$restored_config$line_break" '' edited
}
