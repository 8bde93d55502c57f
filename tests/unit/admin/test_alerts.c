#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/admin/status/alert_list.h"
#include "server/services/json/object.h"
#include "support/test.h"

/* Alerts: each problem in a status gives one sentence. */
static const struct instant now = { 1800000000000 };

static const char sound[] =
    "{'node': 1, 'leader': 1, 'caught_up': true, 'settings_version': 3, 'applied_index': 20000,"
    " 'certificate_until_ms': 1900000000000, 'https_certificate_until_ms': 0,"
    " 'members': [{'node': 1, 'role': 'voter', 'self': true}, {'node': 3, 'role': 'voter', "
    "'fresh': true, 'applied_index': 20000},"
    "  {'node': 2, 'address': '10.0.0.2:6767', 'role': 'voter', 'fresh': true, 'age_ms': 100, "
    "'skew_ms': -30, 'applied_index': "
    "19990}],"
    " 'networks': [{'network': 'lan', 'interface': 'eth0', 'configured': true, 'up': true,"
    "  'open': true, 'nodes': [{'node': 1, 'serving': false}, {'node': 2, 'serving': true}]}],"
    " 'majority': true, 'holds': {'renew': ['lan']},"
    " 'pools': [{'network': 'lan', 'subnet': '10.0.0.0/24', 'size': 10, 'free': 0},"
    "  {'network': 'lan', 'subnet': '10.0.0.0/24', 'size': 100, 'free': 11}],"
    " 'hooks': [{'hook': 'program', 'failing': false, 'waiting': 0}]}";

/* Returns the alerts of a status that is written as JSON; the caller frees them. */
static json_t *alerts_of(const json_t *json)
{
    struct status status;
    struct arena arena;
    json_t *alerts = nullptr;

    arena_init(&arena);
    status_read(&status_shape, json, &arena, &status);
    alerts_find(&status, &arena, now);
    alerts = status_json_list(&status_alert_shape, &status.alerts);
    arena_deinit(&arena);
    return alerts;
}

/* A title or step that lacks its node, network or subject has a gap. */
static void assert_whole(const json_t *words)
{
    const char *text = json_string_value(words);

    assert_true(json_string_length(words) > 0 && text[0] != ' ' && text[strlen(text) - 1] != ' ');
    assert_true(strstr(text, "  ") == nullptr && strstr(text, " .") == nullptr);
}

static void assert_cures(const json_t *alerts)
{
    for (size_t i = 0; i < json_array_size(alerts); i++) {
        const json_t *steps = json_object_get(json_array_get(alerts, i), "steps");

        assert_whole(json_object_get(json_array_get(alerts, i), "title"));
        assert_true(json_array_size(steps) > 0);
        for (size_t k = 0; k < json_array_size(steps); k++) {
            assert_whole(json_array_get(steps, k));
        }
    }
}

/* Returns the alerts, one per line, of the healthy status with one part replaced (@was, @is). */
static char *alerts_with(const char *was, const char *is)
{
    static char lines[2000];
    char status[2000];
    const char *at = strstr(sound, was);
    json_t *one = nullptr;
    size_t i = 0;

    assert_non_null(at);
    (void)snprintf(
        status, sizeof status, "%.*s%s%s", (int)(at - sound), sound, is, at + strlen(was));
    for (char *quote = status; (quote = strchr(quote, '\'')) != nullptr;) {
        *quote = '"';
    }

    json_t *parsed = json_loads(status, 0, nullptr);
    json_t *alerts = alerts_of(parsed);

    assert_cures(alerts);
    assert_non_null(parsed);
    lines[0] = '\0';
    json_array_foreach(alerts, i, one) {
        size_t n = strlen(lines);

        (void)snprintf(
            lines + n,
            sizeof lines - n,
            "%s: %s\n",
            json_string_value(json_object_get(one, "severity")),
            json_string_value(json_object_get(one, "text")));
    }
    json_decref(alerts);
    json_decref(parsed);
    return lines;
}

TEST(there_is_nothing_to_say_of_a_sound_cluster)
{
    assert_string_equal(alerts_with("", ""), "");
}

