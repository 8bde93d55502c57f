"""Makes and changes a domain with Samba's own modules. domain.py runs it with their Python: CONFIG COMMAND WORD..."""
import logging
import sys

import ldb
import samba.param
from samba.auth import system_session
from samba.dcerpc import security
from samba.dsdb import DS_DOMAIN_FUNCTION_2008_R2
from samba.ndr import ndr_pack
from samba.net import Net
from samba.provision import provision, sambadns
from samba.samdb import SamDB
from samba.sd_utils import SDUtils

config, command, *words = sys.argv[1:]
parameters = samba.param.LoadParm()
parameters.load(config)
realm = parameters.get("realm").lower()


def directory():
    return SamDB(parameters.samdb_url(), session_info=system_session(), lp=parameters)


def zone_dn(db, zone):
    return f"DC={zone},CN=MicrosoftDNS,DC=DomainDnsZones,{db.domain_dn()}"


def make(address, reverse_zone, password, *users):
    provision(logging.getLogger(), system_session(), smbconf=config, lp=parameters, realm=realm, domain="CORP",
              hostname="dc", hostip=address, serverrole="active directory domain controller", adminpass=password,
              dns_backend="SAMBA_INTERNAL", skip_sysvolacl=True, useeadb=True,
              dom_for_fun_level=DS_DOMAIN_FUNCTION_2008_R2, base_schema="2008_R2")
    db = directory()
    for user in users:
        db.newuser(user, password)
    dn = zone_dn(db, reverse_zone)
    db.add({"dn": dn, "objectClass": "dnsZone"})
    SDUtils(db).dacl_add_ace(dn, f"(A;;CC;;;{security.SID_NT_AUTHENTICATED_USERS})")  # as on every zone of a domain
    records = [sambadns.SOARecord(f"dc.{realm}", f"hostmaster.{realm}"), sambadns.NSRecord(f"dc.{realm}")]
    db.add({"dn": f"DC=@,{dn}", "objectClass": "dnsNode",
            "dnsRecord": [ndr_pack(record) for record in records]})


def keytab(user, path):
    import samba.dckeytab  # noqa: F401  it adds the method
    Net(None, parameters).export_keytab(keytab=path, principal=user)


def allow(user, zone):
    """What the guide has an operator do with `samba-tool dsacl set`."""
    db = directory()
    found, = db.search(expression=f"(sAMAccountName={user})", base=db.domain_dn(), scope=ldb.SCOPE_SUBTREE,
                       controls=["domain_scope:1"])
    sid = db.schema_format_value("objectSid", found["objectSid"][0]).decode()
    SDUtils(db).dacl_add_ace(zone_dn(db, zone), f"(A;CI;RPWP;;;{sid})")


{"make": make, "keytab": keytab, "allow": allow}[command](*words)
