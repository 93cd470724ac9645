# Removes the temporary key of a join. It takes the node scripts' join lock, because removing the key during a join
# would cost the cluster its quorum. If the lock is held, the next run removes the key.

- name: The key is let in no longer
  ansible.builtin.shell: |
    keys=$(readlink -f /root/.ssh/authorized_keys)
    grep -q " ansible: $NODE joins\$" "$keys" || exit 0
    mkdir /etc/pve/priv/pvegen-join || exit
    grep -v " ansible: $NODE joins\$" "$keys" >"$keys.ansible"
    [ "$?" -le 1 ] && mv -f "$keys.ansible" "$keys"
    status=$?
    rmdir /etc/pve/priv/pvegen-join
    exit "$status"
  environment:
    NODE: "{{ hostvars[node].node_name }}"
  delegate_to: "{{ hostvars[node].member }}"
  register: closed
  until: closed.rc == 0
  retries: 10
  delay: 2
  changed_when: false
