#include "server/manage/ctl/setup/steps.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "base/memory.h"
#include "base/own.h"
#include "base/platform.h"
#include "server/manage/admin/setup/step.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/init/home.h"
#include "server/manage/ctl/init/init_answers.h"
#include "server/manage/ctl/init/init_parts.h"
#include "server/manage/ctl/init/join.h"
#include "server/manage/ctl/setup/founding.h"
#include "server/manage/ctl/setup/review.h"
#include "server/manage/ctl/setup/risks.h"
#include "server/manage/ctl/setup/switch_over.h"
#include "server/manage/ctl/setup/uploads.h"
#include "server/manage/ctl/setup/way_out.h"
#include "server/services/backup/daily.h"
#include "server/services/home/former_files.h"
#include "server/services/json/bounded.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

constexpr int CLOCKS_APART_MAX_S = 10 * 60;

/* The owner may paste the commands of one review, and start with the settings of a later one. */
static const char secret_file[] = NODE_HOME_DATA "/lists-secret";

struct step {
    const json_t *order;
    json_t *result;
    struct old_files files;
    enum trouble trouble;
};

/* Returns a member of the order, or @otherwise if it is missing or empty. */
static const char *text_of(const struct step *s, const char *key, const char *otherwise)
{
    const char *text = json_string_value(json_object_get(s->order, key));

    return text == nullptr || text[0] == '\0' ? otherwise : text;
}

static bool is_forced(const struct step *s)
{
    return member_is_true(s->order, "force");
}

static void put(struct step *s, const char *key, json_t *value_take)
{
    (void)json_object_set_new(s->result, key, value_take);
}

/* --- on a waiting server --- */

static int describe_host(struct step *s)
{
    struct host_link links[HOST_LINKS_MAX];
    const unsigned n = host_links(links);
    const unsigned first = host_main_link(links, n);
    json_t *list = json_array();

    for (unsigned i = 0; i < n; i++) {
        const struct host_link *link = &links[(first + i) % n];

        (void)json_array_append_new(
            list,
            JSON_OBJ(
                J_TEXT("interface", link->interface),
                J_TEXT("address", IP4_TEXT(link->address)),
                J_BOOL("leased", host_has_leased(link->address)),
                J_BOOL("private", link->is_private)));
    }
    put(s, "links", list);
    put(s, "warnings", review_host());
    put(s, "in_memory", json_boolean(home_is_in_memory()));
    put(s, "cluster", json_string(INIT_CLUSTER));
    if (s->trouble != TROUBLE_NONE) {
        put(s, "trouble", way_out_describe(s->trouble));
    }
    return CTL_DONE;
}

/* Old leases, backups and certificates go by the wall clock, which a router may not have yet. */
static int check_clock(const struct step *s)
{
    const json_int_t theirs_s = member_number(s->order, "now_ms") / 1000;
    const int64_t own_s = time(nullptr);
    char text[INSTANT_TEXT_MAX];

    if (theirs_s == 0 || llabs(theirs_s - own_s) <= CLOCKS_APART_MAX_S) {
        return CTL_DONE;
    }
    return ctl_fail(
        CTL_REFUSED,
        "this node's clock says %s, which differs from your browser's; next step: set "
        "the wrong one, best by NTP, and try again",
        instant_format((struct instant){ own_s * 1000 }, text));
}

static int read_founding(const struct step *s, struct founding *ret)
{
    struct host_link links[HOST_LINKS_MAX];

    *ret = (struct founding){
        .cluster = text_of(s, "cluster", nullptr),
        .web_port = home_web_port(),
        .user = text_of(s, "name", ""),
        .password = text_of(s, "password", ""),
        .may_lack_secrets = member_is_true(s->order, "without_secrets"),
        .result = s->result,
    };
    (void)ip4_parse(text_of(s, "address", ""), &ret->address);
    for (unsigned i = host_links(links); i > 0; i--) {
        if (ip4_equal(links[i - 1].address, ret->address)) {
            return check_clock(s);
        }
    }
    return ctl_fail(
        CTL_USAGE,
        "this host lacks that address; next step: give it a static one, and reload the page");
}

static int found(struct step *s)
{
    struct founding f;
    const int exit = read_founding(s, &f);

    return exit == CTL_DONE ? founding_new(&f) : exit;
}

static int restore(struct step *s)
{
    struct founding f;
    int exit = read_founding(s, &f);

    if (exit != CTL_DONE) {
        return exit;
    }
    if (s->files.set.n != 1) {
        return ctl_fail(CTL_USAGE, "choose one backup file");
    }
    if (!is_forced(s)) {
        exit = switch_over_check_alone(nullptr);
        if (exit != CTL_DONE) {
            return exit;
        }
    }
    return founding_restore(&f, s->files.set.at[0].name);
}

static int join(struct step *s)
{
    const struct join_place place = { .address = text_of(s, "address", nullptr),
                                      .web_port = home_web_port() };
    const int exit = home_clear();

    return exit == CTL_DONE ? join_cluster(&place, text_of(s, "token", "")) : exit;
}

