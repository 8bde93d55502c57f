#include "server/manage/admin/common/settings_body.h"

#include <limits.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>

#include "base/memory.h"
#include "base/strbuf.h"
#include "proto/level.h"
#include "proto/settings_table.h"
#include "server/config/yaml_text.h"
#include "server/manage/admin/common/feature_level.h"

bool settings_body_fits(const struct http_request *request, struct http_answer *answer)
{
    const unsigned budget = memory_limit(UINT_MAX, MEMORY_FOR_YAML);

    if (yaml_text_fits(request->body, budget)) {
        return true;
    }
    http_problemf(
        answer,
        MHD_HTTP_CONTENT_TOO_LARGE,
        "this node has too little memory for so much YAML: reading it would take more than %u "
        "MB; use a node with more memory, or add reservations by command instead",
        budget >> 20);
    return false;
}

void settings_body_trim(void)
{
    (void)malloc_trim(0);
}

/* A node that has not applied its first entries is about to form a cluster at its own level. */
static bool read_level(struct call *call, const struct admin_sources *sources)
{
    call->version =
        store_cluster_id(sources->store) == 0 ? level_highest() : store_level(sources->store);
    return false;
}

/* Returns the feature level of the cluster, or 0 with @answer filled in. */
static unsigned ask_level(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { .prepare = read_level };
    struct call *call = call_new(CALL_READ);

    if (call != nullptr) {
        call->task = &task;
        call = handler_call(request, call, CALL_WAIT_MS, answer);
    }

    const unsigned level = call == nullptr ? 0 : (unsigned)call->version;

    (void)call_free(call);
    return level;
}

struct settings_file *settings_read(const struct http_request *request, struct http_answer *answer)
{
    const unsigned level = ask_level(request, answer);
    struct config_problems *problems = level == 0 ? nullptr : calloc(1, sizeof *problems);
    struct settings_file *settings = nullptr;

    if (problems != nullptr && settings_file_parse_at(request->body, level, problems, &settings) ==
                                   SETTINGS_FILE_INVALID) {
        http_problem(
            answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "the settings have errors; nothing is changed",
            handler_problems_json(problems));
    }
    free(problems);
    return settings;
}

/* Appends the key of network.yaml that sets @field of proto/settings.proto. */
static void add_key(struct strbuf *out, const char *field)
{
    static const char *const other_names[][2] = {
        { "addresses6",                "address6"                                          },
        { "boot",                      "boot-file of a pool"                               },
        { "changes_s",                 "keep-changes-for"                                  },
        { "default_s",                 "lease-time of a pool"                              },
        { "has_other_defaults",        "conflict-detection and service-address at the top" },
        { "headroom_s",                "headroom"                                          },
        { "host",                      "a name in delay-threshold"                         },
        { "ignores_remote_id",         "remote-id-is-switch"                               },
        { "max_s",                     "max"                                               },
        { "min_s",                     "min"                                               },
        { "networks",                  "so many networks"                                  },
        { "other_macs",                "a list as hw-address"                              },
        { "pools",                     "so many pools"                                     },
        { "precedence",                "behind"                                            },
        { "rebind",                    "rebind-time"                                       },
        { "refuses_active_leasequery", "active"                                            },
        { "renew",                     "renew-time"                                        },
        { "requestors",                "leasequery"                                        },
        { "requestors4",               "IPv4 in leasequery"                                },
        { "retire_s",                  "retire"                                            },
        { "terms",                     "so long a match"                                   },
        { "thresholds",                "delay-threshold at the top"                        },
        { "withheld",                  "send"                                              },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(other_names); i++) {
        field = strcmp(field, other_names[i][0]) == 0 ? other_names[i][1] : field;
    }
    for (; *field != '\0'; field++) {
        strbuf_printf(out, "%c", *field == '_' ? '-' : *field);
    }
}

static void add_keys(char detail[CALL_DETAIL_MAX], struct bytes encoded, unsigned in_force)
{
    const size_t n = strlen(detail);
    struct strbuf out = strbuf_of(detail + n, CALL_DETAIL_MAX - n);
    struct wire_newer newer = { .level = in_force };

    wire_find_newer(&settings_message, encoded, &newer);
    for (unsigned i = 0; i < newer.n; i++) {
        strbuf_printf(&out, "%s", i == 0 ? "; or leave out: " : ", ");
        add_key(&out, newer.names[i]);
    }
}

struct levels_input {
    unsigned needed, in_force;
};

/* A node that has not applied its first entries does not know the level yet. */
static bool compare(struct call *call, const struct admin_sources *sources)
{
    struct levels_input *levels = call->input;

    levels->in_force = store_level(sources->store);
    call->has_majority = replica_has_majority(sources->replica);
    if (levels->needed > levels->in_force && store_cluster_id(sources->store) != 0) {
        call->result.outcome = OUTCOME_UNSUPPORTED;
        feature_level_explain(call, sources, levels->needed);
    }
    return false;
}

bool settings_level_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings)
{
    static const struct call_task task = { .prepare = compare };
    struct call *call = call_new(CALL_READ);
    struct levels_input *levels =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *levels);

    if (levels == nullptr) {
        (void)call_free(call);
        return false;
    }
    levels->needed = wire_encoded_level(&settings_message, settings->encoded);
    if (settings->packed.n > 0 && levels->needed < LEVEL_OF_PACKED_SETTINGS) {
        levels->needed = LEVEL_OF_PACKED_SETTINGS;
    }
    call->task = &task;
    call->input = levels;
    call = handler_call(request, call, CALL_WAIT_MS, answer);

    const bool allows = call != nullptr && call->result.outcome != OUTCOME_UNSUPPORTED;

    if (call != nullptr && !allows) {
        add_keys(call->detail, settings->encoded, levels->in_force);
        handler_answer_refusal(answer, call);
    }
    (void)call_free(call);
    return allows;
}
