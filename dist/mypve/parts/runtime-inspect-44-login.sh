# --- The login that started this run

# print_login_address: prints the client address of the ssh login that started this run. Under sudo, only a parent
# process still has SSH_CONNECTION.
print_login_address() {
    login=$$
    while [ "${login:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$login/environ" | sed -n 's/^SSH_CONNECTION=\([0-9A-Fa-f:.]*\) .*/\1/p'
        login=$(awk '$1 == "PPid:" { print $2 }' "/proc/$login/status")
    done 2>/dev/null | head -n 1
}