TEST(each_thing_that_is_wrong_has_its_sentence)
{
    static const struct {
        const char *was, *is, *alert;
    } cases[] = {
        { "'majority': true",
         "'majority': false",                                                                         "critical: this node has no quorum: no new client gets an address here\n"             },
        { "'leader': 1",
         "'leader': 0",                                                                               "warning: there is no leader; one is elected within seconds\n"                        },
        { "'leader': 1",
         "'leader': 1, 'disk_nearly_full': true",                                                     "warning: the disk of this node is nearly full: this node answers no client and does not "
          "lead; free some space\n"                                                                                                        },
        { "'leader': 1",
         "'leader': 1, 'data_in_memory': true",                                                       "warning: the data directory of this node is in memory, so a reboot loses its leases, "
          "settings and keys; move it to a disk\n"                                                                                           },
        { "'leader': 1",
         "'leader': 1, 'unstarted': [{'node': 2, 'part': 'HTTPS', 'reason': 'no port'}]",             "warning: node 2 runs without HTTPS: no port\n"                                       },
        { "'caught_up': true",
         "'caught_up': false",                                                                        "warning: this node has not caught up, and leaves clients to the others\n"            },
        { "'settings_version': 3",
         "'settings_version': 0",                                                                     "critical: there are no settings: no client is served before leasehold settings edit or "
          "apply\n"                                                                                                                                        },
        { "'settings_version': 3",          "'settings_version': 3, 'counters': {'wal_pages': 8192}", ""                                                                                    },
        { "'settings_version': 3",
         "'settings_version': 3, 'database_held': true, 'counters': {'wal_pages': 16384}",            "warning: the write-ahead log of this node's database has 64 MB: a program reads in a "
          "transaction that does not end; event=database-held in the log of this node names it\n" },
        { "'fresh': true, 'age_ms': 100",
         "'fresh': false, 'age_ms': 12900",                                                           "warning: node 2 is unreachable\n"                                                    },
        { "'fresh': true, 'age_ms': 100",
         "'fresh': false, 'age_ms': -1",                                                              "warning: node 2 has been unreachable since this node started\n"                      },
        { "'skew_ms': -30",
         "'skew_ms': -2000",                                                                          "warning: the clock of node 2 differs by 2 s; check the time service of both "
          "hosts\n"                                                                                                                                             },
        { "'skew_ms': -30",
         "'digest_differs': true",                                                                    "critical: node 2 has other leases than this node; see leasehold verify\n"            },
        { "19990",
         "9999",                                                                                      "warning: node 2 is 10001 entries behind; check its disk and its log\n"               },
        { "'configured': true",
         "'configured': false",                                                                       "warning: lan: this network of eth0 is not in the settings\n"                         },
        { "'up': true",                     "'up': false",                                            "warning: lan: the interface eth0 of this node is down\n"                             },
        { "'up': true",
         "'missing': true",                                                                           "warning: lan: there is no interface eth0; see links in node.yaml\n"                  },
        { "'open': true",
         "'open': false",                                                                             "warning: lan: this node cannot listen on eth0; its log says why\n"                   },
        { "'serving': true",                "'serving': false",                                       "critical: lan: no node answers\n"                                                    },
        { "'hooks'",
         "'low_subnets': ['10.0.0.0/24'], 'hooks'",                                                   "warning: lan: 11 of 110 addresses of 10.0.0.0/24 are free; enlarge its pools, or "
          "shorten the lease time\n"                                                                                                     },
        { "'free': 11",
         "'free': 0",                                                                                 "critical: lan: no address of 10.0.0.0/24 is free; enlarge its pools\n"               },
        { "'failing': false, 'waiting': 0",
         "'untold': true",                                                                            "warning: node 1, which coordinates the nodes, passes no events on to the program of "
          "this node; write the same hook into node.yaml on every node\n"                                                                                         },
        { "'failing': false, 'waiting': 0",
         "'failing': true, 'waiting': 7",                                                             "warning: the program does not accept events, and 7 wait; event=hook-failed in the log "
          "of this node says why\n"                                                                                                                },
    };

    for (unsigned i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_string_equal(alerts_with(cases[i].was, cases[i].is), cases[i].alert);
    }
}

