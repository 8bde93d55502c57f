- name: Copy the package
  ansible.builtin.copy:
    src: "{{ leasehold_package }}"
    dest: /var/cache/leasehold.deb
    mode: "0644"
  tags: package

# A fresh host has no lists. One without a mirror goes on, because it may have all dependencies already.
- name: Refresh apt's package lists
  ansible.builtin.apt:
    update_cache: true
    update_cache_retries: 1
  changed_when: false
  failed_when: false
  tags: package

- name: Install it
  ansible.builtin.apt:
    deb: /var/cache/leasehold.deb
  notify: Restart
  tags: package

- name: Write the secret files of notifications
  ansible.builtin.copy:
    content: "{{ leasehold_notify_secrets[item] }}\n"
    dest: "/etc/leasehold/{{ item }}"
    owner: root
    group: leasehold
    mode: "0640"
  loop: "{{ leasehold_notify_secrets | list }}"
  diff: false # --diff would print the secret

# Asks all hosts of the inventory, also when the play is limited to one.
- name: Look for the nodes' files
  ansible.builtin.shell: |
    if [ -e /etc/leasehold/node.yaml ]; then echo offline-ca
    elif [ -e /var/lib/leasehold/config/node.yaml ]; then echo node
    else echo nothing
    fi
  loop: "{{ groups[leasehold_group] }}"
  delegate_to: "{{ item }}"
  register: leasehold_files
  run_once: true
  changed_when: false
  check_mode: false
  ignore_unreachable: true

# A cluster that exists keeps its kind, whatever the variables say.
- name: Tell the kind of cluster
  ansible.builtin.set_fact:
    leasehold_has_ca: "{{ 'offline-ca' in found or ('node' not in found and wants_ca | bool) }}"
  vars:
    found: "{{ leasehold_files.results | selectattr('stdout', 'defined') | map(attribute='stdout') | list }}"
    wants_ca: "{{ leasehold_offline_ca | bool or [playbook_dir, leasehold_pki, 'ca.pem'] | path_join is exists }}"

- name: Make or keep a cluster with an offline CA
  ansible.builtin.include_tasks: offline_ca.yml
  when: leasehold_has_ca | bool

- name: Make or keep a cluster that nodes join by token
  ansible.builtin.include_tasks: setup.yml
  when: not leasehold_has_ca | bool

# The nodes must run the new program before it reads the files.
- name: Restart what has changed
  ansible.builtin.meta: flush_handlers

- name: Apply the settings and the reservations
  ansible.builtin.import_tasks: declare.yml
  when: not (ansible_check_mode and leasehold_is_fresh | default(false) | bool)
  tags: declare
