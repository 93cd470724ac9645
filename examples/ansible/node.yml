# Checks one node, applies its script, and reports whether anything changed.

- name: Its script matches the manifest
  ansible.builtin.fail:
    msg: "{{ hostvars[node].script }} is missing, edited or from another build. Run this first: pvegen build"
  when: not hostvars[node].script_is_current

- name: Its script is there
  ansible.builtin.copy:
    src: "{{ hostvars[node].script }}"
    dest: "/root/{{ hostvars[node].node_name }}.sh"
    mode: "0600"
  delegate_to: "{{ node }}"
  check_mode: false
  changed_when: false

- name: What is to be done
  ansible.builtin.command: "sh /root/{{ hostvars[node].node_name }}.sh check --quiet"
  delegate_to: "{{ node }}"
  check_mode: false
  register: found
  # 0: nothing, 2: changes wait, 78: a requirement fails, and the output says which.
  failed_when: found.rc not in [0, 2]
  changed_when: ansible_check_mode and found.rc == 2

- name: Whether it is in the cluster
  ansible.builtin.stat:
    path: /etc/pve/corosync.conf
  delegate_to: "{{ node }}"
  when: hostvars[node].joins_by_password
  register: joined

- name: It joins by root's password, which is not for Ansible
  ansible.builtin.fail:
    msg: "{{ hostvars[node].node_name }} joins through the API. Run this, then the playbook again: pvegen run apply --built {{ hostvars[node].script | dirname }}"
  when: hostvars[node].joins_by_password and not joined.stat.exists and not ansible_check_mode

- name: Changes
  when: found.rc == 2 and not ansible_check_mode
  block:
    - name: Its member lets it in
      ansible.builtin.include_tasks: join.yml
      when: hostvars[node].member != ""

    # The script runs detached, so that it survives a login that drops during a network change.
    - name: They are begun
      ansible.builtin.command: "sh /root/{{ hostvars[node].node_name }}.sh apply --quiet"
      delegate_to: "{{ node }}"
      async: 7200
      poll: 0
      register: begun
      changed_when: false

    - name: They are made
      ansible.builtin.async_status:
        jid: "{{ begun.ansible_job_id }}"
      delegate_to: "{{ node }}"
      register: made
      until: made.finished
      retries: 3600
      delay: 2
      # 2: the changes are made, but work is left, such as a secret. The other nodes go on, and verify reports it.
      failed_when: made.finished and made.rc | default(1) not in [0, 2]
      changed_when: made.finished and made.rc | default(1) in [0, 2]

  always:
    - name: Its member lets it in no longer
      ansible.builtin.include_tasks: joined.yml
      when: hostvars[node].member != ""
