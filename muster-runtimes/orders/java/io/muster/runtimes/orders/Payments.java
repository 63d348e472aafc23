package io.muster.runtimes.orders;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import io.muster.cdi.Activity;
import io.muster.cdi.Job;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.annotation.Resource;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;

/** The steps that use JPA. The id of an order selects how its step goes wrong. */
@ApplicationScoped
public class Payments {
    @PersistenceContext
    EntityManager entities;

    @Inject
    Pauses pauses;

    @Inject
    Attempts attempts;

    @Activity(sql = true)
    @Transactional
    public String charge(String order) throws IOException {
        Objects.requireNonNull(entities.find(PlacedOrder.class, order), "the step has missed its order");
        entities.persist(new Payment(order));
        pauses.at("step", order);
        switch (order) {
            case "unflushable" -> entities.persist(new Payment(null));
            case "marked" -> pauses.transaction().setRollbackOnly();
            case "checked" -> {
                attempts.note("attempt of checked");
                throw new IOException("the card was declined");
            }
            default -> {}
        }
        return order;
    }

    @Job(sql = true, queue = "deliveries")
    @Transactional
    public void refund(String order) {
        entities.persist(new Payment("refund of " + order));
    }

    @Job(sql = true, timeout = "2s")
    @Transactional
    public void linger(String where) throws InterruptedException {
        entities.persist(new Payment("late in the " + where));
        if (where.equals("database")) {
            entities.createNativeQuery("select 1 from pg_sleep(60)").getSingleResult();
        } else {
            new CountDownLatch(1).await();
        }
    }
}
