#include "server/services/hooks/hook_event.h"

#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "server/services/outbound/program.h"

struct variable {
    const char *name, *key;
};

static const struct variable variables[] = {
    { "SEQUENCE",        "sequence"        },
    { "EVENT",           "kind"            },
    { "AT",              "at"              },
    { "NODE",            "node"            },
    { "ADDRESS",         "address"         },
    { "NETWORK",         "network"         },
    { "HW_ADDRESS",      "hw_address"      },
    { "CLIENT_ID",       "client_id"       },
    { "HOSTNAME",        "hostname"        },
    { "CLIENT_HOSTNAME", "client_hostname" },
    { "CIRCUIT_ID",      "circuit_id"      },
    { "REMOTE_ID",       "remote_id"       },
    { "STARTED_AT",      "started_at"      },
    { "EXPIRES_AT",      "expires_at"      },
    { "FAMILY",          "family"          },
    { "PREFIX_LENGTH",   "prefix_length"   },
    { "IAID",            "iaid"            },
    { "DUID",            "duid"            },
};

static_assert(ARRAY_LENGTH(variables) + 3 <= HOOK_VARIABLES_MAX, "and PATH, CLUSTER, BOUND");

/* Returns whether a shell takes @value for one plain word. A client's own name may also have what
 * latin_original() leaves in it, and gets a hyphen for each space. */
static bool make_harmless(char *value, bool is_own_name)
{
    static const char harmless[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                   "._:/+-";

    for (char *c = value + strspn(value, harmless); *c != '\0'; c += strspn(c, harmless)) {
        if (!is_own_name || ((unsigned char)*c < 0x80 && *c != '%' && *c != ' ')) {
            return false;
        }
        if (*c == ' ') {
            *c = '-';
        }
        c++;
    }
    return value[0] != '\0';
}

static void add(struct hook_environment *env, unsigned *n, const char *name, const char *value)
{
    char *text = env->text[*n];
    const int length = snprintf(text, HOOK_VARIABLE_MAX, "%s=%s", name, value);

    if (length > 0 && length < HOOK_VARIABLE_MAX &&
        make_harmless(text + strlen(name) + 1, strcmp(name, "LEASEHOLD_CLIENT_HOSTNAME") == 0)) {
        env->at[(*n)++] = text;
    }
}

static void add_field(
    struct hook_environment *env, unsigned *n, const struct variable *v, const json_t *value)
{
    char name[40];
    char number[24];

    (void)snprintf(name, sizeof name, "LEASEHOLD_%s", v->name);
    if (json_is_string(value)) {
        add(env, n, name, json_string_value(value));
    } else if (json_is_integer(value)) {
        (void)snprintf(number, sizeof number, "%lld", (long long)json_integer_value(value));
        add(env, n, name, number);
    }
}

/* Returns "1" if the client now has the address and "0" if its lease has ended, like leaseBound in
 * RouterOS; nullptr for other events. */
static const char *bound_of(const json_t *event)
{
    static const char *const ends[] = { "released", "expired", "moved", "declined", "revoked" };
    const char *kind = json_string_value(json_object_get(event, "kind"));

    if (kind == nullptr) {
        return nullptr;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(ends); i++) {
        if (strcmp(kind, ends[i]) == 0) {
            return "0";
        }
    }
    return strcmp(kind, "bound") == 0 || strcmp(kind, "renewed") == 0 ? "1" : nullptr;
}

void hook_environment_of(const json_t *event, const char *cluster, struct hook_environment *ret_env)
{
    const char *bound = bound_of(event);
    unsigned n = 0;

    add(ret_env, &n, "PATH", PROGRAM_SEARCH_PATH);
    add(ret_env, &n, "LEASEHOLD_CLUSTER", cluster);
    for (unsigned i = 0; i < ARRAY_LENGTH(variables); i++) {
        add_field(ret_env, &n, &variables[i], json_object_get(event, variables[i].key));
    }
    if (bound != nullptr) {
        add(ret_env, &n, "LEASEHOLD_BOUND", bound);
    }
    ret_env->at[n] = nullptr;
}
