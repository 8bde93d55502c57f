#ifndef SUPPORT_OLDER_H
#define SUPPORT_OLDER_H

#include "proto/level.h"

/*
 * Makes this program behave like an older version, for tests of rolling upgrades.
 *
 * It wraps level_highest() and the command decoder, which then rejects newer commands (ld --wrap,
 * as_older_program() in CMake), so the server needs no switch for it. It also patches the settings
 * table so that `on-move: keep` needs level 2, which gives tests a setting that the older version
 * lacks.
 */
extern unsigned older_level; /* its highest: $OLDER_LEVEL, /run/older-level, or LEVEL_FIRST */

#endif
