#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/memory.h"
#include "server/admin/sql/sql_process_ipc.h"

/* The child process that runs one SQL statement (sql_process.h). */

enum { REQUEST_MAX = sizeof(struct sql_process_request) + 64 * 1024 };

static bool write_all(const void *data, size_t n)
{
    size_t written = 0;
    ssize_t got = 1;

    while (written < n && got > 0) {
        got = write(STDOUT_FILENO, (const char *)data + written, n - written);
        written += got > 0 ? (size_t)got : 0;
    }
    return written == n;
}

static size_t read_all(char *to, size_t size)
{
    size_t n = 0;
    ssize_t got = 1;

    while (n < size && got > 0) {
        got = read(STDIN_FILENO, to + n, size - n);
        n += got > 0 ? (size_t)got : 0;
    }
    return n;
}

static size_t size_of(const char *text)
{
    return text == NULL ? 0 : strlen(text) + 1;
}

int sql_process_main(void)
{
    static char text[REQUEST_MAX + 1];
    struct sql_process_request request;
    struct sql_process_response response = { .outcome = 0 };
    size_t n = read_all(text, REQUEST_MAX);

    (void)prctl(PR_SET_NAME, "question");
    memory_mark_expendable();
    if (n <= sizeof request) {
        return EXIT_FAILURE;
    }
    memcpy(&request, text, sizeof request);
    response.outcome = rows_run(
        request.database, text + sizeof request, &request.limits, ROWS_AS_ARRAYS, &response.rows);
    response.n_columns = size_of(response.rows.columns);
    response.n_list = size_of(response.rows.list);

    bool is_written = write_all(&response, sizeof response) &&
                      write_all(response.rows.columns, response.n_columns) &&
                      write_all(response.rows.list, response.n_list);

    rows_deinit(&response.rows);
    return is_written ? EXIT_SUCCESS : EXIT_FAILURE;
}
