-- Example queries for the database of a Leasehold node. SQL.md, or leasehold-sql(5), describes the views.
-- Copy one, change its address or network, and run it with: leasehold sql "QUERY"
--
-- Below each query stands its result in a small sample office at 2026-03-02 12:00 UTC.
--
-- These queries also suit large tables. They compare and sort by the columns that end in _ms and _n, because integers are
-- faster than text. They take "now" from cluster_time_ms, so they give the same result on every node.
-- 192 << 8 | 168 << 8 | 1 << 8 | 102 is 192.168.1.102 as an integer, and
-- address_n >> 8 = 192 << 8 | 168 << 8 | 1 selects 192.168.1.0/24.

-- Who has this address now, and who had it before?
select hw_address, hostname, started_at, ended_at, reason
from history
where address = '192.168.1.102'
order by started_at_ms desc;
--   hw_address         hostname  started_at               ended_at                 reason
--   3c:22:fb:00:01:02  ada-book  2026-03-02 07:00:00.000
--   52:54:00:00:01:07  test-vm   2026-02-28 00:00:00.000  2026-02-28 11:00:00.000  released
--   00:11:22:00:01:05  scale     2026-02-09 16:00:00.000  2026-02-13 00:00:00.000  moved

-- Who had this address at that moment?
select hw_address, client_id, hostname, node
from history
where address = '192.168.1.103'
  and started_at_ms <= strftime('%s', '2026-03-01 22:00:00') * 1000
  and coalesce(ended_at_ms, expires_at_ms, 9e15) > strftime('%s', '2026-03-01 22:00:00') * 1000;
--   hw_address         client_id       hostname  node
--   3c:22:fb:00:01:02  013c22fb000102  ada-book  2

-- Which addresses of a subnet are free?
-- This is for the pool from 192.168.1.100 to 192.168.1.109, which excludes 192.168.1.104.
with recursive number (n) as (
  select 100 union all select n + 1 from number where n < 109)
select '192.168.1.' || n as free
from number
where n <> 104
  and n not in (
    select address_n & 255 from leases
    where address_n >> 8 = 192 << 8 | 168 << 8 | 1
      and coalesce(held_until_ms, 9e15) > (select cluster_time_ms from cluster))
  and '192.168.1.' || n not in (select address from spare_addresses where hold = 'closed')
  and '192.168.1.' || n not in (select address from reservations where address is not null)
order by n;
--   free
--   192.168.1.105
--   192.168.1.107
--   192.168.1.108
--   192.168.1.109

-- How many leases are there, by subnet and state?
select network, subnet, count(*) as leases, sum(state = 'bound') as bound, sum(state = 'declined') as declined
from leases
group by subnet_n;
--   network  subnet          leases  bound  declined
--   guest    10.20.0.0/22    4       3      0
--   lan      192.168.1.0/24  6       4      1

-- Which clients have not returned to a subnet for a week?
select address, hw_address, hostname, expires_at as last_seen
from leases
where address_n >> 8 = 192 << 8 | 168 << 8 | 1 and state in ('expired', 'released')
  and expires_at_ms < (select cluster_time_ms from cluster) - 7 * 86400000
  and client_id not in (select client_id from active_leases where address_n >> 8 = 192 << 8 | 168 << 8 | 1)
order by expires_at_ms;
--   address        hw_address         hostname  last_seen
--   192.168.1.105  00:11:22:00:01:05  scale     2026-02-17 04:30:00.000

-- Which vendors (OUIs) are most common in a network?
select substr(client_id, 3, 6) as oui, count(*) as clients
from active_leases
where network = 'lan' and hw_type = 1
group by oui
order by clients desc, oui
limit 10;
--   oui     clients
--   001122  1
--   020000  1
--   3c22fb  1
--   d8bb2c  1

-- Which clients use a randomised MAC address?
select address, client_id, hostname
from active_leases
where hw_type = 1 and substr(client_id, 4, 1) in ('2', '6', 'a', 'e')
order by address_n;
--   address       client_id       hostname
--   10.20.0.10    01da1e56000201  phone
--   10.20.0.11    018e77a1000202
--   192.168.1.10  01020000000010  director

-- How many clients are behind each relay and port?
select relay, circuit_id, count(*) as clients
from active_leases
where relay is not null
group by relay, circuit_id
order by clients desc, circuit_id;
--   relay      circuit_id  clients
--   10.20.0.1  eth0/7      2
--   10.20.0.1  eth0/9      1

-- Which node answers how many clients?
select node, count(*) as clients
from active_leases
group by node;
--   node  clients
--   1     3
--   2     2
--   3     2

-- What changed since yesterday?
select coalesce(ended_at, started_at) as at, coalesce(reason, 'new') as what, address, hostname
from history
where coalesce(ended_at_ms, started_at_ms) > (select cluster_time_ms from cluster) - 86400000
order by coalesce(ended_at_ms, started_at_ms) desc, ended_at is null
limit 20;
--   at                       what     address        hostname
--   2026-03-02 11:00:00.000  new      10.20.0.12     ada-book
--   2026-03-02 10:30:00.000  new      10.20.0.11
--   2026-03-02 10:00:00.000  new      192.168.1.103  ada-book
--   2026-03-02 09:00:00.000  new      10.20.0.10     phone
--   2026-03-02 07:00:00.000  moved    192.168.1.103  ada-book
--   2026-03-02 07:00:00.000  new      192.168.1.102  ada-book
--   2026-03-02 05:30:00.000  revoked  10.20.0.10     tablet
--   2026-03-02 03:00:00.000  expired  10.20.0.11     phone

-- Which clients of a subnet also have an address elsewhere?
select client_id, address, network, hostname
from active_leases
where address_n >> 8 <> 192 << 8 | 168 << 8 | 1
  and client_id in (select client_id from active_leases where address_n >> 8 = 192 << 8 | 168 << 8 | 1)
order by client_id, address_n;
--   client_id       address     network  hostname
--   013c22fb000102  10.20.0.12  guest    ada-book

-- Which host names occur more than once in a network?
select hostname, count(*) as leases
from active_leases
where network = 'lan'
group by hostname
having leases > 1;
--   hostname  leases
--   ada-book  2

-- Which addresses are in quarantine, and until when?
select address, hw_address, held_until
from leases
where state = 'declined'
order by address_n;
--   address        hw_address         held_until
--   192.168.1.106  52:54:00:00:01:06  2026-03-02 12:30:00.000

-- Who is blocked, and by whom?
select kind, value, comment, author, put_at
from blocks
order by put_at_ms;
--   kind       value          comment                 author  put_at
--   hw-prefix  0c:47:89       cameras that call home  ada     2026-03-01 12:00:00.000
--   address    192.168.1.110  the old router          root    2026-03-02 10:06:40.000

-- Who changed the settings, when and why?
select version, applied_at, author, comment, in_force
from settings
order by version desc;
--   version  applied_at               author             comment                           in_force
--   3        2026-03-02 10:00:00.000  token night-shift  shorter leases                    1
--   2        2026-02-27 13:46:40.000  ada                guests in a network of their own  0
--   1        2026-02-13 16:26:40.000  root               first                             0

-- Does this node have the same database as the others?
select node, applied_index, digest
from cluster;
--   node  applied_index  digest
--   2     91522          9f3c2a7711aa40cc8e0d5b6f21c4d3e7
