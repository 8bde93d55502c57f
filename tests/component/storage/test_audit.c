#include <stdio.h>
#include <stdlib.h>

#include "proto/block_changes.h"
#include "proto/settings_codec.h"
#include "storage/state/recluster.h"
#include "storage/state/served.h"
#include "storage/state/state.h"
#include "storage/store_backup.h"
#include "support/dir.h"
#include "support/files.h"
#include "support/new_store.h"
#include "support/script.h"
#include "support/sql.h"
#include "support/test.h"

/* The audit log and the cluster tokens in the store. The texts of the events are in the digest, so
 * those expected here must never change within a feature level. */

#define START  INT64_C(1700000000000)
#define DAY_MS INT64_C(86400000)
#define LAN(n) ((struct ip4){ UINT32_C(0x0a010000) + (n) })
#define MAC    bytes_of("\2\0\0\0\0\x33", 6)
#define HASH   "a hash of exactly thirty-two oct"

static char dir[DIR_PATH_MAX];
static struct store *store;
static uint64_t next_index, next_sequence;
static struct instant now;
static unsigned n_announced;

static enum outcome apply_as(const char *author, struct command c)
{
    struct result results[BATCH_COMMANDS_MAX];
    bool skipped = true;

    c.origin = 1;
    c.boot_id = 1;
    c.sequence = c.sequence == 0 ? ++next_sequence : c.sequence;
    c.author = bytes_of_text(author);

    struct script_entry e = script_encode(++next_index, now, &c, 1);
    struct store_entry entry = { e.index, 1, bytes_of(e.data, e.n) };

    assert_int_equal(store_apply(store, &entry, results, &skipped), 0);
    free(e.data);
    return results[0].outcome;
}

static const char *query(const char *sql)
{
    assert_int_equal(store_commit(store), 0);
    return sql_text(file_in(dir, "leases.db"), sql);
}

/* Applies @c for the author "ops", and compares the event that this adds to the audit log. */
static void assert_recorded(struct command c, const char *kind, const char *fields)
{
    const uint64_t before = store_last_event(store);
    char sql[128];
    char expected[1024];

    assert_int_equal(apply_as("ops", c), OUTCOME_DONE);
    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT kind, fields FROM events WHERE author = 'ops' AND sequence > %llu",
        (unsigned long long)before);
    (void)snprintf(expected, sizeof expected, "%s|author=\"ops\" %s", kind, fields);
    assert_string_equal(query(sql), expected);
}

static void apply_settings(unsigned version, struct record_settings records)
{
    struct settings settings = *script_settings();
    struct command c = { .kind = COMMAND_PUT_SETTINGS, .put_settings.version = version };
    uint8_t *document = nullptr;

    settings.records = records;
    assert_int_equal(settings_encode(&settings, &document, &c.put_settings.document.n), 0);
    c.put_settings.document.at = document;
    assert_int_equal(apply_as("", c), OUTCOME_DONE);
    free(document);
}

static void begin(unsigned level)
{
    const struct command c = {
        .kind = COMMAND_PUT_NODE, .put_node = { 1, 1001, bytes_of_text("10.0.0.1:6767"), 77, level }
    };

    assert_int_equal(apply_as("", c), OUTCOME_DONE);
    apply_settings(1, (struct record_settings){ .events = 0 });
}

static void bind(void)
{
    const struct command c = {
        .kind = COMMAND_BIND,
        .bind = { .address = LAN(16),
                 .client_key = bytes_of_text("k"),
                 .hw_type = 1,
                 .hw_address = MAC,
                 .lease = { 60 },
                 .hold = { 90 },
                 .hostname = bytes_of_text("desk") },
    };

    assert_int_equal(apply_as("", c), OUTCOME_DONE);
}

static struct command label(const char *text)
{
    return (struct command){
        .kind = COMMAND_LABEL,
        .label = { .subject = { BLOCK_HW_ADDRESS, MAC }, .text = bytes_of_text(text) }
    };
}

