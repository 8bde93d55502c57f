# Add this to /etc/dhcpcd.exit-hook. It passes the delegated prefix to set-prefix at each renewal.
# During a change the router may have two prefixes. The one that is preferred longest is reported.
case $reason in BOUND6 | RENEW6 | REBIND6 | REBOOT6)
    for pd in $(env | sed -n 's/^\(new_dhcp6_ia_pd1_prefix[0-9]*\)=.*/\1/p'); do
        echo "$(printenv $pd)/$(printenv ${pd}_length) $(printenv ${pd}_vltime) $(printenv ${pd}_pltime)"
    done | sort -n -k 3 | tail -n 1 | xargs -r /etc/leasehold/set-prefix
esac