TEST(limits_of_storage_and_uncounted_pools_have_their_sentences)
{
    assert_string_equal(
        alerts_with("'hooks'", "'pools_uncounted': true, 'hooks'"),
        "warning: this node could not read the use of the IPv4 pools from its database: its "
        "status and metrics lack them, and it does not warn of full ones; ask another node\n");
    assert_string_equal(
        alerts_with(
            "'hooks'",
            "'registration_limits': [{'network': 'lan', 'registrations': 9, 'max_registrations': "
            "9}], 'hooks'"),
        "warning: lan: there are 9 registered addresses, as many as max-registrations allows: "
        "new ones are not stored; look for a device that floods the network, or raise "
        "max-registrations\n");
    assert_string_equal(
        alerts_with(
            "'hooks'",
            "'storage': [{'kind': 'IPv6 leases', 'node': 2, 'used_bytes': 9, 'limit_bytes': 9}], "
            "'hooks'"),
        "critical: the IPv6 leases fill their part of the disk or memory of node 2; look for a "
        "device that floods a network, or enlarge that node\n");
    assert_string_equal(
        alerts_with(
            "'hooks'",
            "'storage': [{'kind': 'IPv4 leases', 'node': 2, 'used_bytes': 8, 'limit_bytes': 9}], "
            "'hooks'"),
        "warning: the IPv4 leases nearly fill their part of the disk or memory of node 2; look "
        "for a device that floods a network, or enlarge that node\n");
}

TEST(a_certificate_that_ends_is_told_before_and_after_with_the_next_step)
{
    assert_string_equal(
        alerts_with("1900000000000", "1801000000000"),
        "warning: the certificate of this node expires on 2027-01-26; renew it: leasehold pki "
        "renew "
        "1\n");
    assert_string_equal(
        alerts_with("1900000000000", "1799000000000"),
        "critical: the certificate of this node expired on 2027-01-03; renew it: leasehold pki "
        "renew "
        "1\n");
    assert_string_equal(
        alerts_with(
            "'https_certificate_until_ms': 0", "'https_certificate_until_ms': 1801000000000"),
        "warning: the HTTPS certificate of this node expires on 2027-01-26; replace it\n");
    assert_null(strstr(
        alerts_with(
            "1900000000000, 'https_certificate_until_ms': 0",
            "1801000000000, 'https_certificate_until_ms': 1801000000000"),
        "HTTPS"));
}

TEST(another_server_is_named_with_its_clients_and_what_to_do)
{
    assert_string_equal(
        alerts_with(
            "'majority': true",
            "'majority': true, 'rogue_servers': [{'network': 'lan', 'server': '10.0.0.66',"
            " 'hw_address': '02:00:00:00:66:66', 'relay': null, 'n_clients': 12, 'clients': ["
            "{'hostname': 'laptop', 'hw_address': '02:00:00:00:00:01'},"
            " {'hostname': '', 'hw_address': '02:00:00:00:00:02'}]}]"),
        "critical: lan: a rogue DHCP server, 10.0.0.66 (02:00:00:00:66:66), answers clients, and "
        "has 12 of them (laptop, 02:00:00:00:00:02); switch it off, or block it with "
        "DHCP snooping\n");
    assert_string_equal(
        alerts_with(
            "'majority': true",
            "'majority': true, 'rogue_servers': [{'network': 'lan', 'server': '10.0.0.66',"
            " 'hw_address': '', 'relay': '10.1.0.1', 'n_clients': 0, 'clients': []}]"),
        "critical: lan: a rogue DHCP server, 10.0.0.66 behind the relay 10.1.0.1, answers clients; "
        "switch it off, or correct the relay, if it names this address in place of a node\n");
}

TEST(why_a_member_is_silent_is_told_and_that_another_one_of_its_number_is_refused)
{
    assert_string_equal(
        alerts_with(
            "'fresh': true, 'age_ms': 100",
            "'fresh': false, 'age_ms': 12900, 'trouble': 'nothing listens there'"),
        "warning: node 2 is unreachable: nothing listens there\n");
    assert_string_equal(
        alerts_with(
            "'fresh': true, 'age_ms': 100",
            "'fresh': true, 'refused': true, 'trouble': '10.0.0.3:7 is refused: used twice'"),
        "warning: node 2 runs, and 10.0.0.3:7 is refused: used twice\n");
}

