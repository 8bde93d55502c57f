#include "server/manage/admin/setup/step.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/capabilities.h"
#include "base/printable.h"
#include "server/manage/admin/http/deputy.h"
#include "server/services/json/object.h"
#include "server/services/outbound/program.h"

/*
 * The threats to the steps of the set-up, and the defence against each:
 * - A hostile upload: It is read only from an admin, up to a limit (LIMITS.md), by a child process
 *   with a time limit. Repeated includes and dnsmasq's nested `tag-if` lines have a budget, and XML
 *   may define no entities, so a small upload cannot multiply. It is stored in a private directory
 *   while the step runs, and in the browser tab's session storage until the switch-over.
 * - A second set-up: Once the node runs, the steps need the role `admin`. After the switch-over
 *   they are refused.
 * - Two servers give out one address: The switch-over and a restore first probe this node's links,
 *   and refuse while a server answers. The switch-over also probes by DHCPv6 where the settings
 *   serve it, and names the relayed networks, which it cannot probe.
 */

constexpr int STEP_MS = 5 * 60 * 1000;
constexpr int OUTPUT_MAX_MB = 64;
constexpr int VARIABLE_MAX = 128;
constexpr int ESCAPED_MAX = 1024;

static FILE *open_memory(void)
{
    const int fd = memfd_create("step", MFD_CLOEXEC);
    FILE *file = fd < 0 ? nullptr : fdopen(fd, "r");

    if (fd >= 0 && file == nullptr) {
        (void)close(fd);
    }
    return file;
}

static json_t *read_lines(FILE *file)
{
    static const char prefix[] = "leasehold: ";
    json_t *lines = json_array();
    char *line = nullptr;
    size_t size = 0;

    while (getline(&line, &size, file) > 0) {
        char escaped[ESCAPED_MAX];
        const char *text = line + (strncmp(line, prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0);
        const size_t n = strcspn(text, "\n");
        json_t *utf8 = json_stringn(text, n);

        (void)json_array_append_new(
            lines,
            utf8 != nullptr ? utf8
                            : json_string(printable(bytes_of(text, n), escaped, sizeof escaped)));
    }
    free(line);
    return lines;
}

/* A step that refuses ends its report with the reason. One that has crashed prints no result. */
static json_t *read_result(FILE *output, FILE *errors, int outcome, const char *why)
{
    json_t *result = fseek(output, 0, SEEK_SET) == 0 ? json_loadf(output, 0, nullptr) : nullptr;
    json_t *report = fseek(errors, 0, SEEK_SET) == 0 ? read_lines(errors) : nullptr;
    const size_t n = json_array_size(report);

    if (result == nullptr || (outcome != 0 && n == 0)) {
        json_decref(result);
        result = JSON_OBJ(J_VALUE("detail", json_sprintf("this step failed: %s; try again", why)));
    } else if (outcome != 0) {
        json_t *refusal = JSON_OBJ(J_VALUE("detail", json_incref(json_array_get(report, n - 1))));

        (void)json_object_set(refusal, SETUP_STEP_ASKS, json_object_get(result, SETUP_STEP_ASKS));
        json_decref(result);
        result = refusal;
        (void)json_array_remove(report, n - 1);
    }
    (void)json_object_set_new(result, "report", report);
    return result;
}

static void appoint(void *data, pid_t group)
{
    struct deputy *d = data;

    d->group = group;
    deputy_begin(d);
}

static json_t *run_child(const struct setup_step *step, FILE *output, FILE *errors)
{
    char name[VARIABLE_MAX];
    char author[VARIABLE_MAX];
    char trouble[VARIABLE_MAX];
    char why[PROGRAM_WHY_MAX];
    char *const environment[] = { name, author, trouble, nullptr };
    char on_behalf[VARIABLE_MAX]; /* a step does more than the person has pressed */
    struct deputy deputy = { .author = on_behalf };
    const struct program_run run = {
        .path = "/proc/self/exe",
        .argument = SETUP_STEP_ARGUMENT,
        .environment = environment,
        .input = step->input,
        .output_fd = fileno(output),
        .error_fd = fileno(errors),
        .output_max_mb = OUTPUT_MAX_MB,
        .timeout_ms = STEP_MS,
        .stop_fd = step->stop_fd,
        /* To look for other DHCP servers; and root may run on another user's volume. */
        .kept = CAPABILITY(CAP_NET_RAW) | CAPABILITY(CAP_NET_BIND_SERVICE) |
                CAPABILITY(CAP_DAC_OVERRIDE),
        .started = appoint,
        .data = &deputy,
    };

    (void)snprintf(name, sizeof name, SETUP_STEP_NAME "=%.32s", step->name);
    (void)snprintf(author, sizeof author, SETUP_STEP_AUTHOR "=%s", step->author);
    (void)snprintf(on_behalf, sizeof on_behalf, "set-up by %s", step->author);
    (void)snprintf(trouble, sizeof trouble, SETUP_STEP_TROUBLE "=%s", trouble_name(step->trouble));

    const int outcome = program_run(&run, why);

    deputy_end(&deputy);
    return read_result(output, errors, outcome, why);
}

json_t *setup_step_run(const struct setup_step *step)
{
    FILE *output = open_memory();
    FILE *errors = output == nullptr ? nullptr : open_memory();
    json_t *result = nullptr;

    if (errors != nullptr) {
        result = run_child(step, output, errors);
        (void)fclose(errors);
    }
    if (output != nullptr) {
        (void)fclose(output);
    }
    return result;
}