static struct command add_token(const char *name, const char *hash)
{
    return (struct command){
        .kind = COMMAND_ADD_TOKEN,
        .add_token = { .name = bytes_of_text(name),
                      .role = 2,
                      .hash = bytes_of_text(hash),
                      .expires_at = { START } }
    };
}

static struct command remove_token(const char *name)
{
    return (struct command){ .kind = COMMAND_REMOVE_TOKEN,
                             .remove_token = { bytes_of_text(name) } };
}

/* A restart and a snapshot both recompute the digest from the rows. */
static void assert_survives(void)
{
    const struct digest digest = store_digest(store);
    const struct instant used_at = store_used_at(store);
    struct store *copy = new_store(dir, "copy.db");

    copy_store(copy, store);
    assert_true(digest_equal(store_digest(copy), digest));
    assert_int_equal(store_used_at(copy).ms, used_at.ms);
    (void)store_free(copy);
    store = store_free(store);
    store = new_store(dir, "leases.db");
    assert_true(digest_equal(store_digest(store), digest));
    assert_int_equal(store_used_at(store).ms, used_at.ms);
}

static void prune(void)
{
    struct command c = { .kind = COMMAND_PRUNE };

    assert_int_equal(store_prunable(store, now, &c.prune), 0);
    assert_int_equal(apply_as("", c), OUTCOME_DONE);
    assert_survives();
}

static int set_up(void **)
{
    dir_make(dir);
    next_index = next_sequence = 0;
    now.ms = START;
    store = new_store(dir, "leases.db");
    return 0;
}

static int tear_down(void **)
{
    store = store_free(store);
    dir_remove(dir);
    return 0;
}

AROUND_EACH(set_up, tear_down);

/* --- what is recorded --- */

TEST(a_reservation_is_recorded_with_its_former_values)
{
    const struct option_value option = { 6, true, bytes_of("\x0a\0\0\1", 4), false };
    struct reservation r = { .hw_type = 1,
                             .hw_address = MAC,
                             .address = LAN(7),
                             .hostname = bytes_of_text("press"),
                             .comment = bytes_of_text("a \"b\"=c") };
    struct command c = { .kind = COMMAND_PUT_RESERVATION, .put_reservation.id = 0xab };
    struct arena arena;

    begin(LEVEL_HIGHEST);
    arena_init(&arena);
    assert_int_equal(reservation_encode(&r, &arena, &c.put_reservation.reservation), 0);
    assert_recorded(
        c,
        "reserved",
        "id=00000000000000ab network=\"lan\" address=10.1.0.7 hardware=02:00:00:00:00:33 "
        "hostname=\"press\" comment=\"a \\x22b\\x22\\x3dc\"");
    r.address = LAN(8);
    r.comment.n = 0;
    r.options = (struct option_list){ 1, &option };
    c.put_reservation.expected_version = next_index;
    assert_int_equal(reservation_encode(&r, &arena, &c.put_reservation.reservation), 0);
    assert_recorded(
        c,
        "reservation-changed",
        "id=00000000000000ab network=\"lan\" address=10.1.0.8 former-address=10.1.0.7 "
        "hardware=02:00:00:00:00:33 hostname=\"press\" options=6:0a000001:force "
        "former-options=\"\" former-comment=\"a \\x22b\\x22\\x3dc\"");
    assert_recorded(
        (struct command){ .kind = COMMAND_DELETE_RESERVATION, .delete_reservation.id = 0xab },
        "reservation-removed",
        "id=00000000000000ab network=\"lan\" address=10.1.0.8 hardware=02:00:00:00:00:33 "
        "hostname=\"press\" options=6:0a000001:force");
    arena_deinit(&arena);
    assert_survives();
}

