package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static io.muster.lite.StrictnessTest.messages;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The warning of an enqueue inside a transaction. */
@Tag("slow")
class TransactionCheckTest {
    @ApplicationScoped
    public static class Mailer {
        @Job
        public void send(String address) {}
    }

    @ApplicationScoped
    public static class Desk {
        @Inject
        Jobs jobs;

        @Transactional
        public void place(String order) {
            jobs.enqueue(Mailer::send, order);
        }

        public void remind(String order) {
            jobs.enqueue(Mailer::send, order);
        }
    }

    @Test
    void itStopsTheDeploymentAndNamesTheOutbox() {
        assertEquals(List.of("warning MUSTER-1160 Desk.place"), heads("warn", Mailer.class, Desk.class));
        List<String> errors = messages("error", Mailer.class, Desk.class);
        assertEquals(1, errors.size());
        assertTrue(errors.getFirst().matches("error MUSTER-1160 .*Outbox, and call its enqueue.*"), errors::toString);
    }

    @ApplicationScoped
    public static class Reminders {
        @Inject
        Jobs jobs;

        public void move(List<String> orders) {
            orders.forEach(order -> jobs.of(Mailer::send).reschedule(order, order, StartOptions.DEFAULT));
        }

        @Transactional(Transactional.TxType.NOT_SUPPORTED)
        public void audit(String order) {
            jobs.enqueue(Mailer::send, order);
        }
    }

    @ApplicationScoped
    @Transactional
    public static class Shop {
        @Inject
        Reminders reminders;

        public void buy(String order) {
            reminders.move(List.of(order));
            reminders.audit(order);
        }
    }

    @Test
    void itFollowsCallsUntilTheTransactionIsSuspended() {
        List<String> found = messages("error", Mailer.class, Reminders.class, Shop.class);
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().matches(".*1160 Reminders.move.*the transaction of Shop.buy.*"), found::toString);
    }

    @ApplicationScoped
    public static class Members {
        private int count;

        @Inject
        Jobs jobs;

        @Replicated
        public int join(String address) {
            jobs.enqueue(Mailer::send, address);
            return ++count;
        }
    }

    @ApplicationScoped
    @Transactional
    public static class Careful {
        @Inject
        Jobs jobs;

        @Inject
        Members members;

        public void committed(@Observes(during = TransactionPhase.AFTER_SUCCESS) StringBuilder order) {
            jobs.enqueue(Mailer::send, order.toString());
        }

        public void later(TransactionSynchronizationRegistry registry, String order) {
            members.join(order);
            registry.registerInterposedSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {}

                @Override
                public void afterCompletion(int status) {
                    jobs.enqueue(Mailer::send, order);
                }
            });
        }

        @DeterminismReviewed("MUSTER-1160: the job reports the attempt")
        public void tried(String order) {
            jobs.enqueue(Mailer::send, order);
        }
    }

    @Test
    void workAfterTheCommitOrInAWriteOrWithAReviewIsAccepted() {
        assertEquals(List.of(), messages("error", Mailer.class, Members.class, Careful.class));
    }
}