/* --- on a node that cannot serve --- */

static int start_again(struct step *s)
{
    put(s, SETUP_STEP_STARTS, json_true());
    return CTL_DONE;
}

static int resume(struct step *s)
{
    const struct way_out way = {
        .trouble = s->trouble,
        .author = platform_getenv(SETUP_STEP_AUTHOR),
        .is_forced = is_forced(s),
        .place = { .address = text_of(s, "address", ""), .web_port = home_web_port() },
        .is_witness = member_is_true(s->order, "witness"),
    };

    if (s->trouble == TROUBLE_NONE || s->trouble == TROUBLE_REMOVED) {
        return ctl_fail(
            CTL_REFUSED, "this node has no damage to repair; next step: reload the page");
    }

    const int exit = way_out_resume(&way);

    return exit == CTL_DONE ? start_again(s) : exit;
}

/* Lets the daily backup that the order names stand for an upload. */
static int choose_daily(struct step *s)
{
    static char path[PATH_MAX];
    const char *name = text_of(s, "daily", nullptr);

    if (name == nullptr) {
        return CTL_DONE;
    }
    if (strchr(name, '/') != nullptr || s->files.set.n > 0) {
        return ctl_fail(CTL_USAGE, "choose one backup file");
    }
    (void)snprintf(path, sizeof path, FORMER_FILES_DIR "/" DAILY_DIR "/%s", name);
    s->files.set.at[s->files.set.n++].name = path;
    return CTL_DONE;
}

/* Runs a step that makes a new node. Only a restored one goes on with the daily backups. */
static int replace_node(int (*run)(struct step *s), struct step *s)
{
    int exit = run == restore ? way_out_check_peers(s->trouble) : CTL_DONE;

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = choose_daily(s);
    if (exit != CTL_DONE) {
        return exit;
    }

    const int error = former_files_put_aside();

    exit = error == 0 ? run(s) : ctl_fail(CTL_REFUSED, NODE_HOME_DATA ": %s", strerror(error));
    if (exit == CTL_DONE && run == restore) {
        way_out_keep_backups();
    }
    former_files_settle();
    if (exit != CTL_DONE) {
        return exit;
    }
    return start_again(s);
}

/* --- on a node without settings --- */

/* It is chosen unless it is declined. */
static bool wants_pair_key(const struct step *s)
{
    const json_t *answers = json_object_get(s->order, "answers");

    return strcmp(member_text(answers, "pair-serves-alone"), "no") != 0;
}

static int suggest_settings(const struct step *s, json_t *answers, char **ret_settings)
{
    struct init_answers a;

    (void)json_object_update(answers, json_object_get(s->order, "answers"));

    const int exit = init_answers_complete(answers, &a);

    a.network.may_be_pair = true;
    a.network.pair_serves_alone = wants_pair_key(s);
    *ret_settings = exit == CTL_DONE ? first_files_network(&a.network) : nullptr;
    return exit;
}

/* Each question gets its member of @answers, which is empty while it is open. */
static void list_answers(const json_t *questions, json_t *answers)
{
    for (size_t i = 0; i < json_array_size(questions); i++) {
        const json_t *q = json_array_get(questions, i);

        if (json_object_get(answers, member_text(q, "id")) == nullptr) {
            (void)json_object_set_new(
                answers, member_text(q, "id"), json_string(member_text(q, "answer")));
        }
    }
}

/* At the start it would be too late to ask, because the old server is off by then. */
static void ask_about_harms(const struct step *s)
{
    if (json_object_get(s->result, "subnets") == nullptr) {
        return;
    }

    json_t *harms = switch_over_find_harms(member_text(s->result, "settings"));

    risks_ask_harms(
        json_object_get(s->result, "questions"), harms, json_object_get(s->order, "answers"));
    json_decref(harms);
}

/* With `partial`, a refused file becomes a question, and the others are reviewed without it. */
static int review(struct step *s)
{
    const char *edited = text_of(s, "settings", nullptr);
    json_t *answers = json_object();
    char *made = nullptr;
    int exit = old_files_recognise(&s->files, nullptr);

    if (exit == CTL_DONE && !member_is_true(s->order, "partial")) {
        exit = old_files_check(&s->files);
    }
    if (exit == CTL_DONE && s->files.set.lacks_charset) {
        (void)json_object_update_new(s->result, review_of_charset(&s->files));
        put(s, "answers", answers);
        return CTL_DONE;
    }
    if (exit == CTL_DONE) {
        old_files_report(&s->files);
    }
    if (exit == CTL_DONE && edited == nullptr) {
        exit = s->files.set.main == nullptr
                   ? suggest_settings(s, answers, &made)
                   : old_files_convert(&s->files, wants_pair_key(s), &made);
    }
    if (exit == CTL_DONE) {
        const struct review r = {
            .files = &s->files,
            .settings = edited != nullptr ? edited
                        : made != nullptr ? made
                                          : "",
            .is_edited = edited != nullptr,
            .answers = json_object_get(s->order, "answers"),
        };

        (void)json_object_update_new(s->result, review_make(&r));
        ask_about_harms(s);
        list_answers(json_object_get(s->result, "questions"), answers);
        put(s, "suggested", json_boolean(s->files.set.main == nullptr && edited == nullptr));
    }
    put(s, "answers", answers);
    free(made);
    return exit;
}

