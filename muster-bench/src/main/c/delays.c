/*
 * Imposes the delays of a cloud on any process: a longer sync, and a time between nodes. Preload it with LD_PRELOAD.
 *
 * The file that BENCH_DELAYS names holds three 32-bit numbers in the machine's byte order: the microseconds that are added
 * to each sync, those by which each write to a connected socket is delayed, and those that a sync takes for each KiB
 * written since the last one. They may change while the process runs. Requires Linux.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) \
    static __typeof__(name) *real; \
    if (!real) real = dlsym(RTLD_NEXT, #name)

enum { SYNC, NETWORK, KIB, SETTINGS, DESCRIPTORS = 1 << 14 };

struct packet {
    struct packet *next;
    struct timespec due;
    int fd;
    unsigned connection;
    size_t size;
    char bytes[];
};

static const volatile int *micros;
/* The number of the connection that each descriptor stands for, or 0. A packet of a closed connection is dropped. */
static atomic_uint connections[DESCRIPTORS];
static atomic_uint opened;
static atomic_long unsynced[DESCRIPTORS];
static atomic_int queued;
static struct packet *first, **last = &first;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t filled = PTHREAD_COND_INITIALIZER;

static void deliver(struct packet *packet) {
    for (size_t sent = 0; sent < packet->size && connections[packet->fd] == packet->connection;) {
        ssize_t count = sendto(packet->fd, packet->bytes + sent, packet->size - sent, MSG_NOSIGNAL, NULL, 0);
        if (count >= 0) {
            sent += count;
        } else if (errno == EAGAIN || errno == EINTR) {
            poll(&(struct pollfd){.fd = packet->fd, .events = POLLOUT}, 1, 100);
        } else {
            return;
        }
    }
}

static void *deliver_all(void *unused) {
    prctl(PR_SET_NAME, "delays");
    for (;;) {
        pthread_mutex_lock(&lock);
        while (!first) pthread_cond_wait(&filled, &lock);
        struct packet *packet = first;
        if (!(first = packet->next)) last = &first;
        pthread_mutex_unlock(&lock);
        while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &packet->due, NULL) == EINTR) {}
        deliver(packet);
        free(packet);
        queued--;
    }
    return unused;
}

__attribute__((constructor)) static void start(void) {
    const char *path = getenv("BENCH_DELAYS");
    micros = mmap(NULL, SETTINGS * sizeof *micros, PROT_READ, MAP_SHARED, path ? open(path, O_RDONLY | O_CLOEXEC) : -1, 0);
    pthread_t thread;
    if (micros == MAP_FAILED || pthread_create(&thread, NULL, deliver_all, NULL)) {
        perror("cannot impose the delays of the file that BENCH_DELAYS names");
        _exit(1);
    }
}

/* While packets wait, later ones must follow them, even if the delay has been switched off. */
static int is_delayed(int fd) {
    return fd >= 0 && fd < DESCRIPTORS && connections[fd] && (micros[NETWORK] || queued);
}

static ssize_t enqueue(int fd, const struct iovec *parts, int count) {
    size_t size = 0;
    for (int i = 0; i < count; i++) size += parts[i].iov_len;
    struct packet *packet = malloc(sizeof *packet + size);
    if (!packet) return -1;
    *packet = (struct packet){.fd = fd, .connection = connections[fd]};
    for (int i = 0; i < count; packet->size += parts[i++].iov_len) {
        memcpy(packet->bytes + packet->size, parts[i].iov_base, parts[i].iov_len);
    }
    clock_gettime(CLOCK_MONOTONIC, &packet->due);
    packet->due.tv_nsec += 1000L * micros[NETWORK];
    packet->due.tv_sec += packet->due.tv_nsec / 1000000000;
    packet->due.tv_nsec %= 1000000000;
    queued++;
    pthread_mutex_lock(&lock);
    *last = packet;
    last = &packet->next;
    pthread_mutex_unlock(&lock);
    pthread_cond_signal(&filled);
    return size;
}

static int mark(int fd, unsigned connection) {
    if (fd >= 0 && fd < DESCRIPTORS) {
        connections[fd] = connection;
        unsynced[fd] = 0;
    }
    return fd;
}

/* A block of zeros only reserves space, which other systems do without a write. */
static void count_unsynced(int fd, const char *bytes, size_t size) {
    if (!micros || !micros[KIB] || fd < 0 || fd >= DESCRIPTORS || size == 0) return;
    if (bytes[0] || memcmp(bytes, bytes + 1, size - 1)) unsynced[fd] += size;
}

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
    REAL(connect);
    return real(mark(fd, ++opened), address, length);
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *length) {
    REAL(accept);
    return mark(real(fd, address, length), ++opened);
}

int accept4(int fd, __SOCKADDR_ARG address, socklen_t *length, int flags) {
    REAL(accept4);
    return mark(real(fd, address, length, flags), ++opened);
}

int close(int fd) {
    REAL(close);
    return real(mark(fd, 0));
}

ssize_t write(int fd, const void *bytes, size_t size) {
    REAL(write);
    count_unsynced(fd, bytes, size);
    return is_delayed(fd) ? enqueue(fd, &(struct iovec){(void *) bytes, size}, 1) : real(fd, bytes, size);
}

ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t offset) {
    REAL(pwrite64);
    count_unsynced(fd, bytes, size);
    return real(fd, bytes, size, offset);
}

ssize_t send(int fd, const void *bytes, size_t size, int flags) {
    REAL(send);
    return is_delayed(fd) ? enqueue(fd, &(struct iovec){(void *) bytes, size}, 1) : real(fd, bytes, size, flags);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
    REAL(writev);
    for (int i = 0; i < count; i++) count_unsynced(fd, parts[i].iov_base, parts[i].iov_len);
    return is_delayed(fd) ? enqueue(fd, parts, count) : real(fd, parts, count);
}

static int synced(int fd, int result) {
    long bytes = fd >= 0 && fd < DESCRIPTORS ? atomic_exchange(&unsynced[fd], 0) : 0;
    long delay = micros[SYNC] + bytes * micros[KIB] / 1024;
    if (result == 0 && delay) nanosleep(&(struct timespec){delay / 1000000, delay % 1000000 * 1000}, NULL);
    return result;
}

int fsync(int fd) {
    REAL(fsync);
    return synced(fd, real(fd));
}

int fdatasync(int fd) {
    REAL(fdatasync);
    return synced(fd, real(fd));
}
