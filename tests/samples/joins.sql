-- Questions of an operator, written from docs/SQL.md alone. tests/bench/sql times them.

-- dual-stack clients with both of their addresses
select l.hw_address, l.address, s.address
from active_leases l join active_leases6 s on s.hw_address = l.hw_address;

-- clients without IPv6, by network
select l.network, count(*)
from active_leases l left join active_leases6 s on s.hw_address = l.hw_address
where s.address is null group by l.network;

-- reservations whose client is online
select r.address, r.comment, l.address, l.expires_at
from reservations r join active_leases l on l.hw_address = r.hw_address;

-- reserved addresses that another client has
select r.address, r.hw_address, l.hw_address
from reservations r join leases l on l.address = r.address
where l.hw_address <> r.hw_address;

-- reservations that were never used
select r.address, r.hw_address
from reservations r left join leases l using (address)
where l.state is null;

-- clients without a reservation, by network
select network, count(*) from active_leases l
where not exists (select 1 from reservations r where r.hw_address = l.hw_address)
group by network;

-- clients with two addresses
select a.hw_address, a.address, b.address
from active_leases a join active_leases b on a.hw_address = b.hw_address and a.address_n < b.address_n;

-- labelled clients and where they are
select b.label, l.address, l.network, l.circuit_id
from labels b join active_leases l on l.hw_address = b.value
where b.kind = 'hw-address';

-- blocked clients that still have a lease
select b.value, b.comment, l.address, l.expires_at
from blocks b join active_leases l on l.hw_address = b.value;

-- IPv6 addresses that hosts registered, with their IPv4 address
select r.address, l.address, l.hostname
from registrations r join leases l on l.hw_address = r.hw_address;

-- the clients of full pools
select p.network, p.used_percent, count(*)
from pools p join active_leases l on l.subnet = p.subnet
where p.used_percent > 30 group by p.network;

-- machines and their switch ports
select m.hostname, m.addresses6, l.remote_id, l.circuit_id
from machines m join active_leases l using (hw_address)
where l.network = 'net7';

-- where the client is now that had an address at some moment
select h.hw_address, h.circuit_id, l.address, l.circuit_id
from history h left join active_leases l on l.hw_address = h.hw_address
where h.address = '10.0.7.20' and h.started_at <= '2026-02-20 12:00:00.000'
  and (h.ended_at is null or h.ended_at > '2026-02-20 12:00:00.000');

-- the past of the client that has an address now
select h.address, h.started_at, h.ended_at, h.reason
from active_leases l join history h on h.hw_address = l.hw_address
where l.address = '10.0.7.20' order by h.started_at_ms;

-- earlier users of the addresses of one network
select l.address, count(distinct h.hw_address)
from active_leases l join history h on h.address = l.address
where l.network = 'net7' group by l.address;

-- when blocked clients were last seen
select b.value, max(h.renewed_at)
from blocks b left join history h on h.hw_address = b.value group by b.value;

-- when reserved clients were last seen
select r.address, r.hw_address, max(h.renewed_at_ms)
from reservations r left join history h on h.hw_address = r.hw_address
group by r.id;

-- declined addresses and who has them now
select h.address, h.ended_at, l.hw_address
from history h join active_leases l on l.address = h.address
where h.reason = 'declined';

-- the latest events with the client's port
select e.at, e.kind, e.address, l.remote_id, l.circuit_id
from events e join leases l on l.hw_address = e.hw_address
order by e.sequence desc limit 100;

-- delegated prefixes with the router's IPv4 address
select r.prefix, s.hw_address, l.address
from routes6 r join active_leases6 s on s.duid = r.duid and s.kind = 'prefix'
left join active_leases l on l.hw_address = s.hw_address;
