# --- Only with etcnet: the commands of a network change, for a plan

# plan_network_commands: prints the commands of change_network.
plan_network_commands() {
    print_plan_command run systemctl stop "$network_unit"
    plan_clear_interfaces
    print_plan_command run systemctl start "$network_unit"
}

