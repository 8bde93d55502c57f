#include "server/manage/admin/reservations/block_review.h"

#include "server/manage/admin/reservations/rows_review.h"
#include "server/manage/review/naming.h"

struct edits {
    const struct block_change *at;
    unsigned n;
};

static int edit_blocks(const void *data, struct network_map *map)
{
    const struct edits *edits = data;
    int r = 0;

    for (unsigned i = 0; r == 0 && i < edits->n; i++) {
        const struct block_change *c = &edits->at[i];

        if (c->is_label) {
            continue;
        }
        if (!c->removes) {
            r = network_map_put_block(map, &(struct block){ .subject = c->subject });
        } else if (block_table_find(network_map_blocks(map), &c->subject) != nullptr) {
            network_map_remove_block(map, &c->subject);
        }
    }
    return r;
}

bool block_review_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n)
{
    const struct edits edits = { changes, n };
    const struct forecast_change change = { .edit_rows = edit_blocks, .edits = &edits };
    bool blocks_group = false;

    for (unsigned i = 0; i < n; i++) {
        blocks_group |= !changes[i].is_label && !changes[i].removes &&
                        naming_is_group_block(&changes[i].subject);
    }
    if (!blocks_group) {
        return true;
    }

    json_auto_t *harms = json_array();

    return rows_review_ask(request, answer, change, harms, nullptr) &&
           rows_review_allows(request, answer, harms);
}
