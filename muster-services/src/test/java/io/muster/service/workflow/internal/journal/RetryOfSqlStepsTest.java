package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A committed SQL step that was not undone, and to which a retry passes other arguments. */
@Tag("slow")
class RetryOfSqlStepsTest extends RetryFixture {
    private final JdbcDataSource database = new JdbcDataSource();

    public interface Shop {
        String reserve();

        void release();

        void book(String reservation) throws SQLException;

        void pay();
    }

    private final class Clerk implements Shop {
        private final ActivityContext context;

        Clerk(ActivityContext context) {
            this.context = context;
        }

        @Override
        public String reserve() {
            return context.key();
        }

        @Override
        public void release() {}

        @Override
        public void book(String reservation) throws SQLException {
            try (var insert = context.connection().createStatement()) {
                insert.execute("insert into bookings values (1)");
            }
        }

        @Override
        public void pay() {
            if (!partnerUp) {
                throw new WorkflowFailure("the partner is down");
            }
        }
    }

    private record Order(Shop shop) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) throws SQLException {
            String reservation = shop.reserve();
            wf.compensate(shop::release);
            shop.book(reservation);
            shop.pay();
            return "done";
        }
    }

    private static int bookings(Connection connection) throws SQLException {
        try (var query = connection.createStatement();
                var row = query.executeQuery("select count(*) from bookings")) {
            row.next();
            return row.getInt(1);
        }
    }

    @Test
    void itParksTheExecutionAndRunsAgainOnlyAnew() throws Exception {
        retryWithOtherArguments(false);
    }

    @Test
    void itIsAlsoParkedAfterItsRowWasSwept() throws Exception {
        retryWithOtherArguments(true);
    }

    private void retryWithOtherArguments(boolean swept) throws Exception {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        deployment = services -> {
            services.useDataSource(database);
            WorkflowRegistry registry = services.workflowRegistry();
            Shop shop = registry.activities(
                    Shop.class,
                    new Clerk(registry.activityContext()),
                    method -> ActivityOptions.DEFAULT.withSql(method.equals("book")));
            registry.register(Order.class, WorkflowOptions.named("order"), () -> new Order(shop));
        };
        try (Connection connection = database.getConnection();
                var create = connection.createStatement()) {
            create.execute("create table bookings (id int)");
            WorkflowHandle<String> run = open().start(Order.class, "o", "");
            reach(run, WorkflowState.FAILED);
            if (swept) {
                create.execute("delete from muster_effect");
            }
            partnerUp = true;
            run.retry();
            String failure = reach(run, WorkflowState.PARKED).failure();
            assertTrue(failure.contains("MUSTER-0870"), failure);
            assertEquals(1, bookings(connection));
            run.retryAnew(1);
            assertEquals("done", run.join(LIMIT));
            assertEquals(2, bookings(connection));
        }
    }
}
