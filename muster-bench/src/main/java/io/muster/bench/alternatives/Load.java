package io.muster.bench.alternatives;

/** What a caller does in a loop. */
enum Load {
    LOCK("lock and release"),
    INCREMENT("increment"),
    PUT("put"),
    GET("get"),
    HIT("cache hit"),
    MISS("cache miss"),
    COUNT("count with an expiry"),
    WRITE("write"),
    KEYED_WRITE("write with a key"),
    READ("read"),
    JOB("trivial job"),
    WORKFLOW("workflow of ten steps");

    final String title;

    Load(String title) {
        this.title = title;
    }
}
