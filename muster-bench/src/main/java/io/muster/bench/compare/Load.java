package io.muster.bench.compare;

import java.time.Duration;

/** The workload, the mix of the requests, and the machines that they run on. */
enum Load {
    WRITES("small writes", Workload.SMALL, 0, false),
    CLOUD_WRITES("small writes, as in a cloud", Workload.SMALL, 0, true),
    MIXED("nine reads for each write", Workload.SMALL, 9, false),
    CLOUD_MIXED("nine reads for each write, as in a cloud", Workload.SMALL, 9, true),
    TYPICAL("typical writes", Workload.TYPICAL, 0, false),
    CLOUD_TYPICAL("typical writes, as in a cloud", Workload.TYPICAL, 0, true);

    final String title;
    final Workload workload;
    final int readsPerWrite;
    final boolean cloud;

    Load(String title, Workload workload, int readsPerWrite, boolean cloud) {
        this.title = title;
        this.workload = workload;
        this.readsPerWrite = readsPerWrite;
        this.cloud = cloud;
    }

    /** Lengthens a sample to just over one snapshot interval, so that it cannot fall between two snapshots. */
    Duration covering(Duration least, int rate) {
        return Duration.ofMillis(Math.max(least.toMillis(), 1050L * Workload.INTERVAL * (readsPerWrite + 1) / rate));
    }
}
