package io.muster.bench.alternatives;

import java.util.List;

/** A system under comparison, with what it promises. */
enum Product {
    MUSTER(
            "Muster",
            "A write is on two of three disks, or on the one disk of a single node. Reads are linearizable."
                    + " A finished job stays for at least a minute, and then until its shard needs the space."),
    REDIS("Redis", "A write is on one disk, and is not replicated. Reads come from that server."),
    POSTGRESQL("PostgreSQL", "A write is on one disk, and is not replicated."),
    ZOOKEEPER("ZooKeeper", "A write is on two of three disks. Reads can be stale."),
    DB_SCHEDULER("db-scheduler", "A job is on one disk, and is not replicated. A finished job is deleted."),
    DB_SCHEDULER_STANDBYS(
            "db-scheduler with standbys",
            "A job is on two of three disks. Failover needs another tool. A finished job is deleted."),
    DBOS("DBOS", "A step's result is on one disk, and is not replicated."),
    DBOS_STANDBYS("DBOS with standbys", "A step's result is on two of three disks. Failover needs another tool."),
    HAZELCAST("Hazelcast", "A write is in the heap of a single member, without Raft or a disk."),
    PLAIN("a plain bean", "A write is in the heap.");

    final String title;
    final String promise;

    Product(String title, String promise) {
        this.title = title;
        this.promise = promise;
    }

    /** Throws if the system needs a program that is not installed. */
    void requirePrograms() {
        if (this == REDIS) {
            Servers.redisProgram();
        } else if (List.of(POSTGRESQL, DB_SCHEDULER, DB_SCHEDULER_STANDBYS, DBOS, DBOS_STANDBYS)
                .contains(this)) {
            Postgres.programs();
        }
    }
}
