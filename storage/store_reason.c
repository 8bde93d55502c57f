#include "base/err.h"
#include "storage/store.h"

/* What an operator is told if the database cannot be opened. */

const char *store_open_reason(int outcome)
{
    switch ((enum store_open_outcome)outcome) {
    case STORE_NEWER_VERSION:
        return "the cluster is at a feature level that this version cannot apply; install the "
               "version that the other nodes run";
    case STORE_OTHER_CLUSTER:
        return "the database belongs to another cluster or another node; check `node`, `data` "
               "and the cluster's `name` in node.yaml";
    case STORE_NOT_A_DATABASE:
        return "the file is not a leasehold database; move it away";
    case STORE_READ_ONLY:
        return "the directory or the file cannot be written; check its owner, and whether the "
               "disk is read-only";
    case STORE_NO_MAPPING:
        return "the file system lacks shared mappings (mmap), which SQLite needs; put the data "
               "directory on another, such as ext4 or UBIFS";
    }
    return outcome == ERR_IO ? "the disk cannot be read or written: check it, and start again; "
                               "the other nodes have the same data"
                             : err_str(outcome);
}
