#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/strbuf.h"
#include "server/config/settings_file.h"
#include "server/config/yaml_json.h"
#include "server/config/yaml_splice.h"
#include "server/config/yaml_text.h"
#include "support/test.h"

/* Anchors, aliases and merge keys are read within limits, and an edit keeps them or fails. */

static void assert_means(const char *text, const char *plain)
{
    char *found = yaml_as_json(bytes_of_text(text), nullptr),
         *expected = yaml_as_json(bytes_of_text(plain), nullptr);

    assert_non_null(found);
    assert_string_equal(found, expected);
    free(found);
    free(expected);
}

static void assert_refused(const char *text, unsigned line, const char *words)
{
    struct config_problems *problems = calloc(1, sizeof *problems);
    yaml_document_t document;

    assert_int_equal(yaml_text_load(bytes_of_text(text), problems, &document), YAML_TEXT_INVALID);
    assert_int_equal(problems->list[0].at.line, line);
    assert_non_null(strstr(problems->list[0].text, words));
    free(problems);
}

TEST(an_alias_repeats_the_latest_anchor_of_its_name)
{
    assert_means("a: &id001\n- 1\n- 2\nb: *id001\n", "{a: [1, 2], b: [1, 2]}");
    assert_means("[&a 1, *a, &a {k: 2}, *a]", "[1, 1, {k: 2}, {k: 2}]");
}

TEST(own_keys_win_over_merged_ones_and_the_first_merged_over_the_next)
{
    assert_means("[&a {x: 1, y: 1}, {<<: *a, y: 2}]", "[{x: 1, y: 1}, {x: 1, y: 2}]");
    assert_means("{y: 2, <<: [{x: 1, y: 1}, {x: 3, z: 3}]}", "{y: 2, x: 1, z: 3}");
    assert_means("{<<: {<<: {x: 1, z: 1}, x: 2}}", "{x: 2, z: 1}");
    assert_means("{\"<<\": 1}", "{'<<': 1}");
}

TEST(a_wrong_alias_is_refused_at_its_place)
{
    assert_refused("a: 1\nb: *.lan\n", 2, "valid YAML");
    assert_refused("a: 1\nb: *c\n", 2, "no anchor &c");
    assert_refused("a: &a\n- *a\n", 2, "inside its own anchor");
    assert_refused("a: &a 1\nb: {<<: *a}\n", 2, "merges a mapping");
}

/* Checks a text of @n lines, each of which has @form with the alias of the line before. */
static void assert_too_much(const char *first, const char *form, unsigned n, unsigned line)
{
    static char text[200000];
    struct strbuf t = strbuf_of(text, sizeof text);

    strbuf_printf(&t, "- &a0 %s\n", first);
    for (unsigned i = 1; i < n; i++) {
        strbuf_printf(&t, "- &a%u ", i);
        for (const char *c = form; *c != '\0'; c++) {
            if (*c == '*') {
                strbuf_printf(&t, "*a%u", i - 1);
            } else {
                strbuf_printf(&t, "%c", *c);
            }
        }
        strbuf_printf(&t, "\n");
    }
    assert_refused(text, line, "with its aliases written out");
}

TEST(an_expansion_has_the_limits_of_a_text)
{
    static char long_word[100001];

    memset(long_word, 'x', sizeof long_word - 1);
    assert_too_much("x", "[*,*,*,*,*,*,*,*,*,*]", 12, 7);
    assert_too_much("{}", "{<<: [*,*,*,*,*,*,*,*,*,*]}", 7, 7);
    assert_too_much("x", "[*]", 20, 17);
    assert_too_much(long_word, "[*,*,*,*,*,*,*,*,*,*]", 4, 3);
}

