step_install() {
    # Runs "apt-get install" to install the first packages and to remove the second ones. Only the node can find the
    # files and services that this changes. A package's own scripts may restart its service.
    want_packages {{ install | join(" ") | string }} {{ remove | join(" ") | string }}
}
