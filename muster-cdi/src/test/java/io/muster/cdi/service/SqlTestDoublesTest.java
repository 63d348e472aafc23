package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.Workflow;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test double of an activity with {@code sql = true} needs neither a database nor a transaction manager. */
@Tag("slow")
class SqlTestDoublesTest {
    private static final String ONE_SHARD = "muster.shards=1";

    interface Books {
        String open(String account);

        String close(String account);
    }

    @ApplicationScoped
    static class Accounts implements Books {
        @Activity(sql = true)
        @Override
        public String open(String account) {
            return "real";
        }

        @Activity(sql = true)
        @Transactional
        @Override
        public String close(String account) {
            return "real";
        }
    }

    @Workflow
    static class Audit implements WorkflowCode<String, String> {
        @Inject
        Accounts accounts;

        @Override
        public String run(String account, WorkflowContext wf) {
            return accounts.open(account) + " " + accounts.close(account);
        }
    }

    @Workflow
    static class AuditByInterface implements WorkflowCode<String, String> {
        @Inject
        Books books;

        @Override
        public String run(String account, WorkflowContext wf) {
            return books.open(account) + " " + books.close(account);
        }
    }

    static class Mocks {
        @Produces
        Accounts accounts() {
            return new Accounts() {
                @Override
                public String open(String account) {
                    return "opened";
                }

                @Override
                public String close(String account) {
                    return "closed";
                }
            };
        }
    }

    /** It repeats the annotations, as a subclass in production must. */
    @ApplicationScoped
    static class Subclass extends Accounts {
        @Activity(sql = true)
        @Override
        public String open(String account) {
            return "opened";
        }

        @Activity(sql = true)
        @Transactional
        @Override
        public String close(String account) {
            return "closed";
        }
    }

    @Alternative
    @Priority(1)
    @ApplicationScoped
    static class FakeBooks implements Books {
        @Override
        public String open(String account) {
            return "opened";
        }

        @Override
        public String close(String account) {
            return "closed";
        }
    }

    static class DatabaseDown {
        @Produces
        DataSource source() {
            return answering(DataSource.class, "", "");
        }
    }

    /** It names its product, and refuses all statements. */
    static class DatabaseUp {
        @Produces
        DataSource source() {
            DatabaseMetaData product = answering(DatabaseMetaData.class, "getDatabaseProductName", "PostgreSQL");
            return answering(DataSource.class, "getConnection", answering(Connection.class, "getMetaData", product));
        }
    }

    private static <T> T answering(Class<T> type, String name, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                Audit.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(answer, given);
                    }
                    if (method.getName().equals(name) || method.getName().equals("close")) {
                        return answer;
                    }
                    throw new SQLException("refused by the test");
                }));
    }

    private static void completes(Sim sim, Class<? extends WorkflowCode<String, String>> type) throws Exception {
        WorkflowHandle<String> run = sim.bean("n1", Workflows.class).start(type, "a", "a");
        assertEquals("opened closed", run.join(Duration.ofSeconds(10)));
        assertEquals(
                List.of("Accounts.open", "Accounts.close"),
                run.history().stream().map(HistoryEntry::name).toList());
    }

    @Nested
    @MusterTest(
            nodes = 1,
            beans = {Audit.class, Mocks.class},
            config = ONE_SHARD)
    class WithoutDataSource {
        @Test
        void aMockRuns(Sim sim) throws Exception {
            completes(sim, Audit.class);
        }
    }

    @Nested
    @MusterTest(
            nodes = 1,
            beans = {Audit.class, Subclass.class},
            config = {ONE_SHARD, "muster.sql.data-source=production"})
    class WithTheKeyOfProduction {
        @Test
        void aSubclassRuns(Sim sim) throws Exception {
            completes(sim, Audit.class);
        }
    }

    @Nested
    @MusterTest(
            nodes = 1,
            beans = {AuditByInterface.class, Accounts.class, FakeBooks.class, DatabaseDown.class},
            config = ONE_SHARD)
    class WithADatabaseThatIsDown {
        @Test
        void anAlternativeRuns(Sim sim) throws Exception {
            completes(sim, AuditByInterface.class);
        }
    }

    @Nested
    @MusterTest(
            nodes = 1,
            beans = {Audit.class, Mocks.class, DatabaseUp.class},
            config = ONE_SHARD)
    class WithADatabaseThatAnswers {
        @Test
        void aMockRunsAsAnSqlStep(Sim sim) {
            WorkflowHandle<String> run = sim.bean("n1", Workflows.class).start(Audit.class, "a", "a");
            sim.advance(Duration.ofSeconds(5));
            assertEquals(WorkflowState.RUNNING, run.describe().state());
            assertTrue(run.describe().waitingFor().contains("refused by the test"), run.describe()::toString);
        }
    }
}
