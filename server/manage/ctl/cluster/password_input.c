#include "server/manage/ctl/cluster/password_input.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/config/read_file.h"
#include "server/manage/ctl/common/command.h"
#include "server/services/pki/password.h"

constexpr int TRIES = 3; /* on a terminal */

static const char *check(const char *account, const char *text)
{
    return account == nullptr ? password_check_passphrase(text) : password_check(account, text);
}

static bool is_typed_again(const char *password)
{
    const char *typed = getpass("The same again: ");

    return typed != nullptr && strcmp(password, typed) == 0;
}

static char *ask(const char *account)
{
    const char *differ =
        account == nullptr ? "the two passphrases differ" : "the two passwords differ";

    for (unsigned i = 1; i <= TRIES; i++) {
        const char *typed = getpass(account == nullptr ? "New passphrase: " : "New password: ");
        char *password = strdup(typed == nullptr ? "" : typed);
        const char *why = password == nullptr ? "out of memory" : check(account, password);

        if (why == nullptr && is_typed_again(password)) {
            return password;
        }
        free(password);
        (void)ctl_fail(
            0, "%s%s", why != nullptr ? why : differ, i == TRIES ? "; nothing is changed" : "");
    }
    return nullptr;
}

char *password_input_read(const char *path)
{
    uint8_t *text = nullptr;
    size_t n = 0;
    int r = config_read_text(path, API_CHANGE_MAX, &text, &n);

    if (r == 0 && memchr(text, '\0', n) != nullptr) { /* only its beginning would count */
        free(text);
        r = EILSEQ;
    }
    if (r != 0) {
        const char *name = strcmp(path, "-") == 0 ? "standard input" : path;

        (void)ctl_fail(0, "%s: %s", name, config_read_error(r, API_CHANGE_MAX));
        return nullptr;
    }
    while (n > 0 && (text[n - 1] == '\n' || text[n - 1] == '\r')) {
        n--;
    }

    char *password = strndup(n == 0 ? "" : (const char *)text, n);

    free(text);
    if (password == nullptr) {
        (void)ctl_fail(0, "out of memory");
    }
    return password;
}

char *password_input_new(const char *account)
{
    char *password = isatty(STDIN_FILENO) ? ask(account) : password_input_read("-");
    const char *why = password == nullptr ? nullptr : check(account, password);

    if (why != nullptr) {
        free(password);
        (void)ctl_fail(0, "%s", why);
        return nullptr;
    }
    return password;
}
