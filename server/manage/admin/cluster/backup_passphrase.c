#include <string.h>
#include <sys/random.h>

#include "base/pasted.h"
#include "server/manage/admin/common/secret_call.h"
#include "server/services/json/member.h"
#include "server/services/pki/password.h"
#include "storage/store_backup.h"

/* /v1/snapshot/passphrase. The cluster keeps only the key that is derived from it, so that every
 * node can seal its backups unattended. Blanks around the passphrase do not count, because nobody
 * sees them or writes them down. */

/* An empty @key removes the stored one. */
static struct call *new_change(struct bytes key)
{
    struct call *call = secret_call_new();

    secret_call_add(
        call,
        (struct secret_change){
            .kind = bytes_of_text(BACKUP_KEY_KIND),
            .name = bytes_of_text(BACKUP_KEY_NAME),
            .hidden = key,
            .removes = key.n == 0,
        });
    return call;
}

void api_set_backup_passphrase(const struct http_request *request, struct http_answer *answer)
{
    const char *passphrase = member_text(request->object, "passphrase");
    const char *why = password_check_passphrase(passphrase);
    struct backup_key key;
    struct call *call = NULL;

    if (why != NULL) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, why, NULL);
        return;
    }
    if (getrandom(key.salt, sizeof key.salt, 0) == (ssize_t)sizeof key.salt &&
        password_derive_key(pasted_trim(bytes_of_text(passphrase)), &key)) {
        call = new_change(bytes_of(&key, sizeof key));
    }
    explicit_bzero(&key, sizeof key);
    handler_answer_change(request, answer, call);
}

void api_remove_backup_passphrase(const struct http_request *request, struct http_answer *answer)
{
    handler_answer_change(request, answer, new_change(bytes_of_text("")));
}
