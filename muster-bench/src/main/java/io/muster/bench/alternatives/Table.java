package io.muster.bench.alternatives;

import java.util.List;

/** A comparison whose systems take turns in one run. */
enum Table {
    HTTP,
    COLLECTIONS,
    CACHE,
    JOBS,
    WORKFLOWS,
    START;

    List<Product> products() {
        return switch (this) {
            case HTTP -> List.of(Product.MUSTER, Product.REDIS, Product.POSTGRESQL, Product.PLAIN);
            case COLLECTIONS -> List.of(Product.MUSTER, Product.REDIS, Product.ZOOKEEPER);
            case CACHE -> List.of(Product.MUSTER, Product.REDIS);
            case JOBS -> List.of(Product.MUSTER, Product.DB_SCHEDULER, Product.DB_SCHEDULER_STANDBYS);
            case WORKFLOWS -> List.of(Product.MUSTER, Product.DBOS, Product.DBOS_STANDBYS);
            case START -> List.of(Product.MUSTER, Product.HAZELCAST, Product.PLAIN);
        };
    }

    List<Load> loads() {
        return switch (this) {
            case HTTP -> List.of(Load.WRITE, Load.KEYED_WRITE, Load.READ);
            case COLLECTIONS -> List.of(Load.LOCK, Load.INCREMENT, Load.PUT, Load.GET);
            case CACHE -> List.of(Load.HIT, Load.MISS, Load.COUNT);
            case JOBS -> List.of(Load.JOB);
            case WORKFLOWS -> List.of(Load.WORKFLOW);
            case START -> List.of();
        };
    }
}
