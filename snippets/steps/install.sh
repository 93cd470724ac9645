step_install() {
    want_packages {{ install | join(" ") | string }} {{ remove | join(" ") | string }}
}
