# ---------------------------------------------------------------------------
# Described files for sudo. One syntax error can make sudo refuse every user.
# CHAPTER sudo-files {{ digest }}

# need_valid_sudo_files PATH FUNCTION...: requires that visudo accepts the rules with these files.
need_valid_sudo_files() {
    if command -v visudo >/dev/null; then
        require_twice need_valid_sudo_preview "$@"
    elif ! will_have_program visudo sudo; then
        require_twice need_failed {{ fault("files.no_sudo") }} {{ m("files.no_sudo_do") }}
    fi
}

# need_valid_sudo_preview PATH FUNCTION...: runs the test in the preview.
need_valid_sudo_preview() {
    need_accepted_candidates sudo test_sudo_files "$(list_step_candidates /etc/sudoers "$@")" "$@"
}

# test_sudo_files: returns whether visudo accepts the rules. It prints the errors, but not the lines that they quote.
# With -f, visudo ignores the modes of the files, which the preview does not have.
test_sudo_files() {
    if sudo_errors=$(consult visudo -c -f /etc/sudoers 2>&1); then return 0; fi
    printf '%s\n' "$sudo_errors" | grep -F -e /etc/sudoers | grep -v -e ': parsed OK$'
    return 1
}
