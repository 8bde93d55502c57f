#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/filter.h>
#include <linux/if_packet.h>
#include <linux/magic.h>
#include <linux/rtnetlink.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * A kernel that lacks what KERNEL_LACKS names, for one process (LD_PRELOAD).
 *
 * What such a kernel refuses, seccomp filters refuse with the same errno, also inside the C library
 * and in child processes. What it ignores in silence is taken out of the requests.
 */
enum { UNKNOWN_ATTRIBUTE = 0x3fff };

/* Holds if the low half of an argument has `value` in the bits of `mask`; all zero: always. */
struct condition {
    unsigned argument, mask, value;
};

struct refusal {
    const char *lack;
    unsigned call, error;
    struct condition first, second;
    bool and_later; /* also all calls with higher numbers */
};

/* clang-format off */
#define OPTION(level, name) SYS_setsockopt, ENOPROTOOPT, { 1, ~0U, level }, { 2, ~0U, name }

static const struct refusal refusals[] = {
    { "aio",       SYS_io_setup, ENOSYS },
    { "direct",    SYS_fcntl, EINVAL, { 1, ~0U, F_SETFL }, { 2, O_DIRECT, O_DIRECT } },
    { "fallocate", SYS_fallocate, EOPNOTSUPP },
    { "mappings",  SYS_mmap, EINVAL, { 2, PROT_WRITE, PROT_WRITE }, { 3, ~0U, MAP_SHARED } },
    { "getrandom", SYS_getrandom, ENOSYS },
    { "memfd",     SYS_memfd_create, ENOSYS },
    { "packet",    SYS_socket, EAFNOSUPPORT, { 0, ~0U, AF_PACKET } },
    { "ipv6",      SYS_socket, EAFNOSUPPORT, { 0, ~0U, AF_INET6 } },
    { "since-4.5", SYS_copy_file_range, ENOSYS },
    { "since-4.5", SYS_preadv2, ENOSYS },
    { "since-4.5", SYS_pwritev2, ENOSYS },
    { "since-4.5", SYS_statx, ENOSYS },
    { "since-4.5", SYS_pidfd_send_signal, ENOSYS, .and_later = true },
    { "since-4.5", OPTION(SOL_SOCKET, SO_BINDTOIFINDEX) },
    { "since-4.5", OPTION(IPPROTO_IPV6, IPV6_MULTICAST_ALL) },
    { "since-4.5", OPTION(SOL_PACKET, PACKET_IGNORE_OUTGOING) },
};

/* clang-format on */

static bool lacks(const char *name)
{
    const char *names = getenv("KERNEL_LACKS");

    return names != NULL && strstr(names, name) != NULL;
}

static void refuse(const struct refusal *r)
{
    const unsigned arguments = offsetof(struct seccomp_data, args);
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | (r->and_later ? BPF_JGE : BPF_JEQ), r->call, 0, 7),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, arguments + 8 * r->first.argument),
        BPF_STMT(BPF_ALU | BPF_AND, r->first.mask),
        BPF_JUMP(BPF_JMP | BPF_JEQ, r->first.value, 0, 4),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, arguments + 8 * r->second.argument),
        BPF_STMT(BPF_ALU | BPF_AND, r->second.mask),
        BPF_JUMP(BPF_JMP | BPF_JEQ, r->second.value, 0, 1),
        BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | r->error),
        BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog program = { sizeof code / sizeof *code, code };

    if (prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL) != 0 ||
        prctl(PR_SET_SECCOMP, (unsigned long)SECCOMP_MODE_FILTER, &program) != 0) {
        abort();
    }
}

static bool is_4_4, has_one_context;
static __typeof__(syscall) *next_syscall;
static __typeof__(sendto) *next_sendto;

__attribute__((constructor)) static void begin(void)
{
    is_4_4 = lacks("since-4.5");
    has_one_context = lacks("contexts");
    next_sendto = dlsym(RTLD_NEXT, "sendto");
    for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
        if (lacks(refusals[i].lack)) {
            refuse(&refusals[i]);
        }
    }
}

long syscall(long number, ...)
{
    static unsigned n_contexts;
    long a[6];
    va_list arguments;

    va_start(arguments, number);
    for (int i = 0; i < 6; i++) {
        a[i] = va_arg(arguments, long);
    }
    va_end(arguments);
    if (number == SYS_io_setup && has_one_context && n_contexts++ > 0) {
        errno = EAGAIN; /* fs.aio-max-nr is used up after the probe */
        return -1;
    }
    if (number == SYS_io_submit && is_4_4 && (*(struct iocb **)a[2])->aio_rw_flags != 0) {
        errno = EINVAL;
        return -1;
    }
    if (next_syscall == NULL) { /* the constructor of another library may come first */
        next_syscall = dlsym(RTLD_NEXT, "syscall");
    }
    return next_syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

static void hide_attribute(struct rtattr *a, int n, unsigned type)
{
    for (; RTA_OK(a, n); a = RTA_NEXT(a, n)) {
        a->rta_type = a->rta_type == type ? UNKNOWN_ATTRIBUTE : a->rta_type;
    }
}

static int option_of(int fd, int name)
{
    int value = -1;
    socklen_t n = sizeof value;

    (void)getsockopt(fd, SOL_SOCKET, name, &value, &n);
    return value;
}

ssize_t sendto(int fd, const void *at, size_t n, int flags, __CONST_SOCKADDR_ARG to, socklen_t n_to)
{
    struct nlmsghdr *h = (struct nlmsghdr *)at;

    if (is_4_4 && option_of(fd, SO_DOMAIN) == AF_NETLINK &&
        option_of(fd, SO_PROTOCOL) == NETLINK_ROUTE) {
        if (h->nlmsg_type == RTM_NEWADDR) {
            hide_attribute(IFA_RTA(NLMSG_DATA(h)), IFA_PAYLOAD(h), IFA_PROTO);
        } else if (h->nlmsg_type == RTM_NEWROUTE) {
            hide_attribute(RTM_RTA(NLMSG_DATA(h)), RTM_PAYLOAD(h), RTA_EXPIRES);
        } else if (h->nlmsg_type == RTM_GETROUTE && (h->nlmsg_flags & NLM_F_DUMP) == 0) {
            ((struct rtmsg *)NLMSG_DATA(h))->rtm_flags &= ~RTM_F_FIB_MATCH;
        }
    }
    return next_sendto(fd, at, n, flags, to, n_to);
}

/* Without ext4, every file system claims to be Btrfs. */
int statfs(const char *path, struct statfs *about)
{
    __typeof__(statfs) *next = dlsym(RTLD_NEXT, "statfs");
    const int result = next(path, about);

    if (result == 0 && lacks("ext4")) {
        about->f_type = BTRFS_SUPER_MAGIC;
    }
    return result;
}
