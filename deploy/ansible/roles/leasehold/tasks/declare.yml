# Makes the cluster have what the files say, through one node. The node tells whether that changes anything, so the commands also
# run in check mode, as dry runs.
- name: Declare
  run_once: true
  any_errors_fatal: true
  check_mode: false
  when: leasehold_apply_settings | bool or leasehold_reservations | length > 0
  vars:
    leasehold_both_take: "{{ (['--accept', leasehold_accept] if leasehold_accept else []) + (['--dry-run'] if ansible_check_mode else []) }}"
  block:
    - name: Wait for a quorum and the first settings
      ansible.builtin.command: leasehold status --json
      register: leasehold_state
      until: state.majority | default(false) and state.settings_version > 0
      retries: 60
      delay: 1
      changed_when: false
      failed_when: not (state.majority | default(false))
      vars:
        state: "{{ leasehold_state.stdout | default('{}', true) | from_json }}"

    - name: Make a folder for the files
      ansible.builtin.file:
        path: "{{ leasehold_copies }}"
        state: directory
        mode: "0700"
      changed_when: false

    - name: Copy the files
      ansible.builtin.copy:
        src: "{{ item.from }}"
        dest: "{{ leasehold_copies }}/{{ item.to }}"
        mode: "0600"
      loop: "{{ files | selectattr('from') | list }}"
      changed_when: false
      diff: false
      vars:
        files:
          - {from: "{{ leasehold_settings if leasehold_apply_settings | bool else '' }}", to: network.yaml}
          - {from: "{{ leasehold_reservations }}", to: reservations.csv}

    - name: Apply the settings
      ansible.builtin.command:
        argv: "{{ ['leasehold', 'settings', 'apply', leasehold_copies ~ '/network.yaml', '--json', '--comment', 'by Ansible',
          '--force' if leasehold_force | bool else '--strict'] + leasehold_both_take }}"
      register: leasehold_applied
      changed_when: leasehold_applied.rc == 0 and not (leasehold_applied.stdout | from_json).unchanged | default(false)
      when: leasehold_apply_settings | bool

    - name: Import the reservations
      ansible.builtin.command:
        argv: "{{ ['leasehold', 'reservation', 'import', leasehold_copies ~ '/reservations.csv', '--json', '--update']
          + (['--prune', '--yes'] + where if leasehold_prune else []) + (['--force'] if leasehold_force | bool else []) + leasehold_both_take }}"
      register: leasehold_imported
      changed_when: counts.imported | default(0) + counts.changed | default(0) + counts.removed | default(0) > 0
      # A dry run cannot know the networks that the new settings would bring.
      ignore_errors: "{{ ansible_check_mode and leasehold_applied is changed }}"
      when: leasehold_reservations | length > 0
      vars:
        where: "{{ (leasehold_prune + ['origin=command']) | unique | map('regex_replace', '^', '--where=') | list }}"
        counts: "{{ leasehold_imported.stdout | default('{}', true) | from_json }}"
