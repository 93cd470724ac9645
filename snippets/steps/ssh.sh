step_ssh() {
{% if environment %}
    need {{ check("ssh.fine") }} \
        {{ m("ssh.fine_do") }} sshd_accepts
    on_change {{ unit }}
    # A member that was set up manually may already have such a line.
    want_block {{ sshd_config }} environment first \
        grep -q -E -e 'LC_(PVE_|[*])' {{ sshd_config }} {{ "AcceptEnv LC_PVE_TICKET\n" | heredoc }}
    settle {{ unit }} systemctl reload-or-restart {{ unit }}
    on_change ''
    want_block {{ ssh_config }} environment first \
        grep -q -E -e 'LC_(PVE_|[*])' {{ ssh_config }} {{ "SendEnv LC_PVE_TICKET\n" | heredoc }}
{% endif %}
    want_units required run {{ unit }}
}
