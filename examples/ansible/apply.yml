# Runs built scripts on their nodes: clusters in parallel, and the nodes of each cluster in order. Then verifies them.
#
#   pvegen build clusters/*.toml
#   ansible-playbook -i examples/ansible/inventory.py examples/ansible/apply.yml --check    # shows, changes nothing
#   ansible-playbook -i examples/ansible/inventory.py examples/ansible/apply.yml            # --limit mypve: one cluster
#
# The workstation needs only ansible-core, and key-based SSH access as root. The nodes need Python 3.8 or
# later; for an older one, such as 3.7 on Debian 10, use ansible-core 2.17 or earlier.

- name: Clusters as they are described
  hosts: clusters
  gather_facts: false
  # A cluster does not wait for the others.
  strategy: ansible.builtin.free
  tasks:
    - name: A node
      ansible.builtin.include_tasks: node.yml
      loop: "{{ nodes }}"
      loop_control:
        loop_var: node

    - name: Each node is as described, and no fault is found
      ansible.builtin.command: "sh /root/{{ hostvars[node].node_name }}.sh verify --text --quiet"
      delegate_to: "{{ node }}"
      loop: "{{ nodes }}"
      loop_control:
        loop_var: node
      changed_when: false
      when: not ansible_check_mode
