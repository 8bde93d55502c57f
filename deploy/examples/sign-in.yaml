# An identity provider for one node alone. On that node, it replaces the provider of the cluster.
#
# Add this section below `api` in the node's node.yaml, and restart the node. SETTINGS.md lists
# all keys, such as `ca` for a provider whose certificate comes from a private CA.
sign-in:
  issuer: https://id.example.net/realms/office
  client-id: leasehold
  # Give this file the mode 0640 and the group leasehold. A new secret needs no restart.
  secret-file: /etc/leasehold/sign-in.secret
  # How browsers reach this node.
  url: https://dhcp1.example.net:8443
  roles:
    admin: [network-admins]
    operate: [help-desk]
    read: [staff]
