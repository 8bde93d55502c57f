# Add this to /etc/odhcp6c.user. It passes the delegated prefix to set-prefix.
# It follows the documentation of odhcp6c, and has not run on OpenWrt. OpenWrt's curl uses Mbed TLS,
# whose version 3.6 accepts the nodes' certificates, except those that Leasehold 0.5 or older made.
# During a change the router may have two prefixes. The one that is preferred longest is reported.
for entry in $PREFIXES; do
    echo "$entry" | awk -F , '{ print $1, $3, $2 }'
done | sort -n -k 3 | tail -n 1 | xargs -r /etc/leasehold/set-prefix