static int probe(struct step *s)
{
    put(s, "servers", switch_over_find_servers(text_of(s, "settings", nullptr)));
    return CTL_DONE;
}

static int recognise_and_check(struct old_files *files)
{
    const int exit = old_files_recognise(files, nullptr);

    return exit == CTL_DONE ? old_files_check(files) : exit;
}

static int start(struct step *s)
{
    struct switch_over order = {
        .settings = text_of(s, "settings", ""),
        .files = &s->files,
        .comment = "the first settings",
        .is_forced = is_forced(s),
        .accepts_harm = member_is_true(s->order, "accepts_harm"),
    };
    int exit = recognise_and_check(&s->files);

    if (exit != CTL_DONE) {
        put(s, "whole", json_false());
        return exit;
    }

    json_t *harms = order.accepts_harm ? nullptr : switch_over_find_harms(order.settings);

    if (json_array_size(harms) > 0) {
        put(s, "harms", harms); /* they are newer than the review, which the page repeats */
        return CTL_DONE;
    }
    json_decref(harms);
    exit = switch_over_run(&order);
    if (exit == CTL_DONE) {
        (void)unlink(secret_file);
    }
    put(s, "whole", json_boolean(order.is_whole));
    return exit;
}

/* --- the process --- */

/* Steps that write take turns, also when two tabs are open. */
static int run_alone(int (*run)(struct step *s), struct step *s)
{
    const char *remedy = trouble_remedy(s->trouble);

    if (remedy != nullptr) {
        return run == start_again
                   ? run(s)
                   : ctl_fail(CTL_REFUSED, "%s; next step: %s", trouble_text(s->trouble), remedy);
    }

    const bool makes_node = run == found || run == restore || run == join;

    if (makes_node && home_check_disk(member_is_true(s->order, "in_memory")) != CTL_DONE) {
        return CTL_REFUSED;
    }

    const int lock = open(NODE_HOME_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    if (lock < 0) {
        return ctl_fail(CTL_REFUSED, NODE_HOME_DIR ": %s", strerror(errno));
    }
    (void)flock(lock, LOCK_EX);
    former_files_settle(); /* those of a step that was killed */

    const bool replaces = s->trouble != TROUBLE_NONE && makes_node;
    int exit = uploads_store(json_object_get(s->order, "files"), &s->files);

    s->files.charset = text_of(s, "charset", nullptr);
    s->files.secret_file = secret_file;
    if (exit == CTL_DONE) {
        exit = replaces ? replace_node(run, s) : run(s);
    }
    old_files_deinit(&s->files);
    uploads_remove();
    (void)close(lock);
    return exit;
}

static int run_named(const char *name, struct step *s)
{
    static const struct {
        const char *name;
        int (*run)(struct step *s);
        bool writes;
    } steps[] = {
        { "host",    describe_host, false },
        { "found",   found,         true  },
        { "restore", restore,       true  },
        { "join",    join,          true  },
        { "resume",  resume,        true  },
        { "again",   start_again,   true  },
        { "review",  review,        true  },
        { "probe",   probe,         false },
        { "start",   start,         true  },
    };

    for (unsigned i = 0; name != nullptr && i < ARRAY_LENGTH(steps); i++) {
        if (strcmp(steps[i].name, name) == 0) {
            return steps[i].writes ? run_alone(steps[i].run, s) : steps[i].run(s);
        }
    }
    return ctl_fail(CTL_USAGE, "the set-up has no such step");
}

/* Returns nullptr if the input is no JSON, which has no NUL. */
static json_t *read_order(void)
{
    const unsigned budget = memory_limit(BOUNDED_BODY, MEMORY_FOR_REQUEST_BODY);
    char *text = nullptr;
    size_t size = 0;
    const ssize_t n = getdelim(&text, &size, '\0', stdin);
    json_t *order = n > 0 ? bounded_load(bytes_of(text, (size_t)n), 0, budget, nullptr) : nullptr;

    free(text);
    return order;
}

int setup_steps_main(void)
{
    /* Whatever else is printed belongs to the report. */
    const int output = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);

    if (output < 0 || dup2(STDERR_FILENO, STDOUT_FILENO) < 0) {
        return CTL_REFUSED;
    }
    setlinebuf(stdout);
    memory_mark_expendable();

    json_t *order = read_order();
    struct step s = {
        .order = order,
        .result = json_object(),
        .trouble = trouble_of(platform_getenv(SETUP_STEP_TROUBLE)),
    };
    const int exit = json_is_object(order) ? run_named(platform_getenv(SETUP_STEP_NAME), &s)
                                           : ctl_fail(CTL_USAGE, "expected a JSON object");

    (void)json_dumpfd(s.result, output, 0);
    (void)close(output);
    json_decref(s.result);
    json_decref(order);
    return exit;
}
