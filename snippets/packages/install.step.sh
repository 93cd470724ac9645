step_install() {
{% include 'packages/access.fragment.sh' %}
    # Runs "apt-get install" to install the first packages and to remove the second ones. Only the node can find the
    # files and services that this changes. A package's own scripts may restart its service.
{% if sources %}
    # If another repository fails, it uses only those in the last argument.
{% endif %}
    want_packages {{ install | join(" ") | string }} {{ remove | join(" ") | string }}{% if sources %} \
        {{ sources | join(" ") | string }}{% endif +%}
}
