package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static io.muster.lite.StrictnessTest.messages;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.job.Jobs;
import io.muster.service.outbox.Outbox;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import jakarta.ejb.Stateless;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the deployment refuses inside a transaction or an SQL step. */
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
        assertTrue(errors.getFirst().matches("error MUSTER-1160 .*Outbox, and call enqueue on it.*"), errors::toString);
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

        @Job
        @Replicated
        public void leave(String address) {
            count--;
        }
    }

    @ApplicationScoped
    @Transactional
    public static class Careful {
        @Inject
        Jobs jobs;

        public void committed(@Observes(during = TransactionPhase.AFTER_SUCCESS) StringBuilder order) {
            jobs.enqueue(Mailer::send, order.toString());
        }

        public void later(TransactionSynchronizationRegistry registry, String order) {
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
    void workAfterTheCommitOrWithAReviewIsAccepted() {
        assertEquals(List.of(), messages("error", Mailer.class, Members.class, Careful.class));
    }

    @ApplicationScoped
    public static class Audit {
        @Inject
        Members members;

        @Transactional(Transactional.TxType.NOT_SUPPORTED)
        public void leave(String address) {
            members.leave(address);
        }
    }

    @ApplicationScoped
    @Transactional
    public static class Office {
        @Inject
        Members members;

        @Inject
        Audit audit;

        public void joins(String address) {
            members.join(address);
        }

        public void storesFirst(EntityManager entities, String address) {
            entities.persist(address);
            members.leave(address);
        }

        public void storesLast(PreparedStatement update, String address) throws SQLException {
            members.leave(address);
            update.executeUpdate();
        }

        public void storesAndRefers(EntityManager entities, List<String> addresses) {
            entities.persist(addresses);
            addresses.forEach(members::leave);
        }

        public void onlyReads(EntityManager entities, String address) {
            members.leave(entities.find(String.class, address));
        }

        public void viaOutbox(EntityManager entities, Outbox outbox, String address) {
            entities.persist(address);
            outbox.enqueue(Members::leave, address);
        }

        public void regardless(EntityManager entities, String address) {
            entities.persist(address);
            audit.leave(address);
        }

        public void publishes(DurableTopic<String> topic) {
            topic.publish("news");
        }

        public void signals(WorkflowHandle<String> run) {
            run.signal("paid", "now");
        }
    }

    @Test
    void aWriteIsRefusedIfItStartsWorkOrStandsBesideAChangeOfRows() {
        assertEquals(
                List.of(
                        "warning MUSTER-1160 Office.joins",
                        "warning MUSTER-1160 Office.publishes",
                        "warning MUSTER-1160 Office.signals",
                        "warning MUSTER-1163 Office.storesAndRefers",
                        "warning MUSTER-1163 Office.storesFirst",
                        "warning MUSTER-1163 Office.storesLast"),
                heads("warn", Mailer.class, Members.class, Audit.class, Office.class).stream()
                        .sorted()
                        .toList());
    }

    @Stateless
    @ApplicationScoped
    public static class Session {
        @Inject
        Members members;

        @Inject
        Jobs jobs;

        public void joins(String address) {
            members.join(address);
        }

        public void reminds(String address) {
            jobs.enqueue(Mailer::send, address);
        }
    }

    @ApplicationScoped
    public static class Rows {
        @PersistenceContext
        EntityManager entities;
    }

    @Test
    void theTransactionOfAnEjbCountsOnlyWithADatabaseAndNotForItsWrites() {
        assertEquals(List.of(), heads("warn", Mailer.class, Members.class, Session.class));
        assertEquals(
                List.of("warning MUSTER-1160 Session.reminds"),
                heads("warn", Mailer.class, Members.class, Session.class, Rows.class));
    }

    @ApplicationScoped
    public static class Steps {
        @Inject
        Jobs jobs;

        @Job(sql = true)
        public void book(String order) {
            jobs.enqueue(Mailer::send, order);
        }
    }

    @Test
    void aStepIsToldToUseItsConnection() {
        List<String> found = messages("error", Mailer.class, Steps.class);
        assertTrue(
                found.toString().matches(".*1160 Steps.book.* its SQL step.*outbox.on\\(step.connection.*"),
                found::toString);
    }
}
