#include "server/services/oidc/person.h"

#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "base/strbuf.h"
#include "server/services/json/member.h"
#include "server/services/oidc/author.h"

/*
 * The groups are a list, one text, or the keys of an object of objects. They come in the ID token,
 * or in the UserInfo as plain JSON, which may fail if the ID token has them.
 *
 * The name loses its control characters, and is cut to 64 bytes. If it looks like another kind of
 * author, such as "root" or "token grafana", the provider's host name is appended.
 */

constexpr int HOST_SHOWN = 32;
constexpr int KEYS_SHOWN = 320;

/* Returns the claim @name. If there is none, its dots lead into objects: "realm_access.roles". */
static json_t *find_claim(const json_t *claims, const char *name)
{
    while (json_object_get(claims, name) == nullptr && strchr(name, '.') != nullptr) {
        size_t n = strcspn(name, ".");

        claims = json_object_getn(claims, name, n);
        name += n + 1;
    }
    return json_object_get(claims, name);
}

/* --- the name --- */

static const char *preferred_claim(const struct node_sign_in *config)
{
    return config->name_claim.n > 0 ? (const char *)config->name_claim.at : "preferred_username";
}

static void find_name(
    const struct node_sign_in *config,
    const char *host,
    const json_t *claims,
    char out[AUTHOR_MAX + 1])
{
    /* AD FS has only `upn` and `unique_name`, unless it is told to send more. */
    const char *const standard[] = { preferred_claim(config), "email", "name", "upn",
                                     "unique_name",           "sub" };
    char name[AUTHOR_MAX + 1] = "";
    char suffix[HOST_SHOWN + sizeof " ()"] = "";

    for (unsigned i = 0; i < ARRAY_LENGTH(standard) && name[0] == '\0'; i++) {
        /* A configured claim is not replaced by one that people may be able to edit. */
        if (config->name_claim.n == 0 || i == 0 || i + 1 == ARRAY_LENGTH(standard)) {
            author_clean(json_string_value(find_claim(claims, standard[i])), name, sizeof name);
        }
    }
    if (author_is_misleading(name)) {
        (void)snprintf(suffix, sizeof suffix, " (%.*s)", HOST_SHOWN, host);
    }
    author_clean(name, out, AUTHOR_MAX + 1 - strlen(suffix));
    memcpy(out + strlen(out), suffix, strlen(suffix) + 1);
}

/* --- the role --- */

/* Adds a text, or the keys of Zitadel's roles, each of which maps to an object of organisations. */
static void add_groups(json_t *set, json_t *value)
{
    const char *role = nullptr;
    json_t *organisations = nullptr;

    if (json_string_length(value) > 0) {
        (void)json_object_set_new(set, json_string_value(value), json_true());
    }
    json_object_foreach(value, role, organisations) {
        if (json_is_object(organisations)) {
            (void)json_object_set_new(set, role, json_true());
        }
    }
}

/* Returns the groups in @claim as the keys of a new object. A single one may come without a
 * list. */
static json_t *groups_of(json_t *claim)
{
    json_t *set = json_object();

    add_groups(set, claim);
    for (size_t i = 0; i < json_array_size(claim); i++) {
        add_groups(set, json_array_get(claim, i));
    }
    return set;
}

static bool has_any(const json_t *groups, const struct node_name_list *wanted)
{
    for (unsigned i = 0; i < wanted->n; i++) {
        if (json_object_get(groups, wanted->at[i]) != nullptr) {
            return true;
        }
    }
    return false;
}

/* Gives @person the highest role of @groups. Returns false if it has too many networks. */
static bool find_role(
    const struct node_sign_in_roles *roles, const json_t *groups, struct person *person)
{
    if (has_any(groups, &roles->admin)) {
        person->role = ROLE_ADMIN;
        return true;
    }
    if (has_any(groups, &roles->operate)) {
        person->role = ROLE_OPERATE;
        return true;
    }
    for (unsigned i = 0; i < roles->n_limited; i++) {
        const struct limited_group *group = &roles->limited[i];

        if (json_object_get(groups, group->name) != nullptr &&
            !role_networks_add(&person->networks, group->networks.text)) {
            return false;
        }
    }
    if (person->networks.text[0] != '\0') {
        person->role = ROLE_OPERATE;
    } else if (has_any(groups, &roles->read)) {
        person->role = ROLE_READ;
    }
    return true;
}

