step_sdn() {
{% include 'steps/collection/things.sh' %}
{% for some in vnets | rows %}
    need_no_moving_permissions {{ some }}
{% endfor %}
}

# The objects and options whose pending changes are activated. Other changes are drafts.
{% set listed = namespace(text="") %}
{% for thing in things %}
{% set listed.text = listed.text ~ "\n" ~ thing.thing %}
{% for word in thing.words if "=" in word or word.startswith("unset:") %}
{% set listed.text = listed.text ~ " " ~ word.partition("=")[0].removeprefix("unset:") %}
{% endfor %}
{% endfor %}
described_sdn={{ listed.text | lines }}
