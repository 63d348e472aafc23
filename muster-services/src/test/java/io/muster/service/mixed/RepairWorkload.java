package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ServiceException;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;

/**
 * Imports that fail once and are retried by an operator. Each stores checkpoints, publishes its stage, and numbers the
 * requests that it answers.
 */
final class RepairWorkload implements Workload {
    private static final int ROWS = 3;
    private static final int QUESTIONS = 2;
    private static final Duration WAIT = Duration.ofSeconds(5);

    interface Imports {
        void open(String key);

        void close(String key);

        void load(String key) throws InterruptedException;
    }

    record Import(Imports imports) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) throws InterruptedException {
            StringBuilder asked = new StringBuilder();
            for (int number = 1; number <= QUESTIONS; number++) {
                var question = wf.receiveRequest("ask", String.class);
                asked.append(question.value());
                question.answer(number);
                wf.publish("answered", number);
            }
            imports.open(wf.key());
            wf.compensate(() -> imports.close(wf.key()));
            imports.load(wf.key());
            return asked.toString();
        }
    }

    private final Keys keys;
    private final Tally tally;
    // By the key of each execution.
    private final Map<String, Set<String>> answers = new TreeMap<>();
    private final Map<String, Set<String>> opened = new TreeMap<>();
    private final Map<String, Set<String>> closed = new TreeMap<>();
    private final Set<String> repaired = new TreeSet<>();
    /** The latest checkpoint that was confirmed, by the key of its step. */
    private final Map<String, Integer> confirmed = new TreeMap<>();

    private final List<String> violations = new ArrayList<>();

    RepairWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("repair: retried", "repair: request repeated", "repair: continued from a checkpoint");
    }

    @Override
    public void install(Services services) {
        WorkflowRegistry registry = services.workflowRegistry();
        ActivityContext context = registry.activityContext();
        Imports code = new Imports() {
            @Override
            public void open(String key) {
                opened.computeIfAbsent(key, first -> new TreeSet<>()).add(context.key());
            }

            @Override
            public void close(String key) {
                closed.computeIfAbsent(key, first -> new TreeSet<>()).add(context.key());
            }

            @Override
            public void load(String key) throws InterruptedException {
                loadRows(services, key);
            }
        };
        ActivityOptions options = ActivityOptions.DEFAULT
                .withRetries(1)
                .withBackoff(Backoff.CONSTANT, Duration.ofMillis(200))
                .withJitter(0.5);
        Imports imports = registry.activities(Imports.class, code, method -> options);
        registry.register(Import.class, WorkflowOptions.named("import"), () -> new Import(imports));
    }

    private void loadRows(Services services, String key) throws InterruptedException {
        ActivityContext context = services.workflowRegistry().activityContext();
        int row = context.checkpoint(Integer.class).orElse(0);
        // A former leader may still begin an attempt, but it cannot store anything.
        boolean behind = row < confirmed.getOrDefault(context.key(), 0);
        if (row > 0) {
            tally.count("repair: continued from a checkpoint");
        }
        for (; row < ROWS; row++) {
            services.node().host().sleep(Duration.ofMillis(50));
            context.heartbeat(row + 1);
            if (behind) {
                violations.add(key + " has lost a checkpoint");
            }
            confirmed.merge(context.key(), row + 1, Math::max);
        }
        if (!repaired.contains(key)) {
            throw new IllegalStateException("the partner is down");
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        answers.put(id, new TreeSet<>());
        return services -> {
            StartOptions options = StartOptions.DEFAULT.withAttribute("request", id);
            WorkflowHandle<String> run = services.workflows().start(Import.class, id, "", options);
            for (int number = 1; number <= QUESTIONS; number++) {
                ask(run, "q" + number);
            }
            while (!run.await(WAIT).state().closed()) {
                tally.count("repair: slow");
            }
            if (run.details().retries() == 0) {
                repaired.add(id);
                retry(run);
            }
        };
    }

    private void ask(WorkflowHandle<String> run, String question) throws InterruptedException {
        while (true) {
            try {
                int answer = run.request("ask", question, Integer.class, keys.of(question), WAIT);
                if (!answers.get(run.key()).add(question + "=" + answer)) {
                    tally.count("repair: request repeated");
                }
                return;
            } catch (TimeoutException e) {
                tally.count("repair: slow");
            }
        }
    }

    private static void retry(WorkflowHandle<String> run) {
        try {
            run.retry();
        } catch (ServiceException e) {
            // The retry of an earlier attempt of this request has been applied late.
            if (e.reason() != ServiceException.Reason.CONFLICT) {
                throw e;
            }
        }
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        answers.clear();
        confirmed.clear();
    }

    @Override
    public boolean idle(Services services) {
        List<WorkflowInfo> imports = services.workflows()
                .search(WorkflowSearch.ALL.withType("import").withLimit(1000))
                .executions();
        // The imports from before a recovery have lost their clients.
        imports.stream()
                .filter(info -> !answers.containsKey(info.key()))
                .forEach(info -> WorkflowWorkload.cancel(services.workflows().handle(Import.class, info.key()), info));
        return imports.stream().allMatch(info -> info.state().closed() || info.state() == WorkflowState.PARKED);
    }

    @Override
    public void verify(Services services) {
        assertEquals(List.of(), violations);
        answers.forEach((id, got) -> {
            WorkflowHandle<String> run = services.workflows().handle(Import.class, id);
            assertEquals(Set.of("q1=1", "q2=2"), got, "the answers of import " + id);
            assertEquals(Optional.of("q1q2"), run.poll(), "the requests that import " + id + " has received");
            assertEquals(Optional.of(QUESTIONS), run.published("answered", Integer.class), id);
            assertEquals(
                    List.of(2, 1),
                    List.of(opened.get(id).size(), closed.get(id).size()),
                    "the effects of import " + id);
            assertEquals(
                    List.of(run.describe()),
                    services.workflows()
                            .search(WorkflowSearch.ALL.withAttribute("request", id))
                            .executions());
            tally.count("repair: retried");
        });
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), services.workflows().counts(), "executions after their retention");
    }
}
