# Prepares a join: temporarily authorizes the node's root key on the member, and installs the member's host keys.

- name: Root has a key
  ansible.builtin.command:
    cmd: "sh /root/{{ hostvars[node].node_name }}.sh apply --only trust --quiet"
    creates: /root/.ssh/id_rsa.pub
  delegate_to: "{{ node }}"
  register: created
  failed_when: created.rc not in [0, 2]
  changed_when: false

- name: Which key that is
  ansible.builtin.command: cut -d ' ' -f 1,2 /root/.ssh/id_rsa.pub
  delegate_to: "{{ node }}"
  register: key
  changed_when: false

- name: By which keys the member is known
  ansible.builtin.shell: cut -d ' ' -f 1,2 /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub 2>/dev/null || true
  delegate_to: "{{ hostvars[node].member }}"
  register: host_keys
  changed_when: false

- name: It knows its member
  ansible.builtin.known_hosts:
    name: "{{ hostvars[hostvars[node].member].address }}"
    key: "{{ hostvars[hostvars[node].member].address }} {{ item }}"
  loop: "{{ host_keys.stdout_lines | unique }}"
  delegate_to: "{{ node }}"
  changed_when: false

# OpenSSH 7.7 and later ignore the line after two hours, even if this run dies. The comment has several words so that
# Proxmox VE does not mistake the line for the node's permanent one.
- name: The key is let in
  ansible.builtin.shell: |
    read -r key
    limit="expiry-time=\"$(date -d '+2 hours' +%Y%m%d%H%M)\" "
    case $(ssh -V 2>&1) in OpenSSH_[1-6].* | OpenSSH_7.[0-6]*) limit='' ;; esac
    keys=/root/.ssh/authorized_keys
    [ ! -s "$keys" ] || [ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"
    printf '%s%s ansible: %s joins\n' "$limit" "$key" "$NODE" >>"$keys"
  args:
    stdin: "{{ key.stdout }}"
  environment:
    NODE: "{{ hostvars[node].node_name }}"
  delegate_to: "{{ hostvars[node].member }}"
  changed_when: false
