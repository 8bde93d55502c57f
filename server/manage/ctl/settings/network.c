#include "server/manage/ctl/settings/network.h"

#include <stdio.h>

#include "server/config/values.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/manage/ctl/settings/settings.h"
#include "server/services/json/member.h"

/* Another word, such as a path, would lead to another route. */
static bool names_network(const struct ctl_line *line)
{
    if (values_is_name(line->arguments[0])) {
        return true;
    }
    (void)ctl_fail(0, "NETWORK: expected " VALUES_NAME_EXPECTED);
    return false;
}

int ctl_network_show(const struct ctl_line *line)
{
    struct node_response answer;
    int exit = names_network(line)
                   ? ctl_call(line, REQUEST(get_network), line->arguments[0], nullptr, &answer)
                   : CTL_USAGE;

    if (exit != CTL_DONE) {
        return exit;
    }
    if (ctl_wants_json(line)) {
        exit = ctl_print_json(json_incref(answer.body));
    } else {
        (void)fputs(member_text(answer.body, "source"), stdout);
    }
    node_response_deinit(&answer);
    return exit;
}

int ctl_network_apply(const struct ctl_line *line)
{
    return names_network(line) ? ctl_apply_file(line, line->arguments[1], line->arguments[0])
                               : CTL_USAGE;
}

int ctl_network_remove(const struct ctl_line *line)
{
    const struct settings_put put = { .name = "",
                                      .network = line->arguments[0],
                                      .version = SETTINGS_ANY_VERSION };

    return names_network(line) ? ctl_put_settings(line, &put) : CTL_USAGE;
}
