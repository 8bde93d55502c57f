#ifndef SERVER_CTL_OUTPUT_DISK_WRITES_H
#define SERVER_CTL_OUTPUT_DISK_WRITES_H

#include "proto/settings.h"

/* If @settings have short leases, prints a note with what their renewals write to disk in a day. It
 * is not among settings_notes(), which every apply repeats: it matters only on flash memory. */
void ctl_note_disk_writes(const struct settings *settings);

#endif
