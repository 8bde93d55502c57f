#include <stdio.h>
#include <string.h>

#include "server/services/hooks/hook_event.h"
#include "support/test.h"

/* The environment of a hook program. */

static struct hook_environment env;

static void make(const char *json)
{
    json_t *event = json_loads(json, 0, nullptr);

    assert_non_null(event);
    memset(&env, 0x55, sizeof env);
    hook_environment_of(event, "office", &env);
    json_decref(event);
}

/* The value of LEASEHOLD_<name>, or nullptr. */
static const char *value_of(const char *name)
{
    char start[64];

    (void)snprintf(start, sizeof start, "LEASEHOLD_%s=", name);
    for (unsigned i = 0; env.at[i] != nullptr; i++) {
        if (strncmp(env.at[i], start, strlen(start)) == 0) {
            return env.at[i] + strlen(start);
        }
    }
    return nullptr;
}

TEST(the_fields_of_a_lease_are_variables)
{
    make(
        "{\"sequence\": 7, \"kind\": \"bound\", \"node\": 2, \"address\": \"10.0.0.5\","
        "\"hw_address\": \"02:00:00:00:00:01\", \"client_id\": \"01020000000001\","
        "\"hostname\": \"desk.example\", \"at\": \"2026-01-02T03:04:05.678Z\","
        "\"expires_at\": \"never\", \"relay\": null, \"fields\": null}");
    assert_string_equal(value_of("SEQUENCE"), "7");
    assert_string_equal(value_of("EVENT"), "bound");
    assert_string_equal(value_of("BOUND"), "1");
    assert_string_equal(value_of("NODE"), "2");
    assert_string_equal(value_of("CLUSTER"), "office");
    assert_string_equal(value_of("ADDRESS"), "10.0.0.5");
    assert_string_equal(value_of("HW_ADDRESS"), "02:00:00:00:00:01");
    assert_string_equal(value_of("HOSTNAME"), "desk.example");
    assert_string_equal(value_of("AT"), "2026-01-02T03:04:05.678Z");
    assert_string_equal(value_of("EXPIRES_AT"), "never");
    assert_null(value_of("CIRCUIT_ID"));
    assert_string_equal(
        env.at[0], "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
}

TEST(what_a_shell_could_take_for_more_is_no_variable)
{
    static const char *const hostile[] = { "a b",   "$(id)", "`id`", "a;b",     "a'b", "a\\\"b",
                                           "() {:", "a\\nb", "*",    "\\u00e9", "a=b", "" };
    char json[200];

    for (unsigned i = 0; i < sizeof hostile / sizeof hostile[0]; i++) {
        (void)snprintf(
            json,
            sizeof json,
            "{\"sequence\": 1, \"kind\": \"bound\", \"hostname\": \"%s\", \"remote_id\": \"%s\"}",
            hostile[i],
            hostile[i]);
        make(json);
        assert_null(value_of("HOSTNAME"));
        assert_null(value_of("REMOTE_ID"));
        assert_string_equal(value_of("SEQUENCE"), "1");
    }
}

TEST(the_own_name_of_a_client_keeps_its_letters_and_is_one_word)
{
    make("{\"hostname\": \"Gost-41\", \"client_hostname\": \"Гость 41%AA\"}");
    assert_string_equal(value_of("CLIENT_HOSTNAME"), "Гость-41%AA");
    make("{\"client_hostname\": \"Гость$(id)\"}");
    assert_null(value_of("CLIENT_HOSTNAME"));
}

TEST(a_value_that_is_too_long_is_no_variable)
{
    char json[1000];

    (void)snprintf(
        json, sizeof json, "{\"sequence\": 1, \"kind\": \"bound\", \"client_id\": \"%0510d\"}", 1);
    make(json);
    assert_null(value_of("CLIENT_ID"));
}

TEST(every_end_of_a_lease_is_told_as_not_bound)
{
    static const struct {
        const char *kind, *bound;
    } rows[] = {
        { "bound",     "1"     },
        { "renewed",   "1"     },
        { "released",  "0"     },
        { "expired",   "0"     },
        { "moved",     "0"     },
        { "declined",  "0"     },
        { "revoked",   "0"     },
        { "conflict",  nullptr },
        { "peer-down", nullptr },
    };

    char json[100];

    for (unsigned i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        (void)snprintf(json, sizeof json, "{\"sequence\": 1, \"kind\": \"%s\"}", rows[i].kind);
        make(json);
        if (rows[i].bound == nullptr) {
            assert_null(value_of("BOUND"));
        } else {
            assert_string_equal(value_of("BOUND"), rows[i].bound);
        }
    }
}
