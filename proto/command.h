#ifndef PROTO_COMMAND_H
#define PROTO_COMMAND_H

#include "base/bytes.h"
#include "base/instant.h"
#include "base/ip4.h"
#include "base/ip6.h"
#include "base/writer.h"
#include "proto/dhcp6/duid_size.h"
#include "proto/lease_attributes.h"

/*
 * Commands, which are the entries of the Raft log and the only way to change the replicated state,
 * and their results.
 *
 * command.def lists their members. They are plain structs whose bytes are borrowed;
 * proto/command_codec.h encodes and decodes them. server/ and replication/ propose them, and
 * storage/state/apply applies them.
 */

constexpr int CLIENT_KEY_MAX = 255;
constexpr int HW_ADDRESS_MAX = 16;
constexpr int HOSTNAME_MAX = 253;
constexpr int AGENT_INFO_MAX = 255;
constexpr int CLASS_TEXT_MAX = 255;
constexpr int EXPIRE_MAX = 256;       /* addresses in one Expire */
constexpr int TEND_HOLDS_MAX = 128;   /* items in one TendHolds */
constexpr int PRUNE_SINGLE_MAX = 384; /* individually listed rows of each table in one Prune */
/* those that the leader proposes, so that they fit with `vouched` */
constexpr int HOLD_PLAN_MAX = 120;
/* except for settings, secrets and several reservations */
constexpr int COMMAND_ENCODED_MAX = 4096;
constexpr int BATCH_COMMANDS_MAX = 256;
constexpr int BATCH_ENCODED_MAX = 64 * 1024; /* a single long command may exceed it, up to: */
constexpr int SETTINGS_ENCODED_MAX = 1024 * 1024;
/* document plus source, or both compressed */
constexpr int PUT_SETTINGS_MAX = SETTINGS_ENCODED_MAX - 1024;
constexpr int SETTINGS_MAX = 8 * 1024 * 1024; /* document plus source, uncompressed */
constexpr int RESERVATION_ENCODED_MAX = 3072;
constexpr int PUT_RESERVATIONS_MAX = 16;    /* per PutReservations */
constexpr int ADD_RESERVATIONS_MAX = 10000; /* per AddReservations, which blocks the event loop */
constexpr int ADD_RESERVATIONS_ENCODED_MAX = PUT_SETTINGS_MAX;
constexpr int AUTHOR_MAX = 64;
constexpr int BLOCK_COMMENT_MAX = 255;
constexpr int SETTINGS_COMMENT_MAX = 255;
constexpr int SETTINGS_FILE_NAME_MAX = 255;
constexpr int IMPORT_FILE_NAME_MAX = 255;
constexpr int EVENT_KIND_MAX = 32;
constexpr int EVENT_TEXT_MAX = 1024;
constexpr int NAME_LABEL_MAX = 63;
constexpr int NAME_ADDRESS_MAX = 16;   /* octets */
constexpr int NAME_ADDRESSES_MAX = 16; /* addresses of one DNS name */
constexpr int NAMES_DONE_MAX = 600;    /* rows in the `done` list of one NamesDone */
constexpr int NAMES_UNDONE_MAX = 128;  /* rows in each of its other lists */

constexpr int ITEMS6_MAX = 16;       /* leases in one Bind6, Release6 or Decline6 */
constexpr int EXPIRE6_MAX = 224;     /* in one Expire6 */
constexpr int RELAY_KEPT_MAX = 1024; /* octets of Relay-forward data stored with a lease */
constexpr int RELAY_ID_MAX = 255;    /* of an Interface-Id, Remote-Id or Subscriber-Id */
constexpr int ADDRESS_KEY_SIZE = 32;
constexpr int PREFIX_NAME_MAX = 63;
constexpr int PREFIX_SOURCE_MAX = 64;

constexpr int CLUSTER_TOKEN_NAME_MAX = 40;
constexpr int CLUSTER_TOKEN_HASH_SIZE = 32;
constexpr int CLUSTER_TOKEN_ROLES = 5;
constexpr int ROLE_NETWORKS_MAX = 1000; /* characters of the names of a limited role's networks */
constexpr int CLUSTER_TOKEN_ROLE_PREFIX = 4;
constexpr int CLUSTER_TOKEN_ROLE_METRICS = 5;
constexpr int CHANGE_SECRETS_MAX = 16; /* items in one ChangeSecrets */
constexpr int SECRET_PART_MAX = 16384; /* the shown or the hidden part of one */

#define BLOCK_ID_MAX          UINT64_C(999999999999999) /* exact in JSON, and in a spreadsheet */
#define IMPORT_INSTANT_MAX_MS INT64_C(253402300799999)  /* the end of the year 9999 */

/* An offset from a base number: the compact form of a row number or version in a list. */
struct distance {
    uint32_t value;
};

#include "proto/command.def"

/* Numbered from 1, without gaps: the field numbers of COMMAND_MAP have some. */
enum {
    COMMAND_POSITION_NONE,

#define X(id, ...) COMMAND_POSITION_##id,
    COMMAND_MAP(X)
#undef X
};

enum command_kind {

#define X(id, ...) COMMAND_##id = COMMAND_POSITION_##id,
    COMMAND_MAP(X)
#undef X
};

bool block_subject_is_within_limits(const struct block_subject *s);

/* Returns the name of @kind in SQL and in the API: "client-id", "hw-address" and so on. */
const char *block_kind_name(enum block_kind kind);

