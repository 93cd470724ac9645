{!# Joins this node to the cluster. The template values are:
      member, address  the name and address of the member through which this node joins
      by_api           true for a join through the member's API; otherwise the join uses SSH
      fingerprint      the described fingerprint of the member's certificate, or empty
      trust            "keys" if the description has the nodes' SSH keys, or else "password"
      options          the options of "pvecm add"
      own_address      this node's described address, if it has one
      ipv6_addresses   its described IPv6 addresses
      links            its corosync links, as NUMBER=ADDRESS; link_numbers has only the numbers
      root_keys        the fingerprints of the described root keys, including those of the other nodes
      storages         the lists "described", "locations" and "unwanted", which join-storages.sh explains
      many_links_from  the first pve-cluster version that supports this many links; empty if all do
      rsync_from       the first pve-cluster version that works with rsync 3.2.4; empty if no test is needed
      boot             the systemd units that a member must enable and start
      corosync         the major version of corosync #!}
step_join() {
    need_own_cluster{% if own_address %} {{ own_address }}{{ ' ' | sh if ipv6_addresses }}{{ ipv6_addresses }}{% endif %}

    need_earlier_steps{% if own_address %} {{ own_address }}{% endif %}

    need_cluster_ssh_port{% if own_address %} {{ own_address }}{% endif %}

    need_rsa_host_key
{% if many_links_from %}
    need_version_for_many_links {{ many_links_from }}
{% endif %}
{% if rsync_from and not by_api %}
    need_rsync_copies {{ rsync_from }}
{% endif %}
    # This node's address and corosync link numbers are compared with the member's data before the join.
    own_address={{ (own_address or "") | string }} own_links={{ link_numbers | string }}
    # The join keeps these root keys, this node's own, and that of the running login.
    join_described_keys={{ root_keys | string }}
    # It keeps the installer's storage, unless the description has it or excludes it.
    described_storages={{ storages.described | string }} described_locations={{ storages.locations | string }}
    unwanted_storages={{ storages.unwanted | string }}
{% if by_api %}
    need_version_for_api_join 5.0.21
{% endif %}
    # Unless this node is already a member, runs "pvecm add {{ address }}"{{ " with these options" | sh if options }}. Irreversible.
    # Refuses before any change if the local /etc/pve holds guests or settings.
    # pvecm restarts corosync, pve-cluster, pvedaemon and pveproxy, and writes /etc/corosync/authkey and
    # /etc/corosync/corosync.conf. After a backup, it replaces /var/lib/pve-cluster/config.db, and so all of /etc/pve.
    # During the join, /root/.ssh/authorized_keys.pvegen and /root/.ssh/authorized_keys2 keep root's keys valid.
{% if by_api %}
    # The lock is the empty user group pvegen-join.
{% if not fingerprint %}
    # The description has no fingerprint of the member's certificate (''), so the option --fingerprint must give it.
{% endif %}
    want_joined_by_api {{ address }} {{ member }} {{ fingerprint | string }}{{ ' ' | sh if options }}{{ options }}
{% else %}
    # The lock is /etc/pve/priv/pvegen-join on the member.
{% if trust == "password" %}
    # Root's public key is added to /root/.ssh/authorized_keys there, if it is missing.
{% endif %}
    want_joined {{ address }} {{ member }}{{ ' ' | sh if options }}{{ options }}
{% endif %}
    if is_member; then want_units required run {{ boot }}; fi
    expect_quorum
    # After the join: merges root's keys through /root/.ssh/authorized_keys.org by running "pvecm updatecerts", runs
    # "systemctl try-restart pveproxy", and removes the lock, authorized_keys.pvegen and authorized_keys2.
    # "pvesm add" or "pvesm set" keeps the installer's storage, unless the cluster has it for this node.
    want_join_finished
{% if links %}
    want_links {{ links }}
{% endif %}
{% if corosync == 3 %}
    expect_links
{% endif %}
}
