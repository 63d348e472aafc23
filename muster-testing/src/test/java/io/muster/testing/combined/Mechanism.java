package io.muster.testing.combined;

/** What the run must combine. {@link Coverage} counts how often each pair was active at the same time. */
enum Mechanism {
    SWITCH,
    PREPARATION,
    ROLLBACK,
    ERROR_ON_SOME,
    ERROR_ON_ALL,
    ENDLESS_WRITE,
    UNREADABLE_WRITE,
    WRITE_NEAR_LIMIT,
    CLOCK_ERROR,
    DISK_FAULT,
    SECOND_GROUP,
    DRIFT,
    ADOPT,
    LARGE_SNAPSHOT,
    CLIENT,
    WITNESS,
    TEMPORARY_MEMBER,
    DELAYED_STOP,
    IDEMPOTENCY_KEY,
    EVENT,
    BACKUP,
    RESTORE,
    REWIND,
    WIPE,
    CRASH,
    PARTITION
}
