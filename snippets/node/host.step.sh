step_host() {
    if [ "$phase" = want ]; then return 0; fi # this step has only requirements
{% if mac %}
    need_mac {{ mac }}{% if mac_nics %} {{ mac_nics }}{% endif +%}
{% endif %}
{% if machine_id %}
    need_machine_id {{ machine_id }}
{% endif %}
    need_space {{ written }}
    query_packages {{ packages }} # reads their versions at once
    need_release {{ release_file }} {{ release_pattern }} {{ series | string }}
    need_packages {{ packages }}
{% if rivals %}
    need_no_rival {{ rivals }}
{% endif %}
{% if cluster_build %}
    # Requires that this description, named by its checksum, is not outdated according to /etc/pve/pvegen-builds.
    need_cluster_build "$cluster_build" {{ cluster_build[1] }}
{% endif %}
{% if declined_undos %}
    # No plan makes the removals that match these names.
    declined_undos={{ declined_undos | join("\n") | lines }}
{% endif %}
{% if lists_objects %}
    # The described cluster-wide objects, so that a later script can name the deleted ones. Users, tokens and
    # permissions are recorded in /etc/pve/pvegen-described.
    set_described_objects {{ (described_objects + [""]) | join("\n") | heredoc }}
{% endif %}
}
