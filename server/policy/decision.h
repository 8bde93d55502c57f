#ifndef SERVER_POLICY_DECISION_H
#define SERVER_POLICY_DECISION_H

#include "base/bytes.h"

/*
 * Decision - what to do about a request, and why
 *
 * Every way out of an exchange has a reason; reasons.def is the one table that log lines,
 * counters and the operators' page come from.
 */
enum reason {

#define REASON(id, level, text, next) REASON_##id,
#include "server/policy/reasons.def"
#undef REASON
    REASON_COUNT,
    REASON_NONE = REASON_COUNT, /* for silence: there is an answer */
};

/* As in base/log.h, which the pure parts do not know. */
enum reason_level {
    REASON_LEVEL_ERROR,
    REASON_LEVEL_WARNING,
    REASON_LEVEL_INFO,
    REASON_LEVEL_DEBUG,
};

struct reason_spec {
    const char *name; /* "LEASED_TO_OTHER" */
    enum reason_level level;
    const char *text; /* a sentence for operators */
    const char *next; /* what to do about it, or "" */
};

const struct reason_spec *reason_spec(enum reason reason);

/* As another node names it; NULL: its program knows more than this one. */
const struct reason_spec *reason_named(struct bytes name);

enum verdict {
    VERDICT_SILENT,
    VERDICT_OFFER,         /* at once */
    VERDICT_OFFER_NOTHING, /* at once: an OFFER without an address */
    VERDICT_INFORM_ACK,    /* at once */
    VERDICT_NAK,           /* when a majority has confirmed that this node is current */
    VERDICT_REPEAT_ACK,    /* likewise: what is left of a promise that runs out */
    VERDICT_ACK_IN_HOLD,   /* at once: the committed hold covers the promise; nothing to propose */
    VERDICT_PROPOSE_BIND,  /* ACK (or BOOTREPLY) after OUTCOME_DONE, and not before */
    VERDICT_PROPOSE_RELEASE, /* no reply */
    VERDICT_PROPOSE_DECLINE, /* no reply */
};

/* For the log and the counters: "silent", "offer", ... */
const char *verdict_name(enum verdict verdict);

/* The same for IPv6, which answers every verdict: "silent", "advertise" or "reply". */
const char *verdict6_name(enum verdict verdict);

struct decision {
    enum verdict verdict;
    enum reason reason; /* of a PROPOSE_*: the reason when its outcome is DONE */
    bool is_known;      /* the client had the address before, or has it reserved: no stranger */
};

#endif
