package io.muster.bench;

import com.zaxxer.hikari.HikariDataSource;
import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.context.WorkflowOptions;
import dev.dbos.transact.workflow.Workflow;
import io.muster.testing.process.PostgresServer;

/** The workflow of {@link WorkflowBenchmark} in DBOS, on a PostgreSQL server of its own with fsync on. */
public final class DbosWorkflows implements WorkflowRunner {
    /** One for each caller and some for DBOS itself. Its default of 10 would limit the group commit. */
    private static final int CONNECTIONS = 70;

    private final HikariDataSource pool = new HikariDataSource();
    private final DBOS dbos;
    private final Steps steps;

    /** The workflow, as DBOS proxies it. */
    public interface Steps {
        /** Runs the steps. */
        int run(int first);
    }

    /** The code of the workflow. */
    public static final class StepsCode implements Steps {
        private final DBOS dbos;

        StepsCode(DBOS dbos) {
            this.dbos = dbos;
        }

        @Override
        @Workflow
        public int run(int first) {
            int value = first;
            for (int i = 0; i < STEPS; i++) {
                int previous = value;
                value = dbos.runStep(() -> previous + 1, "next");
            }
            return value;
        }
    }

    private DbosWorkflows(String jdbcUrl) {
        pool.setJdbcUrl(jdbcUrl);
        pool.setMaximumPoolSize(CONNECTIONS);
        // The defaults have no admin server, and no key for a connection to the vendor's service.
        dbos = new DBOS(DBOSConfig.defaults("benchmark").withDataSource(pool).withAppVersion("1"));
        steps = dbos.registerProxy(Steps.class, new StepsCode(dbos));
        dbos.launch();
    }

    /**
     * Runs the comparison.
     *
     * @param arguments as described for {@link WorkflowBenchmark}
     * @throws Exception if a workflow fails
     */
    public static void main(String[] arguments) throws Exception {
        if (Boolean.parseBoolean(System.getenv("DBOS__CLOUD"))) {
            throw new IllegalStateException(
                    "DBOS__CLOUD makes DBOS open an admin port and connect to its vendor: unset it");
        }
        PostgresServer database = PostgresServer.start();
        // The server is a process of its own, which must also end after Ctrl-C.
        Runtime.getRuntime().addShutdownHook(new Thread(database::close));
        WorkflowBenchmark.run(arguments, () -> new DbosWorkflows(database.jdbcUrl()));
    }

    @Override
    public String name() {
        return "DBOS";
    }

    /** A direct call runs on the caller's thread, which saves the hand-over of {@code startWorkflow}. */
    @Override
    public int run(String key) {
        var scope = new WorkflowOptions(key).setContext();
        try (scope) {
            return steps.run(0);
        }
    }

    @Override
    public void close() {
        dbos.close();
        pool.close();
    }
}
