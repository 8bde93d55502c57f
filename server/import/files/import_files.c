#include "server/import/files/import_files.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/check.h"
#include "base/err.h"
#include "server/import/files/import_refuse.h"
#include "server/import/files/includes.h"

/*
 * Sorts the files of an import by their contents, so that `leasehold import`, `leasehold setup` and
 * the set-up page make the same settings of them. Empty files and copies are skipped.
 *
 * A file that cannot be used is named with the line and the cause. `leasehold import` reports it as
 * a problem and converts the others, and `leasehold setup` stops.
 *
 * The set-up shows a warning for whatever was left out, guessed, or changed for clients. While
 * anything is left out, no subnet gets a green mark. Its full report also has what only changed its
 * form.
 */

/* What is known of a file while the set is sorted. */
struct entry {
    const struct import_format *format; /* nullptr: it is no configuration */
    bool has_subnets, is_included, is_tried;
    struct plan *failed; /* of an attempt to take the settings from it */
};

struct sorting {
    struct import_set *set;
    const struct import_format *given;
    struct import_options options;
    size_t repeatable; /* see struct includes; for all attempts together */
    struct entry at[IMPORT_FILES_MAX];
    unsigned by_name[IMPORT_FILES_MAX]; /* the indexes of the files */
};

static bool is_open(const struct import_file *file)
{
    return file->role == IMPORT_REFUSED && file->refusal == nullptr;
}

static bool is_of(const struct entry *e, const struct import_format *format)
{
    return e->format != nullptr && e->format->read == format->read;
}

/* --- recognition --- */

/* Of equal files, the one whose name sorts first counts. */
static bool is_copy(const struct import_set *set, unsigned i)
{
    for (unsigned k = 0; k < set->n; k++) {
        const int order = strcmp(set->at[k].name, set->at[i].name);

        if ((order < 0 || (order == 0 && k < i)) && set->at[k].older.n == set->at[i].older.n &&
            bytes_equal(set->at[k].text, set->at[i].text)) {
            return true;
        }
    }
    return false;
}

/* Kea's lease file cleanup moves leases to a file whose name has one of these endings. */
static bool has_older_leases(const struct import_set *set, const char *name)
{
    for (unsigned k = 0; k < set->n; k++) {
        const size_t n = strlen(set->at[k].name);

        if (set->at[k].older.n > 0 && strncmp(name, set->at[k].name, n) == 0 &&
            (strcmp(name + n, ".1") == 0 || strcmp(name + n, ".2") == 0 ||
             strcmp(name + n, ".completed") == 0)) {
            return true;
        }
    }
    return false;
}

static void classify(struct sorting *s, unsigned i)
{
    struct import_file *file = &s->set->at[i];

    file->what = file->kind->what;
    if (file->refusal != nullptr) {
        file->what = "an unreadable file";
    } else if (has_older_leases(s->set, file->name)) {
        file->role = IMPORT_PART;
    } else if (file->kind->type == RECOGNISED_EMPTY) {
        file->role = IMPORT_NOTHING;
    } else if (is_copy(s->set, i)) {
        file->role = IMPORT_NOTHING;
        file->what = "a copy of another file";
    } else if (file->kind->type == RECOGNISED_CONFIGURATION) {
        s->at[i].format = import_format_by_name(file->kind->format);
    }
}

/* If no file looks like the format that the user has named, its reader gets the first. */
static void heed_format(struct sorting *s)
{
    unsigned first = s->set->n;

    for (unsigned i = s->set->n; i > 0; i--) {
        if (is_of(&s->at[i - 1], s->given)) {
            return;
        }
        first = s->set->at[i - 1].refusal == nullptr ? i - 1 : first;
    }
    if (first < s->set->n) {
        s->at[first].format = s->given;
        s->set->at[first].role = IMPORT_REFUSED;
    }
}

