step_sdn_running() {
    made_by {{ maker }}
    # For described changes, runs "pvesh set /cluster/sdn". Every node then writes /etc/network/interfaces.d/sdn and
    # runs "ifreload -a". A node that has just joined runs "pvesh set {{ "/nodes/" ~ node ~ "/network" }}" for itself.
    want_sdn_running
}
