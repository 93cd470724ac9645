{!# Realms, roles, groups, users, tokens, pools and permissions, in the order in which they depend on each other.
    The values come from pvegen/tables/access/plan.py:
      maker               the node whose script makes the changes; the other nodes only compare
      needs               features ("what") that require a minimum version of Proxmox VE ("since")
      lost                described privileges that Proxmox VE has removed in the version "gone"
      case_insensitive    the "users" of case-insensitive realms, which only versions from "since" on can create
      has, words          an object's options, each KEY=VALUE
      fixed               the options that cannot change once the realm exists; "--" ends them
      secrets             realms with a bind password; client_keys are the OpenID realms, whose key is optional
      realm_subjects      undescribed users and groups that a realm's sync or login creates
      undescribed_groups  groups that must exist already; pam_accounts are the Linux accounts that must
      token_policy        the described "parts" of the datacenter's token policy, and the "tokens" that it applies to
      rights              permissions: "who" is the holder, "of" its kind (users, groups or tokens), "stated" its roles
    tell_others makes verify list the undescribed objects of these kinds. The filter "rows" splits a list into lines,
    and "sh" inserts text without quoting it. #!}
step_access() {
    made_by {{ maker }}
{% for need in needs %}
    need_version_for {{ need.what }} {{ need.since }}
{% endfor %}
{% if case_insensitive is defined %}
    need_version_for_new_users {{ case_insensitive.since }}{% for row in case_insensitive.users | rows %} \
        {{ row }}{% endfor %}

{% endif %}
{% for one in lost %}
    need_privilege {{ one.role }} {{ one.privilege }} {{ one.gone }}
{% endfor %}
{% for one in undescribed_groups %}
    need_user_group {{ one.user }} {{ one.group }}{% for row in groups | map(attribute="name") | rows %} \
        {{ row }}{% endfor %}

{% endfor %}
{% for realm in realms %}
{% for path in realm.files %}
    want_login_file {{ "realm/" ~ realm.name }} {{ path }}
{% endfor %}
    want_realm_thing {{ "realm/" ~ realm.name }} {{ realm.create }} {{ realm.change }} \
        {{ "type=" ~ realm.type }}{{ " " | sh if realm.fixed }}{{ realm.fixed }} \
        --{% for row in realm.has | rows %} \
        {{ row }}{% endfor %}

{% endfor %}
{% for name in secrets %}
    # "secret {{ name }}" writes the password to {{ "/etc/pve/priv/" ~ name ~ ".pw" }} (before Proxmox VE 6.2, in priv/ldap).
    want_secret {{ name }}
{% endfor %}
{% for name in client_keys %}
    want_secret {{ name }} optional
{% endfor %}
{% for sync in syncs %}
    want_sync {{ sync.name }} {{ sync.words }}
{% endfor %}
{% for role in roles %}
    want_thing {{ "role/" ~ role.name }} {{ "pveum roleadd " ~ role.name }} {{ "pveum rolemod " ~ role.name }} {{ role.has }}
{% endfor %}
{% for group in groups %}
    want_thing {{ "group/" ~ group.name }} {{ "pveum groupadd " ~ group.name }} {{ "pveum groupmod " ~ group.name }}{{ " " | sh if group.has }}{{ group.has }}
{% endfor %}
{% if realm_subjects %}
    # A realm creates these. While one is missing, whatever needs it waits. The sync command is only shown, never run.
{% endif %}
{% for subject in realm_subjects %}
    await_realm_subject {{ subject.name }}{% if subject.sync %} {{ subject.sync }}{% endif %}

{% endfor %}
{% if users | selectattr("is_external") | list %}
    # Records the users of realms in /etc/pve/pvegen-realm-users, and does not revert the changes of a sync or a login.
{% endif %}
{% for user in users %}
    {{ ("want_realm_user" if user.is_external or user.has_realm_group else "want_thing") | sh }} {{ "user/" ~ user.name }} {{ ("pveum usermod " if user.name == "root@pam" else "pveum useradd ") ~ user.name }} {{ "pveum usermod " ~ user.name }}{{ " " | sh if user.has }}{{ user.has }}
{% endfor %}
{% for user in users if user.secret %}
    want_secret {{ "user/" ~ user.name }}{{ " optional" | sh if user.secret == "optional" }}
{% endfor %}
{% if pam_accounts %}
    note_missing_pam_accounts{% for row in pam_accounts | rows %} \
        {{ row }}{% endfor %}

{% endif %}
{% if token_policy is defined %}
    need_allowed_tokens {{ token_policy.parts }}{% for row in token_policy.tokens | rows %} \
        {{ row }}{% endfor %}

{% endif %}
{% for token in tokens %}
    want_token {{ token.user }} {{ token.name }}{{ " " | sh if token.has }}{{ token.has }}
{% endfor %}
{% for pool in pools %}
    want_pool {{ pool.name }}{{ " " | sh if pool.has }}{{ pool.has }}
{% if pool.storages %}
    want_in_pool {{ pool.name }} {{ pool.storages }}
{% endif %}
{% endfor %}
{% if rights %}
    # Runs "pveum aclmod" to grant these roles on each path, and "pveum acldel" for the holder's other roles there.
{% endif %}
{% if rights | selectattr("is_on_guest") | list %}
    # /etc/pve/pvegen-guests records the guest of a permission, so that a later one with its number does not get it.
{% endif %}
{% for right in rights %}
    {{ ("want_guest_rights" if right.is_on_guest else "want_rights") | sh }} {{ right.path }} {{ right.of }} {{ right.who }} {{ right.stated }}
{% endfor %}
    tell_others realm sync role group user token pool acl
}