/* Finds out which configurations have subnets, and which are only included by another. */
static void survey(struct sorting *s, unsigned i)
{
    struct import_file *file = &s->set->at[i];
    struct includes in = { .set = s->set, .format = s->at[i].format };

    if (file->text.n > PLAN_TEXT_MAX) {
        import_refuse_size(s->set, file);
        s->at[i].format = nullptr;
        return;
    }
    s->at[i].has_subnets =
        s->set->n == 1 || recognise_subnets(includes_join(&in, &i, 1, nullptr), in.format->name);
    for (unsigned k = 0; k < s->set->n; k++) {
        s->at[k].is_included = s->at[k].is_included || in.is_named[k];
    }
}

/* --- leases --- */

static int read_leases(struct sorting *s, struct import_file *file, const char *format)
{
    struct import_options options = { .charset = s->options.charset,
                                      .now = s->options.now,
                                      .is_for_hosts = true,
                                      .extra_files = { { file->older, nullptr } } };
    const int r = import_plan(lease_format_by_name(format), file->text, &options, &file->plan);

    file->n_leases = r == 0 ? file->plan->n_leases : 0;
    return r;
}

static int take_leases(struct sorting *s, unsigned i)
{
    struct import_file *file = &s->set->at[i];
    const int r = read_leases(s, file, file->kind->format);

    file->role = IMPORT_LEASES;
    if (r == 0 && file->n_leases == 0 && file->plan->server_duids == nullptr) {
        import_refuse_if_problem(s->set, file);
    }
    return r;
}

/* The export of Windows Server can have leases too, also that of a failover partner. */
static int take_own_leases(struct sorting *s, unsigned i)
{
    struct import_file *file = &s->set->at[i];
    const int r = read_leases(s, file, s->at[i].format->name);

    if (file->n_leases == 0) {
        file->plan = plan_free(file->plan);
    } else if (is_open(file)) {
        file->role = IMPORT_LEASES;
    }
    return r;
}

static struct plan_name *server_duids(struct sorting *s)
{
    struct plan_name *duids = nullptr;

    for (unsigned i = 0; i < s->set->n; i++) {
        struct plan *p = s->set->at[i].plan;

        if (p != nullptr && p->server_duids != nullptr) {
            plan_add_name(p, &duids, p->server_duids->name);
        }
    }
    return duids;
}

/* --- the settings --- */

static unsigned rank_of(const struct sorting *s, unsigned i)
{
    return 4U * !s->at[i].is_included + 2U * s->at[i].has_subnets +
           (s->set->n == 1 || !recognise_delay(s->set->at[i].text));
}

/* Returns the index of the untried file that is fittest to give the settings, or set->n. */
static unsigned next_candidate(const struct sorting *s)
{
    const struct import_set *set = s->set;
    unsigned best = set->n;

    for (unsigned i = 0; i < set->n; i++) {
        const struct entry *e = &s->at[i];

        if (e->format == nullptr || e->is_tried || (s->given != nullptr && !is_of(e, s->given))) {
            continue;
        }

        const int lead = best == set->n ? 1 : (int)rank_of(s, i) - (int)rank_of(s, best);

        if (lead > 0 ||
            (lead == 0 && is_of(&s->at[best], e->format) && e->format->takes & IMPORT_TAKES_ALL &&
             strcmp(set->at[i].name, set->at[best].name) < 0)) {
            best = i;
        }
    }
    return best;
}

/* Returns true if the file @i may go to the reader of the file @main. */
static bool is_further(const struct sorting *s, unsigned main, unsigned i)
{
    const struct entry *e = &s->at[i];

    return i != main && !e->is_included && is_open(&s->set->at[i]) &&
           (is_of(e, s->at[main].format) ||
            (s->given != nullptr && s->given->find_include != nullptr &&
             s->set->at[i].kind->type == RECOGNISED_UNKNOWN));
}