TEST(blocks_and_labels_are_recorded_with_their_former_texts)
{
    const struct block_subject prefix = { BLOCK_HW_PREFIX, bytes_of("\2\x66", 2) };
    struct command block = {
        .kind = COMMAND_BLOCK, .block = { .subject = prefix, .comment = bytes_of_text("lost") }
    };

    begin(LEVEL_HIGHEST);
    assert_recorded(block, "blocked", "hw-prefix=02:66 comment=\"lost\"");
    block.block.comment = bytes_of_text("stolen");
    assert_recorded(block, "blocked", "hw-prefix=02:66 comment=\"stolen\" former-comment=\"lost\"");
    assert_recorded(
        (struct command){ .kind = COMMAND_UNBLOCK, .unblock.subject = prefix },
        "unblocked",
        "hw-prefix=02:66 comment=\"stolen\"");
    assert_recorded(label("one"), "labelled", "hardware=02:00:00:00:00:33 label=\"one\"");
    assert_recorded(
        label("two"), "labelled", "hardware=02:00:00:00:00:33 label=\"two\" former-label=\"one\"");
    assert_recorded(label(""), "label-removed", "hardware=02:00:00:00:00:33 label=\"two\"");
}

TEST(a_block_or_label_is_changed_only_at_the_version_that_the_command_names)
{
    const struct block_subject prefix = { BLOCK_HW_PREFIX, bytes_of("\2\x66", 2) };
    struct command block = { .kind = COMMAND_BLOCK, .block.subject = prefix };
    struct command unblock = { .kind = COMMAND_UNBLOCK, .unblock.subject = prefix };
    struct command named = label("one");

    begin(LEVEL_HIGHEST);
    block.block.expected_version = named.label.expected_version = UINT64_MAX;
    assert_int_equal(apply_as("ops", block), OUTCOME_DONE);
    unblock.unblock.expected_version = next_index;
    assert_int_equal(apply_as("ops", block), OUTCOME_STALE);
    block.block.expected_version = unblock.unblock.expected_version;
    assert_int_equal(apply_as("ops", block), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", unblock), OUTCOME_STALE);
    unblock.unblock.expected_version = next_index - 1;
    assert_int_equal(apply_as("ops", unblock), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", block), OUTCOME_STALE);

    assert_int_equal(apply_as("ops", named), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", named), OUTCOME_STALE);
    named.label.expected_version = next_index - 1;
    assert_int_equal(apply_as("ops", named), OUTCOME_DONE);
}

TEST(an_ended_lease_is_recorded_as_it_was)
{
    begin(LEVEL_HIGHEST);
    bind();
    assert_recorded(
        (struct command){
            .kind = COMMAND_REVOKE_LEASE,
            .revoke_lease = { LAN(16), bytes_of_text("k"), REVOCATION_AT_ONCE }
    },
        "lease-revoked",
        "network=\"lan\" address=10.1.0.16 hardware=02:00:00:00:00:33 client-id=6b "
        "hostname=\"desk\" expires=2023-11-14T22:14:20.000Z force=yes");
}

TEST(an_import_is_recorded_once_with_its_file)
{
    const struct reservation r = { .hw_type = 1, .hw_address = MAC, .address = LAN(7) };
    struct command c = { .kind = COMMAND_PUT_RESERVATION,
                         .n_imported = 3,
                         .import_file = bytes_of_text("a=b.csv"),
                         .put_reservation.id = 0xab };
    struct arena arena;

    begin(LEVEL_HIGHEST);
    arena_init(&arena);
    assert_int_equal(reservation_encode(&r, &arena, &c.put_reservation.reservation), 0);
    assert_recorded(c, "reservations-imported", "count=3 file=\"a\\x3db.csv\"");
    arena_deinit(&arena);
}

TEST(changes_of_nodes_are_recorded)
{
    struct command c = {
        .kind = COMMAND_CHANGE_NODE,
        .change_node = { .node = 4,
                        .change = NODE_CHANGE_ADD_STANDBY,
                        .address = bytes_of_text("10.0.0.4:6767") }
    };

    begin(LEVEL_HIGHEST);
    assert_recorded(c, "node-added", "peer=4 endpoint=\"10.0.0.4:6767\" role=stand-by");
    c.change_node.change = NODE_CHANGE_ADD_VOTER;
    assert_recorded(
        c, "node-added", "peer=4 endpoint=\"10.0.0.4:6767\" role=voter former-role=stand-by");
    c.change_node = (struct change_node_command){ .node = 4, .change = NODE_CHANGE_DRAIN };
    assert_recorded(c, "node-drained", "peer=4");
    c.change_node.change = NODE_CHANGE_RESUME;
    assert_recorded(c, "node-resumed", "peer=4");
    c.change_node.change = NODE_CHANGE_REMOVE;
    assert_recorded(c, "node-removed", "peer=4 endpoint=\"10.0.0.4:6767\" role=voter");
}

TEST(a_recovery_is_recorded_even_if_it_raises_the_level)
{
    const struct recluster_survivor survivor = { .node = 1,
                                                 .wall = { START + DAY_MS },
                                                 .author = bytes_of_text("ops") };

    begin(LEVEL_OF_AUDIT - 1);
    assert_int_equal(recluster_survivor(store, &survivor), 0);
    assert_string_equal(
        query("SELECT kind, node, fields FROM events WHERE author = 'ops'"),
        "recovery-requested|1|author=\"ops\" requested=2023-11-15T22:13:20.000Z");
    assert_survives();
}

TEST(a_recovery_dates_the_loss_of_quorum_and_itself_by_the_real_time)
{
    const struct recluster_survivor survivor = {
        .node = 1, .wall = { START + DAY_MS }, .author = bytes_of_text("ops"), .alone_ms = 3600000
    };

    begin(LEVEL_HIGHEST);
    assert_int_equal(recluster_survivor(store, &survivor), 0);
    assert_string_equal(
        query("SELECT at FROM events WHERE kind = 'quorum-lost'"), "2023-11-15 21:13:20.000");
    assert_string_equal(
        query("SELECT at FROM events WHERE author = 'ops'"), "2023-11-15 22:13:20.000");
    assert_int_equal(wall_passed_at_most(store_wall(store), (struct instant){ START }), 0);
    assert_survives();
}

TEST(what_is_refused_repeated_or_without_an_author_is_not_recorded)
{
    struct command again = label("one");

    begin(LEVEL_HIGHEST);
    assert_int_equal(apply_as("ops", label("")), OUTCOME_UNKNOWN);
    assert_int_equal(apply_as("", label("zero")), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", again), OUTCOME_DONE);
    again.sequence = next_sequence;
    assert_int_equal(apply_as("ops", again), OUTCOME_DONE);
    assert_string_equal(query("SELECT kind FROM events"), "settings-changed;labelled");
}

TEST(an_author_and_a_token_need_the_feature_level)
{
    begin(LEVEL_OF_AUDIT - 1);
    assert_int_equal(apply_as("ops", label("one")), OUTCOME_UNSUPPORTED);
    assert_int_equal(apply_as("", add_token("desk", HASH)), OUTCOME_UNSUPPORTED);
    assert_int_equal(apply_as("", label("one")), OUTCOME_DONE);
    assert_string_equal(query("SELECT kind FROM events"), "settings-changed");
}

/* --- retention --- */

TEST(changes_outlast_other_events_until_their_own_age)
{
    begin(LEVEL_HIGHEST);                                        /* event 1 */
    assert_int_equal(apply_as("ops", label("a")), OUTCOME_DONE); /* 2 */
    bind();                                                      /* 3 */
    assert_int_equal(apply_as("ops", label("b")), OUTCOME_DONE); /* 4 */
    now.ms += 364 * DAY_MS;
    prune();
    assert_string_equal(query("SELECT sequence FROM events"), "2;4");
    prune(); /* with nothing but changes left */
    now.ms += 2 * DAY_MS;
    prune();
    assert_string_equal(query("SELECT sequence FROM events"), "4"); /* the newest always stays */
    bind();
    prune();
    assert_string_equal(query("SELECT sequence FROM events"), "5");
}

TEST(the_settings_say_how_long_changes_are_kept_and_their_number_is_no_limit)
{
    begin(LEVEL_HIGHEST);
    apply_settings(2, (struct record_settings){ .events = 2, .change_age = { 60 } });
    for (unsigned i = 0; i < 4; i++) { /* events 3 to 10 */
        assert_int_equal(apply_as("ops", label(i % 2 == 0 ? "a" : "b")), OUTCOME_DONE);
        bind();
        now.ms += 10000;
    }
    prune();
    assert_string_equal(query("SELECT count(*) - count(author), count(author) FROM events"), "2|4");
    now.ms += 35000;
    prune();
    assert_string_equal(query("SELECT sequence FROM events WHERE author = 'ops'"), "7;9");
}

/* Returns a PutBlocks that blocks the addresses 1 to @n. The last must have @version. */
static struct command put_blocks(uint8_t n, uint64_t version)
{
    static uint8_t buffer[UINT8_MAX * 128];
    struct writer out = writer_of(buffer, sizeof buffer);

    for (unsigned i = 1; i <= n; i++) {
        const uint8_t address[] = { 10, 1, 0, (uint8_t)i };

        changed_block_write(
            &out,
            &(struct changed_block){
                .subject = { BLOCK_ADDRESS, bytes_of(address, sizeof address) },
                .comment = bytes_of_text(HASH HASH HASH),
                .expected_version = i == n ? version : 0
        });
    }
    return (struct command){ .kind = COMMAND_PUT_BLOCKS, .put_blocks = { writer_done(&out) } };
}

TEST(several_blocks_change_as_a_whole_or_not_at_all)
{
    static const char all[] = "SELECT (SELECT count(*) FROM block), (SELECT count(*) FROM undo), "
                              "count(*) FROM event WHERE author IS NOT NULL";

    begin(LEVEL_HIGHEST);
    assert_int_equal(apply_as("ops", put_blocks(3, 1)), OUTCOME_STALE);
    assert_string_equal(query(all), "0|0|0");
    assert_int_equal(apply_as("ops", put_blocks(3, UINT64_MAX)), OUTCOME_DONE);
    assert_string_equal(query(all), "3|1|3");
}

TEST(below_its_level_the_cluster_keeps_no_undo)
{
    struct command part = label("b");

    begin(LEVEL_OF_UNDO - 1);
    part.part_of = 1;
    assert_int_equal(apply_as("ops", label("a")), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", part), OUTCOME_UNSUPPORTED);
    assert_int_equal(apply_as("ops", put_blocks(1, 0)), OUTCOME_UNSUPPORTED);
    assert_string_equal(
        query("SELECT (SELECT count(*) FROM undo), count(change) FROM event"), "0|0");
}

TEST(the_parts_of_a_change_have_one_undo_which_lasts_as_long_as_its_first_event)
{
    static const char kept[] =
        "SELECT change, count(*), sum(n_blocked), sum(n_labelled) FROM undo GROUP BY change";
    struct command part = label("a");

    begin(LEVEL_HIGHEST);
    apply_settings(2, (struct record_settings){ .change_age = { 60 } });
    assert_int_equal(apply_as("ops", put_blocks(200, 0)), OUTCOME_DONE); /* events 3 to 202 */
    assert_int_equal(apply_as("ops", put_blocks(200, 0)), OUTCOME_DONE);
    now.ms += 50000;
    part.part_of = 203;
    assert_int_equal(apply_as("ops", part), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", label("b")), OUTCOME_DONE);
    prune();
    assert_string_equal(query(kept), "3|1|200|0;203|3|200|1;404|1|0|1");
    assert_string_equal(sql_text(file_in(dir, "copy.db"), kept), "3|1|200|0;203|3|200|1;404|1|0|1");
    assert_string_equal(
        sql_text(
            file_in(dir, "copy.db"),
            "SELECT sequence FROM event WHERE change IS NOT NULL AND is_further IS NULL"),
        "3;203;404");
    now.ms += 20000;
    prune();
    assert_string_equal(query(kept), "404|1|0|1");
}

TEST(the_oldest_changes_go_when_there_are_too_many)
{
    struct prune_command c;

    begin(LEVEL_HIGHEST);
    for (unsigned i = 0; i < 4; i++) {
        assert_int_equal(apply_as("ops", label(i % 2 == 0 ? "a" : "b")), OUTCOME_DONE);
    }
    store->events.n_changes = RECORDS_CHANGES + 2;
    assert_int_equal(store_prunable(store, now, &c), 0);
    assert_int_equal(c.changes_through, 3);
}

TEST(a_change_that_is_deleted_by_hand_is_noticed_at_the_next_start)
{
    char path[DIR_PATH_MAX + 16];
    bool is_rebuilt = false;

    begin(LEVEL_HIGHEST);
    assert_int_equal(apply_as("ops", label("a")), OUTCOME_DONE);
    bind();
    assert_int_equal(store_commit(store), 0);
    (void)snprintf(path, sizeof path, "%s", store->path);

    const struct meta meta = store->meta;
    const struct store_options options = { path, meta.cluster, meta.node, true };

    store = store_free(store);
    sql_write(path, "DELETE FROM event WHERE author IS NOT NULL");
    assert_int_equal(store_open(&store, &options, &is_rebuilt), 0);
    assert_true(is_rebuilt);
}

/* --- tokens --- */

static void count_tokens(void *, const struct cluster_token *, unsigned n)
{
    n_announced = n;
}

TEST(tokens_are_added_and_removed_and_the_listener_knows_at_once)
{
    struct command again = add_token("desk", HASH);

    begin(LEVEL_HIGHEST);
    store_watch_tokens(store, count_tokens, nullptr);
    assert_recorded(
        again, "token-added", "token=desk role=operate expires=2023-11-14T22:13:20.000Z");
    again.sequence = next_sequence;
    assert_int_equal(apply_as("ops", again), OUTCOME_DONE);
    assert_int_equal(apply_as("ops", add_token("desk", HASH)), OUTCOME_CONFLICT);
    assert_int_equal(apply_as("ops", add_token("other", HASH)), OUTCOME_DONE);
    assert_int_equal(n_announced, 2);
    assert_recorded(
        remove_token("desk"),
        "token-removed",
        "token=desk role=operate expires=2023-11-14T22:13:20.000Z");
    assert_int_equal(n_announced, 1);
    assert_int_equal(apply_as("ops", remove_token("desk")), OUTCOME_UNKNOWN);
    assert_string_equal(
        query("SELECT name, role, expired, author FROM tokens"), "other|operate|1|ops");
    assert_survives();
}

static struct command by_token(struct command c)
{
    c.token = bytes_of_text(HASH);
    return c;
}

TEST(a_change_is_refused_if_its_token_has_ended_by_its_entry)
{
    struct command desk = add_token("desk", HASH);

    begin(LEVEL_HIGHEST);
    desk.add_token.expires_at.ms = START + DAY_MS;
    assert_int_equal(apply_as("ops", desk), OUTCOME_DONE);
    assert_int_equal(apply_as("token desk", by_token(label("kept"))), OUTCOME_DONE);
    assert_int_equal(apply_as("token desk", by_token(remove_token("desk"))), OUTCOME_DONE);
    assert_int_equal(apply_as("token desk", by_token(desk)), OUTCOME_UNAUTHORIZED);
    assert_int_equal(apply_as("ops", add_token("desk", "another hash of thirty-two octet")), 0);
    assert_int_equal(apply_as("", by_token(label("a name is no token"))), OUTCOME_UNAUTHORIZED);
    desk.add_token.name = bytes_of_text("visitor");
    assert_int_equal(apply_as("ops", desk), OUTCOME_DONE);
    now.ms = START + DAY_MS;
    assert_int_equal(apply_as("token desk", by_token(label("expired"))), OUTCOME_UNAUTHORIZED);
    assert_string_equal(query("SELECT CAST(comment AS TEXT) FROM label"), "kept");
    assert_string_equal(query("SELECT count(*) FROM events WHERE author = 'token desk'"), "2");
}

TEST(a_snapshot_adds_and_removes_tokens_too)
{
    struct store *behind = new_store(dir, "behind.db");

    begin(LEVEL_HIGHEST);
    store_watch_tokens(behind, count_tokens, nullptr);
    assert_int_equal(apply_as("ops", add_token("desk", HASH)), OUTCOME_DONE);
    copy_store(behind, store);
    assert_int_equal(n_announced, 1);
    assert_int_equal(apply_as("ops", remove_token("desk")), OUTCOME_DONE);
    copy_store(behind, store);
    assert_int_equal(n_announced, 0);
    (void)store_free(behind);
}

TEST(the_number_of_tokens_is_limited)
{
    char name[16];

    begin(LEVEL_HIGHEST);
    for (unsigned i = 0; i <= CLUSTER_TOKENS_MAX; i++) {
        (void)snprintf(name, sizeof name, "t%u", i);
        assert_int_equal(
            apply_as("ops", add_token(name, HASH)),
            i < CLUSTER_TOKENS_MAX ? OUTCOME_DONE : OUTCOME_LIMITED);
    }
    assert_survives();
}

TEST(a_backup_has_no_tokens_and_can_be_restored)
{
    struct store *restored = new_store(dir, "restored.db");
    struct store_pin *pin = nullptr;
    uint8_t *image = nullptr;
    size_t n = 0;

    begin(LEVEL_HIGHEST);
    assert_int_equal(apply_as("ops", add_token("desk", HASH)), OUTCOME_DONE);
    assert_int_equal(store_pin_new(store, &pin), 0);
    assert_int_equal(store_pin_build_backup(pin, &image, &n), 0);
    assert_int_equal(store_restore(restored, bytes_of(image, n)), 0);
    assert_string_equal(
        sql_text(
            file_in(dir, "restored.db"),
            "SELECT (SELECT count(*) FROM token), kind FROM events WHERE author = 'ops'"),
        "0|token-added");
    free(image);
    (void)store_pin_free(pin);
    (void)store_free(restored);
}

TEST(a_lease_and_a_change_are_a_use_of_the_cluster_but_upkeep_and_a_refusal_are_not)
{
    begin(LEVEL_HIGHEST);
    now.ms++;
    bind();
    assert_int_equal(store_used_at(store).ms, START + 1);
    now.ms++;
    assert_int_equal(apply_as("ops", label("desk")), OUTCOME_DONE);
    now.ms++;
    assert_int_equal(apply_as("ops", remove_token("none")), OUTCOME_UNKNOWN);
    prune();
    assert_int_equal(store_used_at(store).ms, START + 2);
}

TEST(no_use_is_recorded_below_its_feature_level)
{
    begin(LEVEL_OF_LAST_USE - 1);
    bind();
    assert_int_equal(store_used_at(store).ms, 0);
}

TEST(the_digest_covers_the_hash_of_a_token)
{
    struct token_row row = { .name = bytes_of_text("desk"), .hash = bytes_of_text(HASH) };
    struct digest one = { 0, 0 };
    struct digest other = { 0, 0 };

    rows_digest(&one, DIGEST_ADD, ROWS_TOKEN, &row);
    row.hash = bytes_of_text("a hash of exactly thirty-two OCT");
    rows_digest(&other, DIGEST_ADD, ROWS_TOKEN, &row);
    assert_false(digest_equal(one, other));
}
