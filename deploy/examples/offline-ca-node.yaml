# A cluster with an offline CA, set up by hand. This file is the node.yaml of node 1.
#
# Three nodes replicate over 10.0.0.1, .2 and .3, and serve 192.168.1.0/24 on eth0. Each needs the
# package, a static address in the clients' network, and the ports of SECURITY.md free and open.
#
# 1. Create the certificates in a private directory, on a host that is not a node. Without the
#    package, use build/release/server/leasehold of the checkout. Keep a backup of ./pki.
#
#        leasehold pki init office
#        leasehold pki issue 1
#        leasehold pki issue 2
#        leasehold pki issue 3
#
# 2. Give each node its four files. For node 1:
#
#        install -m 0644 pki/ca.pem pki/crl.pem /etc/leasehold/
#        install -m 0644 pki/node-1.pem /etc/leasehold/node.pem
#        install -m 0600 -o leasehold pki/node-1.key /etc/leasehold/node.key
#
# 3. Copy this file to /etc/leasehold/node.yaml on each node, adapt it, and check it:
#
#        leasehold settings check /etc/leasehold/node.yaml
#
# 4. Start each node:
#
#        systemctl enable --now leasehold
#
#    The first start needs all members, and each node logs which are missing
#    (event=waiting-to-form). To go on without one, stop the waiting nodes, correct `members`, empty
#    their data directories, remove /etc/leasehold/node.yaml.started, and start them again. No lease
#    exists yet, so nothing is lost.
#
# 5. The cluster answers no clients until it has settings. Copy offline-ca-network.yaml to
#    network.yaml on one node, adapt it, and apply it. A new cluster does that by itself if the file
#    lies beside node.yaml.
#
#        leasehold settings apply network.yaml
#        leasehold status
#
# To add a node later, choose an unused number, such as 4, and issue its certificate as in step 1.
# Follow steps 2 to 4 on its host, with `join: yes` and with the new node added to `members`.
# Then run this on any member. With --standby, the node neither votes nor answers clients.
#
#        leasehold node add 4 10.0.0.4:6767
#
# `leasehold pki renew` keeps a node's key. To replace the key, run `leasehold pki issue --force`
# with the node's number, and repeat step 2. The other nodes refuse the old key once they have seen
# the new one.
#
# To change to another CA:
# 1. On each node, put both CA certificates into ca.pem, and both revocation lists into crl.pem.
#    If you lack one of the lists, leave `crl` out of this file until the change is complete.
# 2. Give each node a certificate from the new CA.
# 3. Remove the old CA from both files on each node.

# Each node has a number of its own.
node: 1
data: /var/lib/leasehold
cluster:
  name: office
  # Only for a node that is added later:
  # join: yes
  # This node's own address. Behind NAT, write 0.0.0.0:6767.
  listen: 10.0.0.1:6767
  # Without `crl`, you cannot revoke a certificate.
  tls: {ca: /etc/leasehold/ca.pem, certificate: /etc/leasehold/node.pem,
        key: /etc/leasehold/node.key, crl: /etc/leasehold/crl.pem}
  # At the first start, this list must be the same on all nodes. Later, commands change the members.
  members:
    - {id: 1, address: 10.0.0.1:6767}
    - {id: 2, address: 10.0.0.2:6767}
    - {id: 3, address: 10.0.0.3:6767}
# For a witness, write `links: none`.
links:
  - {interface: eth0, network: lan}
api: {socket: /run/leasehold/api.sock}
