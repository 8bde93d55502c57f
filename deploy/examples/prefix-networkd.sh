# systemd-networkd has no hooks, so run this with sh every minute, from cron or a timer. It needs jq.
# Replace lan0 with an interface that has DHCPPrefixDelegation=yes. The lifetimes are those of that
# interface's address. The prefix is that of the unreachable route which systemd-networkd adds if
# the prefix is shorter than /64.
# During a change the router may have two prefixes. The one that is preferred longest is reported.
ip -6 -json address show lan0 scope global dynamic |
    jq -r '.[].addr_info[] | select(.local) | "\(.local) \(.valid_life_time) \(.preferred_life_time)"' |
    while read -r address lifetimes; do
        ip -6 -json route show match "$address" type unreachable protocol dhcp | jq -r ".[].dst + \" $lifetimes\""
    done | sort -n -k 3 | tail -n 1 | xargs -r /etc/leasehold/set-prefix
