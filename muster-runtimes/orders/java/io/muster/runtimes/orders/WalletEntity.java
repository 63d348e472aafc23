package io.muster.runtimes.orders;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import io.muster.cdi.ClusterEntity;
import io.muster.service.entity.EntityContext;

/** Counts its deposits in its state, and writes a row for each. */
@ClusterEntity
@Transactional
public class WalletEntity implements Wallet {
    @PersistenceContext
    EntityManager entities;

    @Inject
    EntityContext self;

    @Inject
    Pauses pauses;

    @Override
    public int deposit(String purpose) {
        entities.persist(new Payment(purpose));
        pauses.at("call", purpose);
        int count = self.state(Integer.class).orElse(0) + 1;
        self.save(count);
        return count;
    }
}