TEST(settings_are_read_as_pyyaml_writes_them)
{
    static const char text[] = "networks:\n"
                               "- name: a\n"
                               "  subnets:\n"
                               "  - conflict-detection: true\n"
                               "    options: &id001\n"
                               "      domain-name: lan\n"
                               "    subnet: 10.0.1.0/24\n"
                               "  - conflict-detection: false\n"
                               "    options: *id001\n"
                               "    subnet: 10.0.2.0/24\n";
    struct config_problems *problems = calloc(1, sizeof *problems);
    struct settings_file *file = nullptr;

    assert_int_equal(settings_file_parse(bytes_of_text(text), problems, &file), 0);
    assert_int_equal(file->value.networks[0].subnets[1].options.n, 1);
    (void)settings_file_free(file);
    free(problems);
}

static const char shared[] = "a: &a {l: [1], k: 1}\nb: *a\nc: {<<: *a, m: 1}\nd: {k: 1}\n";

/* @expected is nullptr if an anchor has to stand in the way. */
static void assert_ends(struct yaml_splice *s, const char *expected)
{
    assert_int_equal(yaml_splice_has_met_anchor(s), expected == nullptr);

    char *text = yaml_splice_end(s);

    assert_true(expected == nullptr ? text == nullptr : strstr(text, expected) != nullptr);
    free(text);
}

static void assert_sets(const char *path, const char *key, const char *yaml, const char *expected)
{
    struct yaml_splice *s = yaml_splice_new(bytes_of_text(shared));

    yaml_splice_set(s, yaml_splice_at(s, path), key, yaml);
    assert_ends(s, expected);
}

TEST(an_edit_beside_an_anchor_keeps_it)
{
    assert_sets("d", "k", "2", "a: &a {l: [1], k: 1}\nb: *a\nc: {<<: *a, m: 1}\nd: {k: 2}\n");
    assert_sets("c", "k", "2", "c: {<<: *a, m: 1, k: 2}\n");
    assert_sets("", "b", "2", "\nb: 2\n");
}

TEST(an_edit_of_what_an_anchor_shares_fails)
{
    static const char *const paths[] = { "a", "b", "c" };

    assert_sets("a", "k", "2", nullptr);
    assert_sets("b", "new", "2", nullptr);
    assert_sets("c", "k", nullptr, nullptr);
    assert_sets("", "a", nullptr, nullptr);
    for (unsigned i = 0; i < 3; i++) {
        struct yaml_splice *s = yaml_splice_new(bytes_of_text(shared));

        yaml_splice_append(s, yaml_splice_at(s, paths[i]), "l", paths, 1);
        assert_ends(s, nullptr);
    }
}

TEST(a_shared_value_can_be_changed_for_all_its_places)
{
    struct yaml_splice *s = yaml_splice_new(bytes_of_text(shared));

    yaml_splice_allow_shared(s);
    yaml_splice_set(s, yaml_splice_at(s, "a"), "k", "2");
    yaml_splice_set(s, yaml_splice_at(s, "b"), "k", "2");
    assert_ends(s, "a: &a {l: [1], k: 2}\nb: *a\n");
}

TEST(what_aliases_stand_for_counts_against_a_budget)
{
    const struct bytes text = bytes_of_text(
        "a: &a [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]\n"
        "b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a, *a]\n"
        "c: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b, *b]\n");

    assert_true(yaml_text_fits(text, 1000000));
    assert_false(yaml_text_fits(text, 500000)); /* by the records of the items */
    assert_false(yaml_text_fits(text, 100000)); /* by the expanded document */
    assert_false(yaml_text_fits(text, 1000));
    assert_true(yaml_text_fits(bytes_of_text("a: [1"), 10000)); /* the reader tells its error */
}

TEST(a_declaration_of_tags_is_refused)
{
    assert_refused("%TAG !a! b\n---\na: 1\n", 0, "remove the line %TAG");
    assert_refused("# a\r%TAG !a! b\r---\ra: 1\r", 0, "remove the line %TAG");
    assert_means("%YAML 1.1\n---\na: 100 %TAG # %TAG\n", "{a: 100 %TAG}");
}