TEST(a_disk_that_hangs_or_is_slow_is_told_with_what_it_does_to_clients)
{
    assert_string_equal(
        alerts_with("'fresh': true, 'age_ms': 100", "'fresh': true, 'disk_hangs': true"),
        "warning: the disk of node 2 neither finishes a write nor reports an error: clients "
        "are still served; check the disk and what it is connected to\n");
    assert_string_equal(
        alerts_with("'self': true}, {", "'self': true, 'disk_hangs': true}, {'disk_hangs': true, "),
        "critical: the disk of node 1 neither finishes a write nor reports an error: no new client "
        "gets an address; check the disk and what it is connected to\n"
        "critical: the disk of node 3 neither finishes a write nor reports an error: no new client "
        "gets an address; check the disk and what it is connected to\n");
    assert_string_equal(
        alerts_with(
            "'self': true}, {", "'self': true, 'disk_write_ms': 300}, {'disk_write_ms': 7, "),
        "warning: a write to the disk of node 1 takes 300 ms, and 7 ms on node 3; check the disk, "
        "and what else writes to it\n");
    assert_string_equal(
        alerts_with(
            "'self': true}, {", "'self': true, 'disk_write_ms': 300}, {'disk_write_ms': 90, "),
        "");
    assert_string_equal(alerts_with("'leader': 1, 'caught_up': true", "'disk_hangs': true"), "");
    assert_non_null(strstr(
        alerts_with(
            "{'renew': ['lan']}",
            "{'serve': ['lan']}, 'members': [{'node': 1, 'self': true, 'disk_hangs': true}]"),
        "reports an error: clients are served only for a limited time; check"));
}

static const char *alerts_with_database(unsigned used, unsigned limit)
{
    char is[200];

    (void)snprintf(
        is,
        sizeof is,
        "'database_used_bytes': %u, 'members': [{'node': 1, 'self': true, 'role': 'stand-by', "
        "'database_limit_bytes': %u}, ",
        used,
        limit);
    return alerts_with("'members': [", is);
}

TEST(a_disk_that_limits_the_database_is_named_from_half_of_the_limit_on)
{
    assert_string_equal(alerts_with_database(500, 1000), "");
    assert_string_equal(alerts_with_database(500, 0), "");
    assert_non_null(
        strstr(alerts_with_database(501, 1000), "half of its room on the disk of node"));
    assert_non_null(
        strstr(alerts_with_database(751, 1000), "most of its room on the disk of node"));
}

TEST(a_crowded_disk_and_what_was_deleted_for_it_are_told)
{
    assert_non_null(strstr(
        alerts_with(
            "'members': [",
            "'database_used_bytes': 9, 'members': [{'node': 1, 'self': true, 'role': 'stand-by', "
            "'database_limit_bytes': 9, 'disk_crowded': true}, "),
        "other files take much of that disk"));
    assert_non_null(strstr(
        alerts_with(
            "'members': [",
            "'members': [{'node': 1, 'self': true, 'role': 'stand-by', 'deleted_rows': 7, "
            "'deleted_for': 2}, "),
        "other files have filled the disk of node 2"));
}

TEST(what_a_restore_has_not_brought_back_is_named)
{
    assert_non_null(strstr(
        alerts_with(
            "'members': [",
            "'missing_secrets': [{'kind': 'token', 'name': 'a'}, {'kind': 'receiver'}, "
            "{'kind': 'token', 'name': 'b'}], 'members': ["),
        "warning: the restore has brought back no receivers, tokens (a, b); add them again"));
}

TEST(a_lost_passphrase_raises_an_alert_and_a_declined_one_does_not)
{
    assert_non_null(strstr(
        alerts_with("'members': [", "'backups_former_account': 'ada', 'members': ["),
        "warning: new backups lack accounts, tokens and receivers, because their passphrase was "
        "the password of ada"));
    assert_string_equal(alerts_with("'members': [", "'backups_declined': true, 'members': ["), "");
}

