package io.muster.runtimes.orders;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;

/** Writes in a transaction of its own, which outlasts the rollback of a step. */
@ApplicationScoped
public class Attempts {
    @PersistenceContext
    EntityManager entities;

    @Transactional(Transactional.TxType.REQUIRES_NEW)
    public void note(String text) {
        entities.persist(new Payment(text));
    }

    /** Stores a row in the caller's transaction. */
    @Transactional
    public void join(String purpose) {
        entities.persist(new Payment(purpose));
    }
}
