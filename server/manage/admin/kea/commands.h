#ifndef SERVER_ADMIN_KEA_COMMANDS_H
#define SERVER_ADMIN_KEA_COMMANDS_H

#include "server/manage/admin/kea/call.h"

/* Declares the handler of each command of Kea's control API. */
#define COMMAND(name, handler, ...) void kea_##handler(struct kea_call *c);
#include "server/manage/admin/kea/commands.def"
#undef COMMAND

#endif
