#ifndef SERVER_CTL_CLUSTER_SNAPSHOT_H
#define SERVER_CTL_CLUSTER_SNAPSHOT_H

#include "server/config/node_file.h"

/* Reads the node.yaml at @path. Returns NULL after printing an error. */
struct node_file *ctl_read_node_file(const char *path);

#endif
