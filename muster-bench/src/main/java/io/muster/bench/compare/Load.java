package io.muster.bench.compare;

/** The workload, the mix of the requests, and the machines that they run on. */
enum Load {
    WRITES("writes", Workload.ACCOUNTS, 0, false),
    CLOUD_WRITES("writes, as in a cloud", Workload.ACCOUNTS, 0, true),
    MIXED("read mix", Workload.ACCOUNTS, 9, false),
    CLOUD_MIXED("read mix, as in a cloud", Workload.ACCOUNTS, 9, true),
    ORDERS("read mix on orders", Workload.ORDERS, 9, false);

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
}
