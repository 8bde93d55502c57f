#include <stdlib.h>

#include "server/config/settings_file.h"
#include "server/config/thresholds.h"
#include "support/test.h"

#define SETTINGS(top, own)                            \
    "delay-threshold: [" top "] # all\nnetworks:\n"   \
    "- {name: a, subnets: [{subnet: 10.0.1.0/24}]}\n" \
    "- {name: b, subnets: [{subnet: 10.0.2.0/24}], delay-threshold: [" own "]}\n"
#define WAITS(node, seconds) "{node: " #node ", value: " #seconds "s}"

/* Asserts that @r turns @text into @expected, or changes nothing if that is nullptr. */
static void check(const char *text, struct renumbering r, const char *expected)
{
    static struct config_problems problems;
    CLEANUP(settings_file_freep) struct settings_file *file = nullptr;

    assert_int_equal(settings_file_parse(bytes_of_text(text), &problems, &file), 0);
    assert_int_equal(thresholds_are_renumbered(&file->value, &r), expected != nullptr);

    char *edited = thresholds_renumber(&file->value, bytes_of_text(text), &r);

    assert_string_equal(edited, expected != nullptr ? expected : text);
    free(edited);
}

TEST(a_successor_gets_the_thresholds_at_the_top_and_in_the_networks)
{
    const struct renumbering r = { 1, { { 2, 5 } } };

    check(SETTINGS(WAITS(2, 10), WAITS(2, 3)), r, SETTINGS(WAITS(5, 10), WAITS(5, 3)));
    check(SETTINGS(WAITS(1, 10), WAITS(2, 3)), r, SETTINGS(WAITS(1, 10), WAITS(5, 3)));
    check(SETTINGS(WAITS(1, 10), ""), r, nullptr);
    check(SETTINGS(WAITS(others, 10), ""), (struct renumbering){ 1, { { 0, 5 } } }, nullptr);
}

TEST(an_entry_of_its_own_goes_first)
{
    check(
        SETTINGS(WAITS(2, 10) "," WAITS(5, 1), ""),
        (struct renumbering){ 1, { { 2, 5 } } },
        nullptr);
}

TEST(two_nodes_can_trade_their_numbers)
{
    check(
        SETTINGS(WAITS(1, 1) "," WAITS(2, 10), ""),
        (struct renumbering){
            2, { { 2, 1 }, { 1, 2 } }
    },
        SETTINGS(WAITS(2, 1) "," WAITS(1, 10), ""));
}

/* Asserts the new numbers of three members with the @old ones, if @self is restored. */
static void check_restore(const uint32_t old[3], uint32_t self, const uint32_t expected[3])
{
    const struct renumbering r = thresholds_renumbering_of_restore(old, 3, self);

    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(thresholds_new_number(&r, old[i]), expected[i]);
    }
}

#define NODES(...) ((const uint32_t[]){ __VA_ARGS__ })

TEST(after_a_restore_the_first_node_is_number_1_and_the_others_keep_theirs_if_they_can)
{
    check_restore(NODES(1, 2, 3), 1, NODES(1, 2, 3));
    check_restore(NODES(1, 2, 3), 2, NODES(2, 1, 3));
    check_restore(NODES(1, 3, 4), 1, NODES(1, 3, 2));
    check_restore(NODES(2, 3, 104), 104, NODES(2, 3, 1));
    check_restore(NODES(4, 5, 6), 5, NODES(2, 1, 3));
}

TEST(after_a_restore_on_an_unknown_node_no_threshold_is_guessed)
{
    check_restore(NODES(1, 2, 104), 0, NODES(9001, 9002, 9104));
}
