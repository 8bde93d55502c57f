# A cluster by `leasehold setup` and `leasehold join`. Its nodes make their own certificates and node.yaml.
- name: Tell who is a node
  ansible.builtin.set_fact:
    leasehold_nodes: "{{ answers | selectattr('stdout', 'equalto', 'node') | map(attribute='item') | list }}"
    leasehold_all_answer: "{{ answers | length == groups[leasehold_group] | length }}"
  vars:
    answers: "{{ leasehold_files.results | selectattr('stdout', 'defined') | list }}"

# A host that does not answer may have the cluster, and a second one would give out the same addresses.
- name: Refuse a new cluster while a host is missing
  ansible.builtin.assert:
    that: leasehold_nodes | length > 0 or leasehold_all_answer | bool
    fail_msg: no host that answers has a node, and a new cluster needs all hosts of the inventory
    quiet: true

- name: Start the server
  ansible.builtin.systemd:
    name: leasehold
    enabled: true
    state: started
    daemon_reload: true
  register: start
  when: inventory_hostname in leasehold_nodes

- name: Choose the host that sets up and invites
  ansible.builtin.set_fact:
    leasehold_is_fresh: "{{ start.changed or inventory_hostname not in leasehold_nodes }}"
    leasehold_member: "{{ (servers | select('in', leasehold_nodes) | list + leasehold_nodes + servers) | first }}"
  vars:
    is_witness: "{{ groups[leasehold_group] | map('extract', hostvars) | map(attribute='leasehold_witness', default=false) | map('bool') | list }}"
    servers: "{{ groups[leasehold_group] | zip(is_witness) | rejectattr('1') | map('first') | list }}"

# The set-up stops before the settings while another DHCP server answers. The next run repeats it.
- name: Ask whether the cluster has settings
  ansible.builtin.command: leasehold status --json
  register: leasehold_status
  changed_when: false
  failed_when: leasehold_status.stdout == ''
  check_mode: false
  when: inventory_hostname == leasehold_member and inventory_hostname in leasehold_nodes

- name: Set up the cluster
  when:
    - inventory_hostname == leasehold_member
    - leasehold_status is skipped or (leasehold_status.stdout | from_json).settings_version == 0
  any_errors_fatal: true
  block:
    - name: Copy the first settings
      ansible.builtin.copy:
        src: "{{ leasehold_settings }}"
        dest: /etc/leasehold/first-settings.yaml
        mode: "0600"

    - name: Run the set-up
      ansible.builtin.command:
        argv: "{{ ['leasehold', 'setup', '/etc/leasehold/first-settings.yaml', '--cluster-name', leasehold_cluster,
          '--interface', leasehold_interface] + (['--password-file', '/dev/stdin'] if leasehold_admin_password | length else []) }}"
        stdin: "{{ leasehold_admin_password }}"
      register: leasehold_setup
      failed_when: false
      no_log: true # it takes the password, and prints a link that signs in

    - name: Remove the copy, since the cluster has the settings
      ansible.builtin.file:
        path: /etc/leasehold/first-settings.yaml
        state: absent

    - name: Report a set-up that has failed
      ansible.builtin.fail:
        msg: "{{ leasehold_setup.stderr }}"
      when: leasehold_setup.rc | default(0) != 0

- name: Join the cluster
  when: inventory_hostname != leasehold_member and inventory_hostname not in leasehold_nodes
  block:
    - name: Get a token
      ansible.builtin.command: leasehold node invite --json {{ '--witness' if leasehold_witness | bool else '' }}
      delegate_to: "{{ leasehold_member }}"
      throttle: 1
      register: leasehold_invitation
      failed_when: false
      no_log: true

    # One after the other: each addition changes who votes.
    - name: Join with it
      ansible.builtin.command:
        cmd: leasehold join -
        stdin: "{{ (leasehold_invitation.stdout | from_json).token }}"
      throttle: 1
      register: leasehold_join
      failed_when: false
      no_log: true
      when: leasehold_invitation.rc | default(1) == 0 and not ansible_check_mode

    - name: Report a join that has failed
      ansible.builtin.fail:
        msg: "{{ leasehold_join.stderr | default(leasehold_invitation.stderr) }}"
      when: leasehold_invitation.rc | default(0) != 0 or leasehold_join.rc | default(0) != 0

# The rest of the file belongs to the node and its operator.
- name: Write the notify section of node.yaml
  ansible.builtin.blockinfile:
    path: /var/lib/leasehold/config/node.yaml
    block: "{{ 'notify: ' ~ leasehold_notify | to_json if leasehold_notify else '' }}"
    validate: leasehold settings check %s
  register: leasehold_receivers
  notify: Restart
  when: inventory_hostname in leasehold_nodes or not ansible_check_mode
