#ifndef SERVER_PKI_MAKE_H
#define SERVER_PKI_MAKE_H

#include <openssl/x509.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/instant.h"
#include "base/ip4.h"

/* Make - keys, certificates and revocation lists in memory; RFC 5280. NULL: out of memory. */

/* The CA that signs. Its certificate is NULL while that is being made. */
struct signer {
    X509 *certificate;
    EVP_PKEY *key;
};

struct life {
    struct instant from, until;
};

EVP_PKEY *make_key(void);

/* Whom a certificate names. */
struct subject {
    const char *cluster;
    uint32_t node;      /* 0: the cluster's CA */
    struct ip4 address; /* at which browsers and programs ask the node; IP4_ANY: none */
};

X509 *make_certificate(
    const struct signer *by, EVP_PKEY *key, const struct subject *subject, const struct life *life);

/* Makes a list with the entries of @old (may be NULL), to be added to and then signed. */
X509_CRL *make_crl(const struct signer *by, const X509_CRL *old, struct instant now);
bool make_crl_entry(X509_CRL *crl, const X509 *certificate, struct instant now);
bool make_crl_signature(X509_CRL *crl, const struct signer *by);

/* Reads the node that a certificate names; 0: a CA. @cluster has room for CLUSTER_NAME_MAX. */
bool make_read_names(const X509 *certificate, char *cluster, uint32_t *ret_node);

struct ip4 make_address_of(const X509 *certificate); /* IP4_ANY: it names none */
struct instant make_end_of(const X509 *certificate);

#endif