/* Lists @main, and behind it the files that continue its text, by name. Returns their number. */
static unsigned list_text(const struct sorting *s, unsigned main, unsigned files[IMPORT_FILES_MAX])
{
    const unsigned takes = s->at[main].format->takes;
    unsigned n = 1;

    files[0] = main;
    for (unsigned k = 0; k < s->set->n; k++) {
        const unsigned i = s->by_name[k];

        if (is_further(s, main, i) &&
            (takes & IMPORT_TAKES_ALL || (takes & IMPORT_TAKES_HOSTS && !s->at[i].has_subnets))) {
            files[n++] = i;
        }
    }
    return n;
}

/* Makes a plan that has only the reason. No included file is tried in the place of the whole. */
static int refuse_repeats(struct sorting *s, const struct includes *in, struct plan **ret)
{
    const int r = plan_new(ret);

    for (unsigned i = 0; i < s->set->n; i++) {
        if (in->is_named[i]) {
            s->at[i].is_tried = true;
            s->set->at[i].role = IMPORT_PART;
        }
    }
    if (r == 0) {
        plan_note(
            *ret,
            PLAN_PROBLEM,
            0,
            "its includes repeat more than %d bytes: include each file only once",
            INCLUDES_REPEATED_MAX);
    }
    return r;
}

/* Reads the file @main with its further files, and marks these in @in. */
static int read_with_further(
    struct sorting *s, unsigned main, struct includes *in, struct plan **ret)
{
    const unsigned takes = in->format->takes;
    struct import_options options = s->options;
    unsigned files[IMPORT_FILES_MAX];
    const struct bytes text = includes_join(in, files, list_text(s, main, files), nullptr);
    unsigned n = 0;

    for (unsigned k = 0; k < s->set->n; k++) {
        /* Elsewhere the order says which of two partners gives the DUID. */
        const unsigned i = takes & IMPORT_TAKES_ROUTERS ? s->by_name[k] : k;
        const char *name = s->set->at[i].name;

        if (is_further(s, main, i) && !in->is_read[i] &&
            (takes & IMPORT_TAKES_OTHERS ||
             (takes & IMPORT_TAKES_NETWORK && n == 0 && !s->at[i].has_subnets))) {
            options.extra_files[n++] =
                (struct import_extra_file){ includes_join(in, &i, 1, name), name };
        }
    }
    options.name = s->set->at[main].name;
    options.pieces = in->pieces;
    options.server_duids = takes & IMPORT_TAKES_DUID ? server_duids(s) : nullptr;
    s->repeatable = in->repeatable;
    return in->is_cut ? refuse_repeats(s, in, ret) : import_plan(in->format, text, &options, ret);
}

static void mark_parts(struct sorting *s, const struct includes *in)
{
    for (unsigned i = 0; i < s->set->n; i++) {
        struct import_file *file = &s->set->at[i];

        if (in->is_read[i]) {
            file->role = IMPORT_PART;
            file->what = in->is_named[i] ? "an included file" : file->what;
        }
    }
}

static int choose_main(struct sorting *s)
{
    struct import_set *set = s->set;

    for (unsigned i = next_candidate(s); i < set->n; i = next_candidate(s)) {
        require(s->at[i].format != nullptr);

        struct includes in = { .set = set, .format = s->at[i].format, .repeatable = s->repeatable };
        struct plan *p = nullptr;
        const int r = read_with_further(s, i, &in, &p);

        s->at[i].is_tried = true;
        if (r == 0 && p->networks != nullptr) {
            mark_parts(s, &in);
            set->at[i].role = IMPORT_MAIN;
            set->main = &set->at[i];
            set->name = set->at[i].name;
            set->plan = p;
            return 0;
        }
        s->at[i].failed = p;
        set->name = set->name == nullptr ? set->at[i].name : set->name;
        if (r != 0) {
            return r;
        }
    }
    return 0;
}

/* Reads a second router for what it serves itself, which is compared with the settings. */
static int take_router(
    struct sorting *s, struct import_file *file, const struct import_format *format)
{
    const struct import_options options = { .charset = s->options.charset,
                                            .now = s->options.now,
                                            .is_second_router = true };

