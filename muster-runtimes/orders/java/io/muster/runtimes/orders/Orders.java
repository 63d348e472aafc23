package io.muster.runtimes.orders;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import io.muster.service.outbox.Outbox;

/** Places an order and starts its workflow in one transaction. */
@ApplicationScoped
public class Orders {
    @PersistenceContext
    EntityManager entities;

    @Inject
    Outbox outbox;

    @Inject
    Pauses pauses;

    @Transactional
    public String place(String id) {
        // Twice, so that one pause precedes the outbox's relay in whichever order the container calls them.
        pauses.at("order", id);
        outbox.start(Checkout.class, id, id);
        pauses.at("order", id);
        entities.persist(new PlacedOrder(id));
        if (id.startsWith("thrown")) {
            throw new IllegalArgumentException("refused");
        }
        if (id.startsWith("invalid")) {
            entities.persist(new Payment(null));
        }
        return id;
    }
}