TEST(what_a_hook_has_missed_is_told_for_a_day)
{
    assert_string_equal(
        alerts_with("'waiting': 0", "'waiting': 0, 'missed': 7, 'missed_at_ms': 1799990000000"),
        "warning: the program never got 7 events: they were deleted before it accepted them; see "
        "event=hook-missed in the log of this node, and keep more events (events: keep)\n");
    assert_string_equal(
        alerts_with("'waiting': 0", "'waiting': 0, 'missed': 7, 'missed_at_ms': 1799900000000"),
        "");
}

TEST(what_keeps_names_from_a_dns_server_is_told)
{
    static const char *const cases[][2] = {
        { "'names_oldest_waiting_ms': 299999,",                                                      "" },
        { "'names_oldest_waiting_ms': 300000, 'names_waiting': 4,",
         "warning: 4 DDNS updates are queued for their DNS server, the oldest for 5 min; "
          "event=dns-update-failed in the log of node 1 says why\n"                                     },
        { "'dns_problems': [{'kind': 'failing', 'zone': 'a.example', 'server': '10.0.0.53', "
          "'answer': 'BADTIME'}],",                                                         "warning: the DNS server 10.0.0.53 accepts no DDNS updates of a.example: BADTIME; "
          "check the clocks: those of the server and of the leader differ by more than five "
          "minutes\n"                                       },
        { "'dns_problems': [{'kind': 'zone-missing', 'zone': 'a.example', 'server': '10.0.0.53'}],",
         "warning: the DNS server 10.0.0.53 does not have the zone a.example; create it there\n"        },
        { "'dns_problems': [{'kind': 'key-lacking', 'node': 2, 'reason': 'line 1: no'}],",
         "warning: node 2 lacks the key for DDNS: its file gives none: line 1: no; add it: "
          "leasehold names key add FILE\n"                                                              },
        { "'dns_problems': [{'kind': 'keys-exposed', 'node': 3}],",
         "warning: the TSIG keys of node 3 are world-readable; change the mode of the file\n"           },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(cases); i++) {
        assert_string_equal(
            alerts_with("'https_certificate_until_ms': 0,", cases[i][0]), cases[i][1]);
    }
}

TEST(a_node_that_is_cut_off_does_not_say_that_nobody_answers)
{
    assert_string_equal(
        alerts_with(
            "'serving': true}]}], 'majority': true", "'serving': false}]}], 'majority': false"),
        "critical: this node has no quorum: no new client gets an address here\n");
}

TEST(settings_that_name_no_server_are_told)
{
    assert_string_equal(
        alerts_with("'leader': 1", "'leader': 1, 'lost_threshold': 'gw-a'"),
        "warning: `delay-threshold` names gw-a, which is no server of this cluster, so the servers "
        "share the clients; enter the main server's host name\n");
}

TEST(a_lost_log_is_told_only_while_no_quorum_replaces_it)
{
    assert_non_null(strstr(
        alerts_with("'majority': true", "'majority': false, 'lacks_log': true"),
        "critical: the log of leases on this node was damaged"));
    assert_string_equal(alerts_with("'majority': true", "'majority': true, 'lacks_log': true"), "");
}

TEST(the_clients_that_a_returning_node_has_served_are_told)
{
    assert_string_equal(
        alerts_with("'age_ms': 100", "'colliding_clients': 10, 'colliding_s': 1800"),
        "warning: node 2 has served 10 clients after a recovery had replaced its cluster; other "
        "clients may have the same addresses\n");
}

TEST(a_node_that_starts_has_nothing_critical_to_say)
{
    assert_string_equal(
        alerts_with("'serving': true}]}]", "'serving': false}]}], 'starting': true"),
        "warning: this node started a moment ago, and answers no client yet\n");
}

TEST(two_voters_are_told_while_they_are_a_majority)
{
    assert_string_equal(
        alerts_with("{'node': 3, 'role': 'voter'", "{'node': 3, 'role': 'stand-by'"),
        "warning: only two nodes vote: if one fails, no new client gets an address; set "
        "without-quorum: serve, or add a third with leasehold init --witness or --join\n");
}

TEST(an_interface_of_another_network_is_told_with_the_one_that_fits)
{
    assert_string_equal(
        alerts_with("'open': true", "'open': true, 'misplaced': true"),
        "warning: lan: eth0 has no address in it: this node answers only relays there; see links "
        "in node.yaml\n");
    assert_string_equal(
        alerts_with("'open': true", "'open': true, 'misplaced': true, 'fitting_network': 'office'"),
        "warning: lan: eth0 has no address in it, but in office: this node answers only relays "
        "there; see links in node.yaml\n");
}

