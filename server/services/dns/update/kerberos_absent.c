#include "server/services/dns/update/kerberos.h"

/* The static program has no Kerberos: Debian has no archives of the libraries, which also load
 * modules at run time. */

bool kerberos_is_built_in(void)
{
    return false;
}

enum ddns_result kerberos_new(
    struct kerberos **, const struct tsig_key *, struct ip, const char *, char[DDNS_TEXT_MAX])
{
    return DDNS_NOGSS;
}

struct kerberos *kerberos_free(struct kerberos *)
{
    return nullptr;
}

enum ddns_result kerberos_step(
    struct kerberos *, struct bytes, struct writer *, char[DDNS_TEXT_MAX])
{
    return DDNS_NOGSS;
}

uint32_t kerberos_lifetime_s(const struct kerberos *)
{
    return 0;
}

bool kerberos_sign(struct kerberos *, struct bytes, struct writer *)
{
    return false;
}

bool kerberos_verify(struct kerberos *, struct bytes, struct bytes)
{
    return false;
}
