# --- Where a firewall change is confirmed. This part needs no other function or variable of the script

# is_real_console: returns whether the administrator is at the node's screen or serial port, which no firewall rule can
# cut off. The web interface's shell is a pseudo-terminal. all_nodes.sh passes its own terminal in PVEGEN_TERMINAL.
is_real_console() {
    printf '%s\n' "${PVEGEN_TERMINAL:-$(tty)}" | grep -q -x -E -e '/dev/(tty|ttyS|ttyAMA|hvc)[0-9]+'
}

# describe_firewall_trial SCRIPT: prints how the administrator will confirm a firewall change.
describe_firewall_trial() {
    if is_real_console; then
        printf '%s\n' 'Stay at this console: the firewall change is reverted unless you confirm it.'
    else
        printf '%s\n' 'The firewall change is reverted unless a new login confirms it within a minute. When the script asks for it, log in from outside and run:' "  sh $1 confirm"
    fi
}

