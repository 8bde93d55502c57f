#ifndef ADMIN_DASHBOARD_H
#define ADMIN_DASHBOARD_H

/*
 * Serves the static files of the web dashboard.
 *
 * cmake/Embed.cmake compiles the files of server/manage/dashboard/ into the program. They contain
 * no cluster data, so they need no authentication; the API requests that the page makes do.
 */
extern const char *const dashboard_files[];
extern const char *const dashboard_names[]; /* their base names */
extern const unsigned dashboard_n_files;

#endif
