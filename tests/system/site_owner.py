"""The owner of a site: he reads the status and gets the messages, and holds both against the wire.

- Where a node says that clients are served, a new host and a known one are served in every network.
- Where it says that a failover would work, the next single failure is survived.
- Where it is red, somebody gets no address, or soon will. A healthy site is green, and a working failover is calm.
- Each message is true when it arrives, or says when it was. A failure gives one, and its end one more.

He judges by kinds and fields. His phone shows only words, so it is counted, and a webhook beside it tells the kinds.
Messages fall due only during faults.hurry(), which he calls while the site is at rest.
"""
import json
import re

import faults
from alerts import kinds
from lab import request, wait_for
from receiver_servers import WEB, WebServer
from site_judge import FULL, PAIR_ALONE
from site_labs import LEASE_S

FIRST_MESSAGE_S = 200  # a warning waits for two minutes
LAST_MESSAGE_S = 2000  # the end of an alert that keeps returning waits for half an hour
CALM = 3               # ntfy's priority of an end or an event
WORSE = {"spares-low", "spares-used-up", "not-serving-alone", "reservation-unmet"}  # each may add a message to a failure

# A skip makes the nodes take each other for silent, so the backup may answer for a moment. No alert tells that.
TAKEOVER, BESIDE_MAIN = "event=backup-answering .* peer=", "event=backup-answering .* main="


