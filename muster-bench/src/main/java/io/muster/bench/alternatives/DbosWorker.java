package io.muster.bench.alternatives;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.workflow.Workflow;
import java.io.IOException;

/** Runs workflows in DBOS, each on the thread of its caller. */
public final class DbosWorker {
    private DbosWorker() {}

    /** The type of the proxy. */
    public interface Steps {
        int run(int input);
    }

    /** The workflow. */
    public record DurableSteps(DBOS dbos) implements Steps {
        @Override
        @Workflow
        public int run(int input) {
            int value = input;
            for (int i = 0; i < Worker.STEPS; i++) {
                int before = value;
                value = dbos.runStep(() -> before + 1, "step");
            }
            return value;
        }
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Worker worker = new Worker(args);
        // The defaults start no admin server and connect to no other service.
        DBOS dbos = new DBOS(DBOSConfig.defaults("benchmark").withDataSource(Postgres.pool(worker.port)));
        Steps steps = dbos.registerProxy(Steps.class, new DurableSteps(dbos));
        dbos.launch();
        worker.on(Load.WORKFLOW, _ -> Worker.check(steps.run(0) == Worker.STEPS));
        worker.serve();
    }
}