/* Returns true if @networks has no NUL, at which the limit of a token would seem to end. */
bool cluster_token_networks_are_valid(struct bytes networks);

/* Returns true for 1 to CLUSTER_TOKEN_NAME_MAX characters a-z, 0-9, '-', '_' and '.'. */
bool cluster_token_name_is_valid(struct bytes name);

constexpr int HOOKS_MAX = 2;

/* Returns "program" or "webhook". Never nullptr. */
const char *hook_name(enum hook hook);

struct command {
    uint32_t origin; /* replication/proposer fills in these three */
    uint64_t boot_id;
    uint64_t sequence;
    enum command_kind kind;
    /* From FEATURE_AUDIT on: the person or token that requested it. Only a command with an author
     * is recorded in the audit log. */
    struct bytes author;
    /* An import of one command per row is recorded once: only its first command has an author, and
     * here the number of rows. */
    uint32_t n_imported;
    struct bytes import_file; /* with the author of an import: the name of its file, or empty */
    /* From FEATURE_TOKEN_CHECKED on: the hash of the cluster token that permits it, or empty. */
    struct bytes token;
    /* From FEATURE_UNDO on: the numbers of the change that it continues, and of the one that it
     * takes back; or 0 (storage/state/undo_record.h). */
    uint64_t part_of, undoes;

    union {
#define X(id, name, ...) struct name##_command name;
        COMMAND_MAP(X)
#undef X
    };
};

/* Returns true if every field of @c is within its limits. A decoded command always is. */
bool command_is_within_limits(const struct command *c);

/* The outcomes of a command; see the third column of the table in docs/internals/PROTOCOL.md. */
#define OUTCOME_MAP(X)                                                              \
    X(DONE, 0, "applied")                                                           \
    X(UNAVAILABLE, 1, "the address is in no pool and not the client's reservation") \
    X(RESERVED, 2, "the address is reserved for another client")                    \
    X(TAKEN, 3, "the address is held for another client")                           \
    X(DECLINED, 4, "the address is in quarantine: another host uses it")            \
    X(BLOCKED, 5, "the client, or the address, is blocked")                         \
    X(UNKNOWN, 6, "there is no such binding")                                       \
    X(STALE, 7, "the state has changed since the command was made")                 \
    X(INVALID, 8, "the document is invalid")                                        \
    X(REPEATED, 9, "the command was applied before, or is too old to tell")         \
    X(CONFLICT, 10, "another node or entry already has this identity")              \
    X(TIMEOUT, 11, "no result within the deadline; the command may still apply")    \
    X(OVERLOADED, 12, "too many commands are waiting")                              \
    X(LIMITED, 13, "the client has reached its limit")                              \
    X(UNSUPPORTED, 14, "a member runs a version that cannot apply it yet")          \
    X(UNAUTHORIZED, 15, "the token was removed, or has expired")

enum outcome {

#define X(name, number, text) OUTCOME_##name = (number),
    OUTCOME_MAP(X)
#undef X
};

/* Return the outcome's lower-case name ("taken") and its description. Never nullptr. */
const char *outcome_name(enum outcome outcome);
const char *outcome_text(enum outcome outcome);

/* A DNS label packed four characters to a word, so that a result needs no borrowed memory. */
struct packed_label {
    unsigned n;
    uint32_t at[(NAME_LABEL_MAX + 1) / 4];
};

struct packed_label label_pack(struct bytes label);

/* Unpacks @p into @buffer. Returns a view of the label, empty if there is none. */
struct bytes label_unpack(const struct packed_label *p, uint8_t buffer[NAME_LABEL_MAX]);

/* The outcome of each lease in a DHCPv6 command, one byte each, packed four to a word. */
struct item_outcomes {
    unsigned n; /* words used; 0: the whole command was refused */
    uint32_t at[ITEMS6_MAX / 4];
};

/* The result of one command. TIMEOUT and OVERLOADED are produced locally, never by the log. */
struct result {
    enum outcome outcome;
    uint64_t index;            /* of the applied log entry; 0 for a local outcome */
    struct instant at;         /* cluster time of that entry */
    struct instant expires_at; /* Bind DONE: end of the lease promised to the client */
    struct instant held_until; /* Bind DONE: no other client gets the address before this */
    struct packed_label name;  /* Bind DONE: the lease's DNS label */
    /* Bind6, Release6 and Decline6 are DONE if any item is; otherwise `outcome` is the first
     * item's. */
    struct item_outcomes items;
    struct instant bound_at; /* Bind6 DONE: each lifetime runs from here or later */
    uint64_t change;         /* the number under which the cluster keeps its undo, or 0 */
};

/* Returns the outcome of item @i, or that of the command if it was refused as a whole. */
[[nodiscard]] enum outcome result_of_item(const struct result *r, unsigned i);

/* Sets the outcome of item @i and updates that of the command. Call it in item order. */
void result_set_item(struct result *r, unsigned i, enum outcome outcome);

/* One row of an AddReservations; the members are as in PutReservation. */
struct added_reservation {
    uint32_t subnet_id;
    struct bytes encoded;
};

void added_reservation_write(struct writer *rows, struct added_reservation row);

/* Consumes the first row of *@rest. Returns false if no complete row is left. */
[[nodiscard]] bool added_reservation_next(struct bytes *rest, struct added_reservation *ret_row);

/* Returns the prefixes in @c as an array of *@ret_n elements, without copying. */
const struct prefix6 *expire6_prefixes(const struct expire6_command *c, unsigned *ret_n);

#endif