TEST(a_packet_filter_that_keeps_clients_away_is_told)
{
    assert_string_equal(
        alerts_with("'open': true", "'open': true, 'filtered': true"),
        "warning: lan: a firewall on this host blocks the clients on eth0; "
        "allow UDP port 67, also from 0.0.0.0\n");
}

TEST(that_relays_alone_are_answered_is_told_only_where_it_is_not_meant)
{
    assert_string_equal(alerts_with("'serving': true", "'relays_only': true"), "");
    assert_non_null(strstr(
        alerts_with(
            "'open': true, 'nodes': [{'node': 1, 'serving': false}, {'node': 2, 'serving': true}]",
            "'open': true, 'misplaced': true, 'nodes': [{'node': 1, 'relays_only': true}]"),
        "critical: lan: no node answers\n"));
}

TEST(what_the_nodes_have_found_in_a_network_is_told_as_they_say)
{
    assert_string_equal(
        alerts_with(
            "'majority': true,",
            "'majority': true, 'network_problems': [{'severity': 'warning', 'network': 'lan', "
            "'kind': 'no-link', 'text': 'this', 'next': 'do that'}, {'severity': 'critical', "
            "'network': 'far', "
            "'kind': 'address-conflict', 'address': '10.0.0.1', 'text': 'worse', 'next': 'do "
            "more'}],"),
        "critical: far: worse; do more\nwarning: lan: this; do that\n");
}

TEST(a_relay_that_the_settings_do_not_know_is_told)
{
    assert_string_equal(
        alerts_with(
            "'majority': true,",
            "'majority': true, 'refused_relays': [{'link': 'lan', 'reason': 'UNKNOWN_RELAY',"
            " 'address': '10.9.0.1', 'text': 'why', 'next': 'do'}],"),
        "warning: lan: clients behind the relay 10.9.0.1 get no address: why; do\n");
}

#define WAIT(seconds)                                                                           \
    "{'network': 'lan', 'hostname': 'pc', 'address': '10.0.0.9', 'text': 'why', 'next': 'do', " \
    "'waited_s': " #seconds "}"

TEST(only_a_long_wait_for_a_reserved_address_is_told_and_once_for_a_network)
{
    assert_string_equal(
        alerts_with("'majority': true,", "'majority': true, 'waits': [" WAIT(300) "],"), "");
    assert_string_equal(
        alerts_with(
            "'majority': true,", "'majority': true, 'waits': [" WAIT(400) ", " WAIT(301) "],"),
        "warning: lan: a host has asked more than five minutes ago, and still does not have its "
        "reserved address\n");
}

TEST(a_node_that_does_not_hear_the_clients_is_told_with_the_next_step)
{
    assert_non_null(strstr(
        alerts_with(
            "'hooks'", "'path_faults': [{'node': 2, 'network': 'lan', 'seen': 'missed'}], 'hooks'"),
        "warning: lan: node 2 receives no traffic from clients that other nodes reach, or its "
        "replies do not arrive, "
        "so no node waits for it; check its switch port, VLAN, firewalls and DHCP snooping\n"));
}

TEST(settings_that_are_on_the_way_are_no_alarm)
{
    assert_string_equal(
        alerts_with(
            "'settings_version': 3, 'applied_index': 20000",
            "'settings_version': 0, 'settings_coming': true"),
        "warning: this node is about to apply its network.yaml; clients are served after that\n");
}

TEST(what_is_critical_stands_first)
{
    char *lines = alerts_with(
        "'leader': 1, 'caught_up': true, 'settings_version': 3",
        "'leader': 0, 'settings_version': 0");

    assert_ptr_equal(strstr(lines, "critical: there are no settings"), lines);
    assert_non_null(strstr(lines, "warning: there is no leader"));
}

