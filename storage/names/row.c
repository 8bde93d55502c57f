#include "storage/names/row.h"

#include "storage/lease/name.h"

bool name_row_is_sound(const struct name_row *row)
{
    bool is_record = row->state == NAME_LIVE || row->state == NAME_LEAVING;

    return row->version >= 1 && row->version <= INT64_MAX && row->state >= NAME_LIVE &&
           row->state <= NAME_UNWANTED && row->source >= NAME_OF_CLIENT &&
           row->source <= NAME_OF_RESERVATION && row->dns <= NAME_DNS_NO_ZONE &&
           ip_of_bytes(row->address).n > 0 && row->zone.n > 0 && row->machine.n > 0 &&
           row->identity.n > 1 && (row->wanted.n == 0 || name_is_label(row->wanted)) &&
           (is_record ? name_is_label(row->label) : row->dns == NAME_DNS_NONE) &&
           (row->state != NAME_LEAVING || row->dns == NAME_DNS_WAITS);
}