    file->role = IMPORT_ROUTER;
    return import_plan(format, file->text, &options, &file->router);
}

/* Without a configuration, a file that has only static leases adds them to the cluster. */
static int take_hosts(struct sorting *s, unsigned i)
{
    struct import_file *file = &s->set->at[i];
    struct import_options options = s->options;

    options.is_for_hosts = true;
    file->role = IMPORT_RESERVATIONS;

    const int r = import_plan(s->at[i].format, file->text, &options, &file->plan);

    file->n_reservations = r == 0 ? file->plan->n_notes[PLAN_TAKEN] : 0;
    return r;
}

/* --- the remaining files --- */

static int take_rest(struct sorting *s, unsigned i)
{
    struct import_set *set = s->set;
    struct import_file *file = &set->at[i];
    const struct entry *e = &s->at[i];
    const unsigned takes = e->format == nullptr ? 0 : e->format->takes;
    const int r = takes & IMPORT_TAKES_OWN_LEASES ? take_own_leases(s, i) : 0;

    if (r != 0 || (!is_open(file) && !(takes & IMPORT_TAKES_ROUTERS))) {
        return r;
    }
    if (takes & IMPORT_TAKES_ROUTERS && file->role == IMPORT_PART) {
        file->what = e->has_subnets ? "the export of a second router" : "static leases of RouterOS";
        return e->has_subnets ? take_router(s, file, e->format) : 0;
    }
    if (!is_open(file)) {
        return 0;
    }
    if (takes & IMPORT_TAKES_ROUTERS && !e->has_subnets && s->given == nullptr) {
        file->what = "static leases of RouterOS";
        return take_hosts(s, i);
    }
    if (e->format != nullptr) {
        import_refuse_configuration(set, file, e->failed, e->has_subnets);
    } else if (file->kind->type == RECOGNISED_TABLE) {
        file->role = IMPORT_RESERVATIONS;
        file->is_table = true;
    } else {
        import_refuse_other(set, file);
    }
    return 0;
}

/* --- the set --- */

static void take_sample(struct import_set *set, const struct plan *p)
{
    if (p != nullptr) {
        charset_sample_add(&set->sample, bytes_of(p->sample.text, p->sample.n));
        set->lacks_charset |= p->lacks_charset;
    }
}

/* One encoding applies to all files, for they come from one person. */
static void take_samples(const struct sorting *s)
{
    struct import_set *set = s->set;

    take_sample(set, set->plan);
    for (unsigned i = 0; i < set->n; i++) {
        take_sample(set, set->main == nullptr ? s->at[i].failed : nullptr);
        take_sample(set, set->at[i].router);
        take_sample(set, set->at[i].role == IMPORT_RESERVATIONS ? set->at[i].plan : nullptr);
    }
}

static bool has_static_lease(const struct import_set *set, const char *key)
{
    bool has = name_index_find(&set->plan->static_leases, key) != nullptr;

    for (unsigned i = 0; i < set->n && !has; i++) {
        has = set->at[i].plan != nullptr &&
              name_index_find(&set->at[i].plan->static_leases, key) != nullptr;
    }
    return has;
}

/* A router's lease list has its static leases too. Those that an export has are not lost, and
 * their clients keep their leases like all others. */
static void settle_static_leases(const struct import_set *set, struct import_file *file)
{
    struct plan *p = file->plan;
    const unsigned n_dynamic = p->n_leases;

    for (struct plan_note *note = p->notes; note != nullptr; note = note->next) {
        if (note->static_lease != nullptr && has_static_lease(set, note->static_lease)) {
            p->n_notes[note->kind]--;
            note->kind = PLAN_UNRELATED;
            p->n_notes[note->kind]++;
            if (note->bound != nullptr) {
                plan_add_lease(p, note->bound);
            }
        }
    }
    if (p->n_leases > n_dynamic) {
        p->n_notes[PLAN_TAKEN] -= n_dynamic; /* they are counted again */
        plan_finalize_leases(p);
        file->n_leases = p->n_leases;
    }
}

