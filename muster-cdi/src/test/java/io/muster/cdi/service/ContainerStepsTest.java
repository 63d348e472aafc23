package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.helidon.integrations.cdi.jpa.EnlistingProvider;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.job.JobMethod;
import io.muster.service.job.Jobs;
import io.muster.service.outbox.Outbox;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQL steps, the outbox and direct calls in the transactions of Narayana, on the stand-in for Helidon's JPA. */
@Tag("slow")
@MusterTest(
        nodes = 1,
        config = {"muster.sql.data-source=shop", "muster.shards=1"},
        beans = {
            Narayana.class,
            Narayana.Required.class,
            Narayana.NotSupported.class,
            EnlistingProvider.class,
            ShopDatabase.class,
            ContainerStepsTest.Billing.class,
            ContainerStepsTest.Payments.class,
            ContainerStepsTest.Stock.class
        })
class ContainerStepsTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final List<String> MAILS = new CopyOnWriteArrayList<>();
    private static final Set<String> TRIED = ConcurrentHashMap.newKeySet();

    /** What a step does in place of a visible call, which the deployment would refuse. */
    private static volatile Runnable hidden;

    private Sim sim;
    private Jobs jobs;
    private Outbox outbox;

    @ApplicationScoped
    static class Payments {
        @Inject
        ShopDatabase database;

        @Transactional
        void save(String name) throws SQLException {
            database.insert(name);
        }

        @Transactional(Transactional.TxType.NOT_SUPPORTED)
        void regardless(Runnable work) {
            work.run();
        }
    }

    @ApplicationScoped
    static class Billing {
        @Inject
        Payments payments;

        @Inject
        ShopDatabase database;

        @Inject
        ActivityContext step;

        @Inject
        Outbox outbox;

        @Job
        void mail(String text) {
            MAILS.add(text);
        }

        @Job(sql = true, retries = 1)
        void viaBean(String name) throws SQLException {
            payments.save(name);
            outbox.enqueue(Billing::mail, name);
            outbox.on(step.connection()).enqueue(Billing::mail, name + " again");
            if (TRIED.add(name)) {
                throw name.equals("deadlock") ? new SQLException("deadlock", "40001") : new SQLException("away");
            }
        }

        @Job(sql = true)
        void viaConnection(String name) throws SQLException {
            Connection connection = step.connection();
            connection.setSchema("TENANT");
            Savepoint kept = connection.setSavepoint("it's; any text");
            ShopDatabase.insert(connection, name);
            connection.releaseSavepoint(kept);
            Savepoint undone = connection.setSavepoint();
            ShopDatabase.insert(connection, "undone");
            connection.rollback(undone);
        }

        @Job(sql = true)
        void viaArchive(String name) throws SQLException {
            database.insertInto("archive", name);
        }

        @Job(sql = true, onFailure = "Billing.mail")
        void hiding(String name) throws SQLException {
            database.insert(name);
            try {
                hidden.run();
            } catch (RuntimeException e) {
                throw new WorkflowFailure("no cause");
            }
        }
    }

    @ApplicationScoped
    static class Stock {
        @Inject
        Jobs jobs;

        private int taken;

        @Replicated
        public int count() {
            return ++taken;
        }

        @Job
        @Replicated
        public void take(String item) {
            taken++;
            jobs.enqueue(Billing::mail, item);
        }

        public int taken() {
            return taken;
        }
    }

    @BeforeEach
    void reset(Sim started) throws SQLException {
        ShopDatabase.reset();
        MAILS.clear();
        TRIED.clear();
        sim = started;
        jobs = sim.bean("n1", Jobs.class);
        outbox = sim.bean("n1", Outbox.class);
    }

    private WorkflowInfo run(JobMethod<Billing, String> job, String name) {
        WorkflowHandle<Void> handle = jobs.enqueue(job, name);
        sim.advance(WAIT);
        return handle.describe();
    }

    @ParameterizedTest
    @ValueSource(strings = {"failure", "deadlock"})
    void aRepeatedStepCommitsTheRowsOfItsBeansAndOfTheOutboxOnce(String cause) throws SQLException {
        assertEquals(WorkflowState.COMPLETED, run(Billing::viaBean, cause).state());

        assertEquals(List.of(cause), ShopDatabase.lines("line"));
        assertEquals(List.of(cause, cause + " again"), MAILS.stream().sorted().toList());
    }

    @Test
    void aStepKeepsItsSavepointsAndItsTenant() throws SQLException {
        assertEquals("", run(Billing::viaConnection, "kept").failure());

        assertEquals(List.of("kept"), ShopDatabase.lines("tenant.line"));
    }

    @Test
    void aSecondDataSourceIsRefusedOnlyBesideMustersRows() throws Exception {
        ShopDatabase database = sim.bean("n1", ShopDatabase.class);

        assertTrue(run(Billing::viaArchive, "step").failure().contains("MUSTER-0928"));
        Exception refused = assertThrows(
                ServiceException.class,
                () -> Narayana.inNew(() -> {
                    database.insertInto("archive", "outbox");
                    return outbox.enqueue(Billing::mail, "outbox");
                }));
        assertTrue(refused.getMessage().contains("MUSTER-0928"), refused::toString);
        Narayana.inNew(() -> {
            outbox.enqueue(Billing::mail, "remedy");
            return Narayana.inNew(() -> {
                database.insert("both");
                database.insertInto("archive", "both");
                return true;
            });
        });

        assertEquals(List.of("both", "both"), ShopDatabase.lines("line"));
    }

    @Test
    void aStepThatStartsWorkIsParkedWithoutAFailure() throws SQLException {
        hidden = () -> jobs.enqueue(Billing::mail, "direct");

        WorkflowInfo parked = run(Billing::hiding, "row");

        assertEquals(WorkflowState.PARKED, parked.state());
        assertTrue(parked.failure().contains("MUSTER-0926"), parked::failure);
        assertEquals(List.of(), MAILS);
        assertEquals(List.of(), ShopDatabase.lines("line"));

        hidden = () -> outbox.enqueue(Billing::mail, "relayed");
        jobs.of(Billing::hiding).handle(parked.key()).resume();
        sim.advance(WAIT);

        assertEquals(List.of("relayed"), MAILS);
        assertEquals(List.of("row"), ShopDatabase.lines("line"));
    }

    @Test
    void aWriteThatStartsWorkIsRefusedAndEachRemedyWorks() throws Exception {
        Stock stock = sim.bean("n1", Stock.class);

        Narayana.inNew(() -> {
            assertEquals(1, stock.count());
            ServiceException refused = assertThrows(ServiceException.class, () -> stock.take("direct"));
            assertEquals(Outcome.DEFINITE, refused.outcome());
            assertTrue(refused.getMessage().matches("MUSTER-0926 the write Stock.take.*Outbox.*"), refused::toString);
            return outbox.enqueue(Stock::take, "committed");
        });
        assertThrows(
                SQLException.class,
                () -> Narayana.inNew(() -> {
                    outbox.enqueue(Stock::take, "rolled back");
                    sim.bean("n1", Payments.class).regardless(() -> stock.take("regardless"));
                    throw new SQLException("a veto");
                }));
        sim.advance(WAIT);

        assertEquals(List.of("committed", "regardless"), MAILS.stream().sorted().toList());
        assertEquals(3, stock.taken());
    }
}
