#include "server/dhcp/io/poll_again.h"

#include <sys/socket.h>

bool poll_is_ready(uv_poll_t *handle, int status, uv_poll_cb callback)
{
    uv_os_fd_t fd = -1;
    int error = 0;
    socklen_t n = sizeof error;

    if (status >= 0) {
        return true;
    }
    if (uv_fileno((const uv_handle_t *)handle, &fd) == 0) {
        (void)getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &n); /* clears the error */
        (void)uv_poll_start(handle, UV_READABLE, callback);
    }
    return false;
}
