#ifndef SERVER_ADMIN_LEASES_VENDOR_NAME_H
#define SERVER_ADMIN_LEASES_VENDOR_NAME_H

#include "base/bytes.h"

/*
 * Returns the part of a name in the IEEE's registry by which people know the vendor: "Huawei" of
 * "Shenzhen Huawei Technologies Co., Ltd.". It is one slice of @registered, so a search for it
 * finds the vendor. It is empty only if @registered is.
 */
struct bytes vendor_name_short(const char *registered);

#endif