class Owner:
    """@add_guest(network) returns a new host."""

    def __init__(self, site, judge, add_guest):
        self.site, self.judge, self.add_guest = site, judge, add_guest
        self.phone, self.items = [], []  # since the last count: the bodies for ntfy, and the items of each webhook message
        self.is_whole = True
        self.n_changes = 0               # of the site in this failure, of which each may be news
        self.n_sides = 1                 # each side of a partition sends its own messages
        self.n_answers = 0               # the takeovers while the site was last whole
        self.n_takeovers = self.n_beside_main = 0  # in the logs, when the site was last repaired
        self.promised = set()            # the networks that were said to survive the present failure
        self.servers = [WebServer(node.namespace, 8080) for node in site.nodes.values()]
        for server in self.servers:
            server.answers.update({"/": self.ring, "/program": self.take})

    def close(self):
        for server in self.servers:
            server.close()

    def subscribe(self):
        """As the set-up page does. No client has asked yet, which is no reason for a message."""
        for name, keys in {"phone": {"ntfy": f"{WEB}/phone"}, "program": {"webhook": f"{WEB}/program"}}.items():
            code, _, text = request(self.site.nodes[1].socket, "PUT", f"/v1/receivers/{name}",
                                    json.dumps({**keys, "also": ["backup-answering"]}), {"Content-Type": "application/json"})
            assert code < 300, text
        assert wait_for(lambda: all(len(node.status()["receivers"]) == 2 for node in self.site.nodes.values()))
        faults.hurry(self.site, FIRST_MESSAGE_S)

    # -- the messages

    def ring(self, body):
        message = json.loads(body)
        self.judge.note(f"PHONE {message['priority']}: {message['title']} | {' '.join(message['message'].split())}")
        self.phone.append(message)
        return 200, {}, "ok"

    def take(self, body):
        message = json.loads(body)
        self.judge.note(f"webhook of node {message['node']}: {message['title']} {message['items']}")
        self.items.append(message["items"])
        for item in message["items"]:
            self.judge.counts["items of messages"] += 1
            if not self.is_true(self.site.nodes[message["node"]], item, message):
                self.judge.fault("a message is untrue", f"{item} in {message}")
        return 200, {}, "ok"

    def is_true(self, sender, item, message):
        site, is_firing = self.site, item["state"] == "firing"
        if item["state"] == "event":
            return not self.is_whole or re.search(r"\d\d:\d\d", message["message"]) or \
                self.n_logged(BESIDE_MAIN) > self.n_beside_main
        if item["kind"] == "no-majority":
            return not site.is_in_touch(sender) if is_firing else site.should_have_quorum(sender)
        if item["kind"] == "node-silent":
            return is_firing != (site.nodes[item["node"]] in site.side_of(sender))
        if item["kind"] == "no-link":
            return is_firing != any(host.lease for host in self.judge.hosts if host.segment.name == item["network"])
        return not (is_firing and self.is_whole)

    def count(self):
        """Holds the messages since the last count against the changes since then."""
        n_news = self.n_changes * self.n_sides
        n_worse = sum(any(item["kind"] in WORSE and item["state"] == "firing" for item in items) for items in self.items)
        n_answers = self.n_answers + self.n_logged(BESIDE_MAIN) - self.n_beside_main
        n_calm = sum(message["priority"] == CALM for message in self.phone)
        n_alarms, titles = len(self.phone) - n_calm, [message["title"] for message in self.phone]
        if n_alarms > n_news + n_worse or n_calm > n_news + n_answers:
            self.judge.fault("a failure gives too many messages" if n_news else "a healthy site gives a message", str(titles))
        if n_alarms > 0 and self.phone[-1]["priority"] != CALM:
            self.judge.fault("the last message is not the end", str(titles))
        self.judge.counts["messages on the phone"] += len(self.phone)
        self.phone, self.items, self.n_changes, self.n_sides = [], [], 0, 1

    def n_logged(self, pattern):
        return sum(len(re.findall(pattern, node.log_text())) for node in self.site.nodes.values())

    # -- the status

    def served_in(self, networks):
        """Returns those of @networks in which a new host and a known one get their leases."""
        judge, began = self.judge, self.site.now()
        new = [self.add_guest(network) for network in networks]
        known = {host.segment.name: host for host in judge.leased()
                 if host.name.startswith("desk") and host.is_on and host.segment.name in networks}

        def waiting():
            return [host for host in (*new, *known.values()) if not host.lease or host.since < began]

        def ask():
            judge.all_act([host for host in waiting() if host.lease and not host.is_booting], "rebinds")
            judge.all_act([host for host in waiting() if not host.lease or host.is_booting])
            return not waiting()
        wait_for(ask)
        for host in new:
            host.switch(False)
        return set(networks) - {host.segment.name for host in waiting()}

    def claims(self, status, networks):
        """The networks whose clients a node says are served."""
        def is_claimed(service):
            turns = [turn for turn in service["nodes"] if turn["serves"] != "no"]
            is_heard = not service["relayed"] or any(turn["seen"] != "nothing" for turn in turns)
            return turns and is_heard and (tone != "warning" or not any(turn["doubtful"] for turn in turns))
        tone = status["verdict"]["tone"]
        return {service["network"] for service in status["service"] if tone != "red" and is_claimed(service)} & set(networks)

    def has_noticed(self, node, status):
        heard = {member["node"] for member in status["members"] if member["self"] or member["fresh"]}
        return not status["starting"] and heard <= {other.number for other in self.site.side_of(node)} and (
            not status["majority"] or self.site.should_have_quorum(node))

    def allowed_tones(self, node, status, networks):
        site, service = self.site, self.judge.service()
        lacks_relay = any(map(site.lacks_second_relay, networks))
        if self.is_whole:
            return {"calm"} if lacks_relay else {"ok"}
        runs_out = any(spare["lent"] and not spare["left"] for spare in status["spares"])
        if runs_out or not (service == PAIR_ALONE or service == FULL and site.is_in_touch(node)):
            return {"red", "warning", "calm"}  # the hosts show whether it may be calm
        may_warn = WORSE | {"clock-differs"}
        if site.cuts:
            may_warn.add("node-stalled")
        if any(hold["recovered"] for hold in status["former_holds"]):
            may_warn.add("pool-nearly-full")  # a recovery keeps addresses back
        others = {alert["kind"] for alert in status["alerts"]} & may_warn
        has_more = lacks_relay or status["verdict"]["refused"] or others
        return {"calm", "warning"} if has_more else {"calm", "ok"} if site.cuts else {"calm"}

    def look(self, networks):
        """Call when the site has come to rest after a change."""
        judge, claimed = self.judge, set()
        for node in self.site.within_reach():
            status = {}

            def fits():
                status.update(node.status())
                return self.has_noticed(node, status) and status["verdict"]["tone"] in self.allowed_tones(node, status, networks)
            kind = "the colour does not fit a whole site" if self.is_whole else "the colour does not fit the failure"
            if not (fits() or kind in judge.faults or wait_for(fits, interval=0.5)):
                judge.fault(kind, f"node {node.number} is {status['verdict']['tone']}: {status['verdict']['headline']}; "
                                  f"{status['verdict']['clients']} {[alert['title'] for alert in status['alerts']]} "
                                  f"{[(r['reason'], r['hw_address'], r['node']) for r in status['verdict']['refused']]}")
            judge.note(f"node {node.number} is {status['verdict']['tone']}: {status['verdict']['clients']}")
            judge.counts["colours of the status"] += 1
            claimed |= self.claims(status, networks)
        unserved = (claimed | self.promised) - self.served_in(sorted(claimed | self.promised))
        if unserved & claimed:
            judge.fault("clients are said to be served, and are not", str(sorted(unserved & claimed)))
        if unserved & self.promised:
            judge.fault("a failover was said to work, and does not", str(sorted(unserved & self.promised)))
        judge.counts["networks that were said to be served"] += len(claimed)
        judge.counts["networks that were said to fail over"] += len(self.promised)
        self.promised = set()

    # -- the story

    def expects_failure(self, networks, is_single):
        """Call while the site is still whole, and its clients have asked."""
        self.n_answers = self.n_logged(TAKEOVER) - self.n_takeovers
        faults.hurry(self.site, FIRST_MESSAGE_S)
        self.count()
        if is_single and any(node.status()["verdict"]["failover"] != "no" for node in self.site.servers()):
            self.promised = set(networks)
        self.is_whole, self.n_changes = False, 1

    def expects_news(self):
        self.n_changes += 1

    def waits(self, networks):
        """A failure lasts until it is reported."""
        self.n_sides = 2 if self.site.cuts or self.site.blocked else self.n_sides
        self.look(networks)
        faults.hurry(self.site, FIRST_MESSAGE_S)
        if self.site.awake() and not wait_for(lambda: self.phone):
            self.judge.fault("a failure gives no message", f"during {self.judge.service()}")

    def sees_repair(self, networks):
        if any("clients-may-collide" in kinds(node) for node in self.site.servers()):  # until those leases have ended
            self.expects_news()
            faults.hurry(self.site, FIRST_MESSAGE_S)
            self.judge.live(LEASE_S)
        self.is_whole, self.n_takeovers = True, self.n_logged(TAKEOVER)
        self.look(networks)
        faults.hurry(self.site, LAST_MESSAGE_S)
        wait_for(lambda: not self.phone or self.phone[-1]["priority"] == CALM)
        self.count()
        self.n_answers, self.n_beside_main = 0, self.n_logged(BESIDE_MAIN)
