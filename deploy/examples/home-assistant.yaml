# An automation for Home Assistant that passes Leasehold's notifications on.
# It has not run in a real Home Assistant.
#
# Replace ID by a long random word, and give Leasehold a webhook with the same word:
# http://homeassistant.home.arpa:8123/api/webhook/ID. Home Assistant reports no error for a wrong ID.
#
# In that URL, use Home Assistant's IP address or its name in DNS. Its default name,
# homeassistant.local, exists only in multicast DNS. The Debian package can resolve that on a host
# with libnss-mdns, but the static program and the container images cannot.
alias: Leasehold
triggers:
  - trigger: webhook
    webhook_id: ID
    allowed_methods: [POST]
actions:
  - action: notify.notify
    data:
      title: "{{ trigger.json.title }}"
      message: "{{ trigger.json.message }}"