/* If the user has named the format, its reader's notes tell why there are no settings. */
static int keep_failure(struct sorting *s)
{
    struct import_set *set = s->set;

    for (unsigned i = 0; s->given != nullptr && i < set->n; i++) {
        if (s->at[i].failed != nullptr && set->at[i].kind->type != RECOGNISED_UNUSABLE) {
            set->at[i].role = IMPORT_PART;
        }
        if (set->at[i].role == IMPORT_PART && set->at[i].name == set->name &&
            set->plan == nullptr) {
            set->plan = s->at[i].failed;
            s->at[i].failed = nullptr;
        }
        s->at[i].format = set->at[i].kind->type == RECOGNISED_UNUSABLE ? nullptr : s->at[i].format;
    }
    set->name = set->name == nullptr && set->n > 0 ? set->at[0].name : set->name;
    return set->plan == nullptr ? plan_new(&set->plan) : 0;
}

static void insert_by_name(struct sorting *s, unsigned i)
{
    unsigned at = i;

    for (; at > 0 && strcmp(s->set->at[s->by_name[at - 1]].name, s->set->at[i].name) > 0; at--) {
        s->by_name[at] = s->by_name[at - 1];
    }
    s->by_name[at] = i;
}

static int sort(struct sorting *s)
{
    struct import_set *set = s->set;
    int r = 0;

    for (unsigned i = 0; i < set->n; i++) {
        classify(s, i);
        insert_by_name(s, i);
    }
    if (s->given != nullptr) {
        heed_format(s);
    }
    for (unsigned i = 0; i < set->n; i++) {
        if (s->at[i].format != nullptr) {
            survey(s, i);
        } else if (is_open(&set->at[i]) && set->at[i].kind->type == RECOGNISED_LEASES) {
            r = take_leases(s, i);
            if (r != 0) {
                return r;
            }
        }
    }
    r = choose_main(s);
    if (r != 0) {
        return r;
    }
    if (set->main == nullptr) {
        r = keep_failure(s);
        if (r != 0) {
            return r;
        }
    }
    for (unsigned i = 0; i < set->n; i++) {
        r = take_rest(s, i);
        if (r != 0) {
            return r;
        }
    }
    for (unsigned i = 0; i < set->n; i++) {
        if (set->at[i].plan != nullptr) {
            settle_static_leases(set, &set->at[i]);
        }
    }
    return 0;
}

int import_files(
    struct import_set *set,
    const struct import_format *format,
    const struct import_options *options)
{
    struct sorting s = {
        .set = set, .given = format, .options = *options, .repeatable = INCLUDES_REPEATED_MAX
    };
    const int r = sort(&s);

    set->charset = options->charset;
    take_samples(&s);
    for (unsigned i = 0; i < set->n; i++) {
        (void)plan_free(s.at[i].failed);
    }
    return r == 0 && set->arena.is_exhausted ? ERR_NOMEM : r;
}

void import_set_reset(struct import_set *set)
{
    FOREACH(f, set->at, set->n) {
        (void)plan_free(f->plan);
        (void)plan_free(f->router);
        *f = (struct import_file){
            .name = f->name,
            .text = f->text,
            .older = f->older,
            .buffers = { f->buffers[0], f->buffers[1] },
            .kind = f->kind,
            .columns = f->columns,
            .refusal = f->buffers[0] == nullptr ? f->refusal : nullptr
        };
    }
    set->plan = plan_free(set->plan);
    set->main = nullptr;
    set->name = nullptr;
    set->sample.n = 0;
    set->lacks_charset = false;
}

void import_set_deinit(struct import_set *set)
{
    import_set_reset(set);
    for (unsigned i = 0; i < set->n; i++) {
        free(set->at[i].buffers[0]);
        free(set->at[i].buffers[1]);
    }
    arena_deinit(&set->arena);
}