TEST(an_alert_names_the_network_and_the_node_that_it_is_about)
{
    json_t *status = json_loads(
        "{\"node\": 1, \"leader\": 1, \"majority\": true, \"caught_up\": true, "
        "\"settings_version\": 1,"
        " \"members\": [{\"node\": 2}], \"networks\": [{\"network\": \"lan\", \"interface\": "
        "\"eth0\","
        " \"configured\": true, \"up\": false, \"open\": true, \"nodes\": []}]}",
        0,
        nullptr);
    json_t *alerts = alerts_of(status);
    json_t *expected = json_loads(
        "[{\"severity\": \"critical\", \"id\": \"nobody-answers\", \"network\": \"lan\", \"node\": "
        "null},"
        " {\"severity\": \"warning\", \"id\": \"node-silent\", \"network\": null, \"node\": 2},"
        " {\"severity\": \"warning\", \"id\": \"link-down\", \"network\": \"lan\", \"node\": 1}]",
        0,
        nullptr);

    for (size_t i = 0; i < json_array_size(alerts); i++) {
        static const char *const words[] = { "text",     "kind",      "subject", "since",
                                             "title",    "details",   "steps",   "place",
                                             "explains", "emergency", "effect",  "intended",
                                             "follows",  "summary",   "jobs",    "tone" };

        for (unsigned k = 0; k < ARRAY_LENGTH(words); k++) {
            (void)json_object_del(json_array_get(alerts, i), words[k]);
        }
    }
    assert_true(json_equal(alerts, expected));
    json_decref(expected);
    json_decref(alerts);
    json_decref(status);
}

TEST(every_kind_has_a_title_and_a_cure)
{
    static struct alerts one; /* there are more kinds than fit into a status */
    struct arena arena;

    arena_init(&arena);
    for (unsigned kind = 0; kind < ALERT_KINDS; kind++) {
        struct status status = { .node = 1 };

        one = (struct alerts){ .status = &status, .arena = &arena };
        alerts_about(&one, 1, "lan", "eth0");
        alerts_raise(&one, (enum alert_kind)kind);
        alerts_finish(&one, &status);

        json_t *alerts = status_json_list(&status_alert_shape, &status.alerts);

        assert_int_equal(json_array_size(alerts), 1);
        assert_true(status.alerts.at[0].title[0] != '\0' && status.alerts.at[0].steps.n > 0);
        assert_int_equal(
            status.alerts.at[0].intended,
            kind == ALERT_IS_HEADROOM_SHORT || kind == ALERT_IS_NO_FAILOVER ||
                kind == ALERT_IS_RELAY_UNROUTED || kind == ALERT_IS_REPLIES_LOST ||
                kind == ALERT_IS_RESERVATION_UNMET || kind == ALERT_IS_PARTNER_MISSING ||
                kind == ALERT_IS_NO_MAIN_SERVER || kind == ALERT_IS_ADDRESSES_UNCHECKED);
        json_decref(alerts);
    }
    arena_deinit(&arena);
}

TEST(a_silent_node_is_named_with_its_machine_and_since_when)
{
    struct status_member silent = { .node = 2, .address = "10.0.0.2:6767", .age_ms = 60000 };
    struct status status = {
        .leader = 1,
        .majority = true,
        .caught_up = true,
        .settings_version = 1,
        .members = { 1, &silent },
    };
    struct arena arena;

    arena_init(&arena);
    alerts_find(&status, &arena, now);
    assert_int_equal(status.alerts.n, 1);
    assert_string_equal(status.alerts.at[0].title, "Node 2 is unreachable");
    assert_string_equal(status.alerts.at[0].subject, "10.0.0.2");
    assert_string_equal(status.alerts.at[0].since, "2027-01-15T07:59:00.000Z");
    arena_deinit(&arena);
}

TEST(many_full_pools_hide_nothing_else)
{
    static const unsigned n = 60;
    json_t *pools = json_array();
    json_t *status = JSON_OBJ(
        J_INT("leader", 1),
        J_BOOL("majority", true),
        J_BOOL("caught_up", true),
        J_INT("settings_version", 1),
        J_VALUE("pools", pools),
        J_VALUE("members", JSON_ARRAY(JSON_OBJ(J_INT("node", 2), J_BOOL("fresh", false)))));
    json_t *alerts = nullptr;

    for (unsigned i = 0; i < n; i++) {
        (void)json_array_append_new(
            pools,
            JSON_OBJ(
                J_TEXT("network", "lan"),
                J_VALUE("subnet", json_sprintf("10.0.%u.0/24", i)),
                J_INT("size", 100),
                J_INT("free", 1),
                J_INT("headroom_only", 2)));
    }
    alerts = alerts_of(status);
    assert_int_equal(json_array_size(alerts), ALERTS_MAX + 1);
    assert_string_equal(
        json_string_value(json_object_get(json_array_get(alerts, 0), "text")),
        "node 2 is unreachable");
    assert_string_equal(
        json_string_value(json_object_get(json_array_get(alerts, ALERTS_MAX), "text")),
        "11 more like the last ones are not listed");
    json_decref(alerts);
    json_decref(status);
}

