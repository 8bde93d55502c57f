#ifndef SERVER_CTL_IMPORT_IMPORT_SET_H
#define SERVER_CTL_IMPORT_IMPORT_SET_H

#include "server/import/files/import_files.h"
#include "server/manage/ctl/common/command.h"

/* Reads the files of an old server from the disk, and gives them to import_files(). The functions
 * print any error, and return the exit code. */

/* Fills in @set, whose names are paths. Applies --map, --charset and --names of @line. A file that
 * cannot be read gets a refusal. Call import_set_deinit() in either case.
 * The @n @own_subnets of this host supply netmasks that the files lack. */
int import_set_read(
    const struct ctl_line *line,
    const struct ip4_prefix *own_subnets,
    unsigned n,
    struct import_set *set);

/*
 * The same for `import` and `import compare`, whose @format is given. It fails if a file cannot be
 * read, if --map names something that the files lack, or with --strict if there is a problem. Other
 * refusals become problems in set->plan. With @is_for_cluster, the settings keep to the cluster's
 * feature level, and it prints the report; a comparison wants neither.
 */
int import_set_convert(
    const struct ctl_line *line,
    const struct import_format *format,
    bool is_for_cluster,
    struct import_set *set);

#endif
