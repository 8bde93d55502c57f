#include "base/platform.h"
#include "server/app/app.h"
#include "server/app/process.h"
#include "server/manage/ctl/ctl.h"

/* One binary is both server and command line: `leasehold serve` calls app_serve(). */

int main(int argc, char **argv)
{
    process_set_arguments(argv);
    platform_replace_unknown_time_zone();
    return ctl_run(argc, argv, app_serve);
}
