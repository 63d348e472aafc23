package io.muster.runtimes.orders;

import io.muster.service.entity.Rpc;

/** An entity whose call uses JPA. */
public interface Wallet {
    @Rpc(persisted = true, sql = true)
    int deposit(String purpose);
}
