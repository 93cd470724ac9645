    made_by {{ maker }}
{% for need in needs %}
    need_version_for {{ need.what }} {{ need.since }}
{% endfor %}
{% if packages %}
    need_packages {{ packages }}
{% endif %}
{% if there %}
    need_there {{ there }}
{% endif %}
{% for one in servers %}
    need_server {{ one.thing }} {{ one.server }} {{ one.port }}
{% endfor %}
{% for thing in things %}
{% if "type=matcher" in thing.words %}
    want_matcher {{ thing.after | join(" ") | string }} {{ thing.thing }} {{ thing.create }} \
{% elif thing.after %}
    {{ thing.function | sh }} {{ thing.after | join(" ") }} {{ thing.thing }} {{ thing.create }} \
{% elif thing.secret %}
    want_secret_thing {{ thing.secret }} {{ thing.thing }} {{ thing.create }} \
{% elif thing.manual_secrets %}
    want_webhook_with_secrets {{ thing.manual_secrets | join(" ") }} {{ thing.thing }} {{ thing.create }} \
{% else %}
    want_thing {{ thing.thing }} {{ thing.create }} \
{% endif %}
        {{ thing.change }}{{ " " | sh if thing.words }}{{ thing.words }}
{% endfor %}
{% set pausable = namespace(things=[]) %}
{% for thing in things if thing.thing.rpartition("/")[0] in ("ha/rules.cfg", "notifications.cfg", "replication.cfg", "status.cfg") %}
{% if "disable=0" not in thing.words and "disable=1" not in thing.words and "unset:disable" not in thing.words %}
{% set pausable.things = pausable.things + [thing.thing] %}
{% endif %}
{% endfor %}
{% for some in pausable.things | rows %}
    expect_enabled {{ some }}
{% endfor %}
    tell_others {{ files }}