TEST(each_family_of_a_network_has_its_own_alerts)
{
    static const char v4[] =
        "'open': true, 'nodes': [{'node': 1, 'serving': false}, {'node': 2, 'serving': true}]";

    assert_string_equal(
        alerts_with(v4, "'ipv6': true, 'open6': true, 'nodes6': [{'serving': true}]"), "");
    assert_string_equal(
        alerts_with("'open': true", "'open': true, 'ipv4': true, 'ipv6': true"),
        "critical: lan: no node answers IPv6 clients\n"
        "warning: lan: this node cannot listen for IPv6 on eth0; its log says why\n");
    assert_non_null(strstr(
        alerts_with(
            "'hooks'",
            "'path_faults': [{'node': 3, 'network': 'lan', 'seen': 'missed', "
            "'relay': 'fd00::1'}], 'hooks'"),
        "warning: lan: the relay fd00::1 does not reach node 3, "));
}

TEST(pools_of_ipv6_are_full_when_those_that_stand_in_for_them_are)
{
    assert_string_equal(
        alerts_with(
            "'hooks'",
            "'pools6': [{'network': 'a', 'kind': 'prefix', 'length': 56, 'size': 4},"
            " {'network': 'a', 'kind': 'prefix', 'length': 56, 'size': 4, 'free': 1},"
            " {'network': 'a', 'kind': 'prefix', 'subnet': 'fd00::/46', 'length': 48, 'size': 4},"
            " {'network': 'b', 'kind': 'address', 'subnet': 'fd01::/64', 'length': 128,"
            " 'size': 256, 'free': 2, 'low_percent': 10}], 'hooks'"),
        "critical: a: no prefix of fd00::/46 is free; add a pool of prefixes\n"
        "warning: b: 2 of 256 addresses of fd01::/64 are free; enlarge its pools, or shorten the "
        "lease time\n");
    assert_string_equal(
        alerts_with(
            "'hooks'",
            "'pools6': [{'network': 'b', 'subnet': 'fd01::/64', 'length': 128, 'size': 16,"
            " 'free': 2, 'spare': 2}], 'unvouched': [{'node': 3}], 'hooks'"),
        "critical: b: no address of fd01::/64 is free; enlarge its pools\n");
}

static const char *alerts_with_low_percent(unsigned percent)
{
    char is[400];

    (void)snprintf(
        is,
        sizeof is,
        "'pools6': [{'network': 'a', 'kind': 'prefix', 'subnet': 'fd00::/46', 'length': 48,"
        " 'size': 4, 'free': 1, 'low_percent': %u}],"
        " 'lease_limits6': [{'network': 'a', 'leases': 3, 'max_leases': 4, 'low_percent': %u}],"
        " 'hooks'",
        percent,
        percent);
    return alerts_with("'hooks'", is);
}

TEST(low_percent_is_the_threshold_in_ipv6_too)
{
    assert_string_equal(alerts_with_low_percent(25), "");
    assert_string_equal(
        alerts_with_low_percent(26),
        "warning: a: there are 3 IPv6 leases, and max-leases is 4; raise max-leases, or shorten "
        "the lease time\n"
        "warning: a: 1 of 4 prefixes of fd00::/46 are free; add a pool of prefixes, or shorten the "
        "lease time\n");
}

TEST(a_value_is_never_taken_for_a_template)
{
    assert_string_equal(
        alerts_with("'fresh': true, 'age_ms': 100", "'trouble': '{node}] [{!x}%s'"),
        "warning: node 2 is unreachable: {node}] [{!x}%s\n");
}
