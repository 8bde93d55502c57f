#ifndef SERVER_ADMIN_COMMON_RECENT_EVENTS_H
#define SERVER_ADMIN_COMMON_RECENT_EVENTS_H

/*
 * A subquery for the sequence numbers of the newest @n cluster events whose kind meets @condition.
 * Both are SQL literals; the condition calls the kind `k`.
 *
 * Its work does not grow with the log, which the dashboard polls. The index is ordered by kind and
 * time, so the query skips from kind to kind, and reads only the end of each.
 */
/* clang-format off */
#define CLUSTER_EVENTS_SQL "event INDEXED BY event_of_cluster WHERE fields IS NOT NULL"
#define RECENT_EVENTS_SQL(condition, n) \
    "(WITH RECURSIVE kinds (k) AS (SELECT '' UNION ALL" \
    "  SELECT (SELECT min(kind) FROM " CLUSTER_EVENTS_SQL " AND kind > k)" \
    "  FROM kinds WHERE k IS NOT NULL)" \
    " SELECT e.sequence FROM kinds CROSS JOIN event AS e WHERE (" condition ") AND e.sequence IN" \
    "  (SELECT sequence FROM " CLUSTER_EVENTS_SQL " AND kind = k" \
    "   ORDER BY at_ms DESC, sequence DESC LIMIT " n ")" \
    " ORDER BY e.sequence DESC LIMIT " n ")"
/* clang-format on */

#endif
