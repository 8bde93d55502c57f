# Reports the prefix that the DHCPv6 client of RouterOS 7 has got to a Leasehold cluster, without
# lifetimes (IPV6.md, "RouterOS"). It has not run on a router.
# Replace TOKEN, the addresses of the nodes, and "isp" in the next line with the client's pool-name.
:foreach pool in=[/ipv6 pool find name="isp"] do={
    :local body ("{\"prefix\": \"" . [/ipv6 pool get $pool prefix] . "\"}")
    :foreach node in={"192.168.1.2"; "192.168.1.3"; "192.168.1.4"} do={
        :do {
            /tool fetch url=("https://" . $node . ":8443/v1/prefixes/isp") http-method=put http-data=$body \
                http-header-field="Authorization: Bearer TOKEN" check-certificate=yes-without-crl output=none
        } on-error={ :log warning ("Leasehold at " . $node . " has not stored the prefix") }
    }
}
