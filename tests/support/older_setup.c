#include "server/config/settings_file.h"
#include "server/config/yaml_out.h"
#include "support/older.h"

/* The set-up of an older program writes the values that have become the defaults since, and
 * no key that its level lacks. */

void __real_settings_write_pair_keys(struct yaml_out *y, bool may_be_pair, bool pair_serves_alone);
void __wrap_settings_write_pair_keys(struct yaml_out *y, bool may_be_pair, bool pair_serves_alone);

void __wrap_settings_write_pair_keys(struct yaml_out *y, bool may_be_pair, bool pair_serves_alone)
{
    const unsigned level = level_highest();
    const bool serves_alone = pair_serves_alone && level >= LEVEL_OF_LASTING_RUNS;

    if (level >= LEVEL_OF_WITHOUT_QUORUM && level < LEVEL_OF_SAFE_DEFAULTS) {
        yaml_out_pair(y, "without-quorum", "serve");
        yaml_out_pair(y, "spare", may_be_pair && !serves_alone ? "10" : "5");
    }
    __real_settings_write_pair_keys(y, may_be_pair, serves_alone);
}
