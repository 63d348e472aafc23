/*
 * Delays JVM threads at random where they pass work to each other: after waking, signalling, writing or an fsync.
 * A test that passes only because one thread is usually faster than another then fails often instead of rarely.
 * See .ci/shake. Requires Linux with glibc 2.36 or later.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) \
    static __typeof__(name) *real; \
    if (!real) real = dlsym(RTLD_NEXT, #name)

/* Well below the shortest election timeout of the tests, so that a delay does not cause an election. */
enum { LONGEST_MICROS = 16000 };

/* Delaying a VM thread delays all threads equally, which changes no ordering. */
static int belongs_to_the_vm(void) {
    static const char *const prefixes[] = {"VM ", "GC ", "G1 ", "C1 ", "C2 "};
    char name[16];
    prctl(PR_GET_NAME, name);
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        if (strncmp(name, prefixes[i], 3) == 0) return 1;
    }
    return 0;
}

/* Returns the delay in microseconds. A thread loses at most a fifth of its time, so a busy one still progresses. */
static long delay(void) {
    static __thread long spared_until;
    static __thread unsigned seed;
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    long now = time.tv_sec * 1000000 + time.tv_nsec / 1000;
    if (!seed) seed = time.tv_nsec;
    if (now < spared_until || rand_r(&seed) % 3 || belongs_to_the_vm()) return 0;
    long micros = LONGEST_MICROS >> rand_r(&seed) % 5;
    /* Unused delay budget accumulates up to a limit, which allows several delays in a row. */
    long saved = now - 5 * LONGEST_MICROS;
    spared_until = (spared_until > saved ? spared_until : saved) + 5 * micros;
    return micros;
}

static long late(long result, pthread_mutex_t *held) {
    int error = errno;
    long micros = delay();
    if (micros) {
        if (held) pthread_mutex_unlock(held);
        usleep(micros);
        if (held) pthread_mutex_lock(held);
    }
    errno = error;
    return result;
}

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
    REAL(pthread_cond_wait);
    return late(real(condition, mutex), mutex);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until) {
    REAL(pthread_cond_timedwait);
    return late(real(condition, mutex, until), mutex);
}

int pthread_cond_signal(pthread_cond_t *condition) {
    REAL(pthread_cond_signal);
    return late(real(condition), NULL);
}

int epoll_wait(int poll, struct epoll_event *events, int room, int millis) {
    REAL(epoll_wait);
    return late(real(poll, events, room, millis), NULL);
}

ssize_t write(int file, const void *bytes, size_t count) {
    REAL(write);
    return late(real(file, bytes, count), NULL);
}

int fsync(int file) {
    REAL(fsync);
    return late(real(file), NULL);
}

int fdatasync(int file) {
    REAL(fdatasync);
    return late(real(file), NULL);
}
