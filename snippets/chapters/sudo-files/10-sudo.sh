# ---------------------------------------------------------------------------
# Described files for sudo. One syntax error can make sudo refuse every user.
# CHAPTER sudo-files {{ digest }}

# need_valid_sudo_files PATH FUNCTION...: requires that visudo accepts the rules with these files.
need_valid_sudo_files() {
    if command -v visudo >/dev/null; then
        require_twice need_valid_sudo_copy "$@"
    elif ! will_have_program visudo sudo; then
        require_twice need_failed {{ fault("files.no_sudo") }} {{ m("files.no_sudo_do") }}
    fi
}

# need_valid_sudo_copy PATH FUNCTION...: runs the test on a copy of the rules.
need_valid_sudo_copy() {
    need_valid_copy sudo test_sudo_copy print_sudo_include_rule /etc/sudoers "$@"
    remove_trial_copy
}

# print_sudo_include_rule: prints the rule for make_trial_copy. A relative path starts at the including file.
print_sudo_include_rule() {
    printf '%s\n' "s|^([[:blank:]]*[#@]include(dir)?[[:blank:]]+\"?)(/etc/sudoers)|\\1$trial_root\\3|"
}

# test_sudo_copy: returns whether visudo accepts the copy. It prints the errors, but not the lines that they quote.
test_sudo_copy() {
    if sudo_errors=$(visudo -c -f "$trial_root/etc/sudoers" 2>&1); then return 0; fi
    printf '%s\n' "$sudo_errors" | grep -F -e "$trial_root" | grep -v -e ': parsed OK$'
    return 1
}
