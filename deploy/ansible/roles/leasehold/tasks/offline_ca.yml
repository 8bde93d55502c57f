# A cluster whose certificates come from a CA on the control node, and whose node.yaml the role writes.
- name: Certificates
  ansible.builtin.import_tasks: certificates.yml

- name: Look for a cluster and for what this host is
  ansible.builtin.import_tasks: cluster.yml

- name: Copy the certificate of this node
  ansible.builtin.copy:
    src: "{{ leasehold_pki }}/{{ item.from }}"
    dest: "/etc/leasehold/{{ item.to }}"
    owner: "{{ item.owner | default('root') }}"
    group: leasehold
    mode: "{{ item.mode | default('0640') }}"
  loop:
    - {from: ca.pem, to: ca.pem}
    - {from: crl.pem, to: crl.pem}
    - {from: "node-{{ leasehold_node }}.pem", to: node.pem}
    - {from: "node-{{ leasehold_node }}.key", to: node.key, owner: leasehold, mode: "0600"}
  loop_control: {label: "{{ item.to }}"}
  diff: false # --diff would print the key
  # The server looks for new ones every minute.

- name: Copy the first settings
  ansible.builtin.copy:
    src: "{{ leasehold_settings }}"
    dest: /etc/leasehold/network.yaml
    owner: root
    group: leasehold
    mode: "0640"
    force: false
    validate: leasehold settings check %s
  when: not leasehold_joins

# Last: a server that waits for its set-up starts as soon as this file appears.
- name: Write node.yaml
  ansible.builtin.template:
    src: node.yaml.j2
    dest: /etc/leasehold/node.yaml
    owner: root
    group: leasehold
    mode: "0640"
    validate: leasehold settings check %s
  notify: Restart

- name: Start the server
  ansible.builtin.systemd:
    name: leasehold
    enabled: true
    state: started
    daemon_reload: true
  register: start

- name: Note a first start
  ansible.builtin.set_fact:
    leasehold_is_fresh: "{{ start.changed }}"

# One after the other: each addition changes who votes. Without the command the node waits, and serves nobody.
- name: Add the node to the cluster
  ansible.builtin.shell: |
    leasehold node list | grep -q '^{{ leasehold_node }} ' ||
        leasehold node add {{ leasehold_node }} {{ leasehold_address }}:{{ leasehold_port }} || exit 1
    for second in $(seq 300); do
        ! leasehold node list | grep -qE '^{{ leasehold_node }} .* (voter +serving|witness +voting) ' || exit 0
        sleep 1
    done
    leasehold node list
    exit 1
  delegate_to: "{{ leasehold_member }}"
  throttle: 1
  register: addition
  changed_when: "'added' in addition.stdout"
  when: leasehold_joins
