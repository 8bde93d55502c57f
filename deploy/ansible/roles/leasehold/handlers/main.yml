# One node after the other, and only while all others are well: clients notice nothing, and behind a node that does not come back no
# other one is stopped. A server that this run has started needs no second start.
- name: Restart
  ansible.builtin.shell: |
    well=' (voter +serving|witness +voting) '
    others() { leasehold node list | grep -E ' (voter|witness) ' | grep -v 'this node$' | grep -vE "$well"; }
    for second in $(seq 60); do
        [ -n "$(others)" ] || break
        sleep 1
    done
    if [ -n "$(others)" ]; then
        echo "not restarted, because another node does not serve:"
        others
        exit 1
    fi
    systemctl restart leasehold
    for second in $(seq 60); do
        ! leasehold node list | grep 'this node$' | grep -qE "$well" || exit 0
        sleep 1
    done
    echo "restarted, and it does not serve:"
    leasehold node list
    exit 1
  throttle: 1
  when: not (leasehold_is_fresh | default(false) | bool) or leasehold_receivers.changed | default(false)