/* Entra ID leaves out a long list of groups, and marks that in one of two ways. The first is a
 * distributed claim (OpenID Connect Core, 5.6.2), whose source takes a permission of its own. */
static bool is_left_out(const json_t *claims, const char *claim)
{
    return json_object_get(json_object_get(claims, "_claim_names"), claim) != nullptr ||
           (strcmp(claim, "groups") == 0 && json_object_get(claims, "hasgroups") != nullptr);
}

/* Google has no groups, so roles go by mail address. Anybody can claim an unverified one. */
static bool is_unverified(const json_t *claims, const char *claim)
{
    return strcmp(claim, "email") == 0 &&
           (json_is_false(json_object_get(claims, "email_verified")) ||
            strcmp(member_text(claims, "email_verified"), "false") == 0);
}

static void list_keys(struct strbuf *text, json_t *object)
{
    const size_t start = text->n;
    size_t n_left = json_object_size(object);
    char shown[OIDC_QUOTE_MAX];

    for (void *i = json_object_iter(object); i != nullptr; i = json_object_iter_next(object, i)) {
        author_clean(json_object_iter_key(i), shown, sizeof shown);
        if (text->n - start + strlen(shown) > KEYS_SHOWN) {
            strbuf_printf(text, " and %zu more", n_left);
            return;
        }
        strbuf_printf(text, "%s%s", text->n == start ? "" : ", ", shown);
        n_left--;
    }
}

static void refuse(
    const char *name, const char *claim, json_t *claims, json_t *groups, struct oidc_error *error)
{
    struct strbuf text = strbuf_of(error->text, sizeof error->text);
    char shown[OIDC_QUOTE_MAX];

    error->fault = OIDC_DENIED;
    strbuf_printf(&text, "the account %s has no role here", name);
    if (is_unverified(claims, claim)) {
        strbuf_printf(&text, ": the provider has not verified its mail address");
    } else if (json_object_size(groups) > 0) {
        strbuf_printf(&text, "; its groups are: ");
        list_keys(&text, groups);
    } else if (is_left_out(claims, claim)) {
        strbuf_printf(
            &text,
            ": the provider has left out its groups, as Entra ID does if they are too many; let "
            "it send only the groups that are assigned to the application, or use app roles");
    } else {
        strbuf_printf(
            &text,
            ": the provider sent no groups in the claim \"%s\"; its claims are: ",
            oidc_quote(claim, shown));
        list_keys(&text, claims);
    }
}

bool person_has_groups(const struct node_sign_in *config, const json_t *claims)
{
    const char *claim = (const char *)config->groups_claim.at;

    return find_claim(claims, claim) != nullptr || is_left_out(claims, claim);
}

bool person_from_claims(
    const struct node_sign_in *config,
    const char *host,
    json_t *claims,
    struct person *ret_person,
    struct oidc_error *error)
{
    const char *claim = (const char *)config->groups_claim.at;
    json_t *groups = groups_of(find_claim(claims, claim));

    *ret_person = (struct person){ .role = ROLE_NONE };
    find_name(config, host, claims, ret_person->name);
    (void)snprintf(
        ret_person->subject, sizeof ret_person->subject, "%s", member_text(claims, "sub"));
    if (!is_unverified(claims, claim) && !find_role(&config->roles, groups, ret_person)) {
        error->fault = OIDC_DENIED;
        (void)snprintf(
            error->text,
            sizeof error->text,
            "the groups of the account %s have too many networks: their names may have %d "
            "characters",
            ret_person->name,
            ROLE_NETWORKS_MAX);
    } else if (ret_person->role == ROLE_NONE) {
        refuse(ret_person->name, claim, claims, groups, error);
    }
    json_decref(groups);
    return ret_person->role != ROLE_NONE;
}
