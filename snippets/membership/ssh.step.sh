step_ssh() {
{% if environment %}
    need_valid_sshd_config
    on_change {{ unit }}
    # Adds these lines between two markers. A member that was set up manually needs none if grep finds such a line.
    want_block {{ sshd_config }} environment first \
        grep -q -E -e 'LC_(PVE_|[*])' {{ sshd_config }} {{ "AcceptEnv LC_PVE_TICKET\n" | heredoc }}
    settle {{ unit }} systemctl reload-or-restart {{ unit }}
    on_change '' # the client's configuration needs no reload
    want_block {{ ssh_config }} environment first \
        grep -q -E -e 'LC_(PVE_|[*])' {{ ssh_config }} {{ "SendEnv LC_PVE_TICKET\n" | heredoc }}
{% endif %}
    want_units required run {{ unit }}
}
