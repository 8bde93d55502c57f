#include "server/services/dns/update/handshake.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>

#include "base/log.h"
#include "base/monotonic.h"
#include "base/priority.h"
#include "proto/option/text.h"
#include "server/services/dns/update/account_key.h"
#include "server/services/dns/update/dns_request.h"

constexpr int POLL_MS = 100;

struct handshake {
    struct tsig_key account;
    struct ddns_server server;
    int wake_fd;
    pthread_t thread;
    atomic_bool is_over;
    enum ddns_result result;
    struct gss_tsig *key;
    char detail[DDNS_TEXT_MAX];
};

static struct instant now(void)
{
    return (struct instant){ monotonic_ms() };
}

/* A ticket is for a host name. Every writable controller names itself as the primary server in the
 * SOA record of its domain, where the members of the domain look it up too. */
static enum ddns_result find_host(const struct handshake *h, char host[DDNS_TEXT_MAX])
{
    const struct bytes domain = bytes_of_text(account_key_domain(&h->account));
    struct ddns_message m = { .form = DDNS_QUERY_SOA };
    struct dns_request r;

    if (!dns_name_make(domain, (struct bytes){}, &m.name)) {
        return DDNS_NODOMAIN;
    }
    dns_request_begin(&r, &h->server, &m, nullptr, now());
    while (!r.is_over) {
        struct pollfd fd = dns_request_pollfd(&r);

        (void)poll(&fd, 1, POLL_MS);
        dns_request_process(&r, fd.revents, true, now());
    }
    if (r.answer.result >= DDNS_TIMEOUT) {
        return r.answer.result;
    }
    return r.answer.has_zone && dns_name_equal(&r.answer.zone, &m.name) &&
                   text_is_domain(ddns_name_format(&r.answer.primary, host))
               ? DDNS_NOERROR
               : DDNS_NODOMAIN;
}

static enum ddns_result get_key(struct handshake *h)
{
    char host[DDNS_TEXT_MAX];
    struct kerberos *kerberos = nullptr;
    enum ddns_result result = kerberos_is_built_in() ? find_host(h, host) : DDNS_NOGSS;

    if (result != DDNS_NOERROR) {
        return result;
    }
    result = kerberos_new(&kerberos, &h->account, h->server.address, host, h->detail);
    return result != DDNS_NOERROR ? result : gss_tsig_new(&h->key, kerberos, &h->server, h->detail);
}

static void *run(void *data)
{
    struct handshake *h = data;
    char server[DDNS_SERVER_TEXT_MAX];
    char reason[DDNS_TEXT_MAX];

    priority_set_background();
    h->result = get_key(h);
    (void)ddns_server_format(&h->server, server);
    if (h->result == DDNS_NOERROR) {
        log_info(
            "dns-account",
            "account=%s server=%s lifetime_s=%u",
            h->account.name,
            server,
            gss_tsig_lifetime_s(h->key));
    } else if (h->detail[0] != '\0') {
        log_warning(
            "dns-account",
            "account=%s server=%s answer=%s reason=\"%s\"",
            h->account.name,
            server,
            ddns_result_text(h->result),
            log_reason(bytes_of_text(h->detail), reason, sizeof reason));
    }
    atomic_store(&h->is_over, true);
    if (h->wake_fd >= 0) {
        (void)eventfd_write(h->wake_fd, 1);
    }
    return nullptr;
}

static struct handshake *handshake_free(struct handshake *h)
{
    explicit_bzero(&h->account, sizeof h->account);
    free(h);
    return nullptr;
}

struct handshake *handshake_start(
    const struct tsig_key *account, const struct ddns_server *server, int wake_fd)
{
    struct handshake *h = calloc(1, sizeof *h);

    if (h == nullptr) {
        return nullptr;
    }
    h->account = *account;
    h->server = *server;
    h->wake_fd = wake_fd;
    return pthread_create(&h->thread, nullptr, run, h) == 0 ? h : handshake_free(h);
}

bool handshake_is_over(const struct handshake *h)
{
    return atomic_load(&h->is_over);
}

enum ddns_result handshake_end(struct handshake *h, struct gss_tsig **ret_key)
{
    *ret_key = nullptr;
    if (h == nullptr) {
        return DDNS_KERBEROS;
    }
    (void)pthread_join(h->thread, nullptr);

    const enum ddns_result result = h->result;

    *ret_key = h->key;
    (void)handshake_free(h);
    return result;
}
