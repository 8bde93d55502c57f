#include <errno.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "server/config/read_file.h"
#include "server/config/settings_file.h"
#include "support/dir.h"
#include "support/test.h"

/* Reading text files as editors save them: the result is the same with any byte order mark. */

static char dir[DIR_PATH_MAX];

/* Writes @file and reads it as text. Returns what config_read_text() does. */
static int read_back(struct bytes file, uint8_t **ret_text, size_t *ret_n)
{
    char path[DIR_PATH_MAX + 8];
    FILE *out = nullptr;

    (void)snprintf(path, sizeof path, "%s/text", dir);
    out = fopen(path, "wb");
    assert_non_null(out);
    assert_int_equal(fwrite(file.at, 1, file.n, out), file.n);
    assert_int_equal(fclose(out), 0);
    return config_read_text(path, 100, ret_text, ret_n);
}

#define FILE_OF(literal) { (const uint8_t *)(literal), sizeof(literal) - 1 }

TEST(a_text_is_the_same_with_a_mark_and_in_utf_16)
{
    static const struct bytes files[] = {
        FILE_OF("a \xc3\xa9\n"),
        FILE_OF("a \xc3\xa9\r"),
        FILE_OF(
            "\xef\xbb\xbf"
            "a \xc3\xa9\n"),
        FILE_OF(
            "\xff\xfe"
            "a\0 \0\xe9\0\n\0"),
        FILE_OF(
            "\xfe\xff\0"
            "a\0 \0\xe9\0\n"),
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(files); i++) {
        uint8_t *text = nullptr;
        size_t n = 0;

        assert_int_equal(read_back(files[i], &text, &n), 0);
        assert_true(bytes_equal(bytes_of(text, n), bytes_of_text("a \xc3\xa9\n")));
        free(text);
    }
}

TEST(half_a_character_is_an_error_and_an_empty_file_is_none)
{
    uint8_t *text = nullptr;
    size_t n = 1;

    assert_int_equal(
        read_back(
            (struct bytes)FILE_OF(
                "\xff\xfe"
                "a\0b"),
            &text,
            &n),
        EILSEQ);
    assert_int_equal(read_back((struct bytes)FILE_OF(""), &text, &n), 0);
    assert_int_equal(n, 0);
    free(text);
}

TEST(settings_that_come_with_a_mark_are_read)
{
    static struct config_problems problems;
    struct settings_file *settings = nullptr;

    assert_int_equal(
        settings_file_parse(
            bytes_of_text(
                "\xef\xbb\xbf"
                "networks: [{name: lan, subnets: [{subnet: 10.7.0.0/24}]}]\n"
                "lease-time: 1h\n"),
            &problems,
            &settings),
        0);
    settings = settings_file_free(settings);
}

/* Reads @size bytes from a pipe or file, and checks them. Returns what config_read_file() does. */
static int read_sized(bool is_pipe, size_t size, size_t max)
{
    uint8_t content[20000];
    uint8_t *text = nullptr;
    char path[32];
    int fds[2];
    size_t n = 0;

    for (size_t i = 0; i < size; i++) {
        content[i] = (uint8_t)(i % 251);
    }
    if (is_pipe) {
        assert_int_equal(pipe(fds), 0);
    } else {
        fds[0] = memfd_create("file", 0);
        fds[1] = dup(fds[0]);
    }
    assert_int_equal(write(fds[1], content, size), size);
    (void)close(fds[1]);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fds[0]);

    const int r = config_read_file(path, max, &text, &n);

    if (r == 0) {
        assert_true(bytes_equal(bytes_of(text, n), bytes_of(content, size)));
        assert_in_range(malloc_usable_size(text), size, is_pipe ? 2 * size + 8192 : size + 64);
    }
    free(text);
    (void)close(fds[0]);
    return r;
}

TEST(memory_follows_the_file_and_the_limit_is_exact)
{
    static const size_t sizes[] = { 1, 4096, 4097, 4098, 20000 };

    for (unsigned i = 0; i < 2 * ARRAY_LENGTH(sizes); i++) {
        const bool is_pipe = i % 2 == 1;
        const size_t size = sizes[i / 2];

        assert_int_equal(read_sized(is_pipe, size, 1 << 30), 0);
        assert_int_equal(read_sized(is_pipe, size, size), 0);
        assert_int_equal(read_sized(is_pipe, size, size - 1), EFBIG);
    }
}

int main(void)
{
    int failed = 0;

    dir_make(dir);
    failed = test_run();
    dir_remove(dir);
    return failed;
}
