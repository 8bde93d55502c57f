# The name of the cluster. Its certificates contain it.
leasehold_cluster: office
# The inventory group with the nodes.
leasehold_group: leasehold
# The package: a file on the control node.
leasehold_package: leasehold.deb
# True for a host that stores the leases and votes, but answers no clients.
leasehold_witness: false
# The notify section of node.yaml, and its secret files: {NAME: content} becomes /etc/leasehold/NAME.
leasehold_notify: {}
leasehold_notify_secrets: {}
# The settings: a file on the control node, which each run applies. With false, it only begins a new cluster.
leasehold_settings: network.yaml
leasehold_apply_settings: true
# True: apply them and the reservations even if the change is harmful. Give it for one run, with -e.
leasehold_force: false
# The kinds of harm that need no force, with commas between. With file-outdated, the files overrule changes that were made elsewhere.
leasehold_accept: ""
# Reservations: a CSV file in UTF-8 on the control node, which each run imports. If it is empty, there is none.
leasehold_reservations: ""
# Which reservations are removed if that file lacks them: [network=physics], or [origin=command] for all outside the settings.
leasehold_prune: []
# Where a node keeps its copies of both files. The cluster knows the file of its settings by this path.
leasehold_copies: /var/cache/leasehold-ansible
# The interface of the first host at whose address the other nodes and the dashboard's users reach it.
leasehold_interface: "{{ leasehold_links[0].interface }}"
# The first password of the dashboard's account admin. If it is empty, there is no account.
leasehold_admin_password: ""

# True: a new cluster gets an offline CA, and uses the variables below. Each host then needs its own leasehold_node.
# A cluster that has /etc/leasehold/node.yaml, or a CA in leasehold_pki, keeps its offline CA even if this is false. The role then
# writes node, data, cluster, links and notify in node.yaml, and keeps the sections that you add.
leasehold_offline_ca: false
# Address and port on which a node listens for the others.
leasehold_address: "{{ ansible_host }}"
leasehold_port: 6767
# The interfaces of each node, and their networks. A witness ignores them.
leasehold_links: [{interface: eth0, network: lan}]
# The CA: a directory on the control node. It stays here; keep a copy.
leasehold_pki: pki
# The program that creates the certificates on the control node. It is part of the package.
leasehold_program: leasehold
