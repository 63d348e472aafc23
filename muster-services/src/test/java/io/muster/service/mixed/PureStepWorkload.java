package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.service.Services;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lotteries that start in bulk. Their pure steps never return a value twice, yet each announces only its result. */
final class PureStepWorkload implements Workload {
    private static final int DRAWS = 4;

    interface Drum {
        String draw(String earlier) throws InterruptedException;

        void announce(String numbers) throws InterruptedException;
    }

    record Lottery(Drum drum) implements WorkflowCode<Boolean, String> {
        @Override
        public String run(Boolean sleeps, WorkflowContext wf) throws InterruptedException {
            String numbers = "";
            for (int i = 0; i < DRAWS; i++) {
                numbers = drum.draw(numbers);
            }
            numbers += wf.now();
            drum.announce(numbers);
            if (sleeps) {
                wf.sleep(Duration.ofMillis(1200));
            }
            return numbers;
        }
    }

    private final Tally tally;
    private final Set<String> lotteries = new TreeSet<>();
    private final Map<String, Integer> draws = new TreeMap<>();
    private final Map<String, Set<String>> announced = new TreeMap<>();

    PureStepWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("lottery: CREATED", "lottery: repeated finished steps");
    }

    @Override
    public void install(Services services) {
        WorkflowRegistry registry = services.workflowRegistry();
        Drum local = new Drum() {
            @Override
            public String draw(String earlier) throws InterruptedException {
                services.node().host().sleep(Duration.ofMillis(80));
                return earlier + draws.merge(registry.activityContext().workflowKey(), 1, Integer::sum) + ",";
            }

            @Override
            public void announce(String numbers) throws InterruptedException {
                announced
                        .computeIfAbsent(registry.activityContext().workflowKey(), _ -> new TreeSet<>())
                        .add(numbers);
                services.node().host().sleep(Duration.ofMillis(80));
            }
        };
        Drum drum = registry.activities(
                Drum.class, local, method -> ActivityOptions.DEFAULT.withPure(method.equals("draw")));
        registry.register(Lottery.class, WorkflowOptions.named("lottery"), () -> new Lottery(drum));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        Map<String, Boolean> inputs = new TreeMap<>(Map.of(id + "a", true, id + "b", false));
        lotteries.addAll(inputs.keySet());
        return services -> services.workflows().startAll(Lottery.class, inputs).forEach((key, outcome) -> {
            assertNotEquals(StartOutcome.CONFLICT, outcome, key);
            if (outcome == StartOutcome.CREATED) {
                tally.count("lottery: CREATED");
            }
        });
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        lotteries.clear();
    }

    @Override
    public boolean idle(Services services) {
        return services.workflows().counts().stream()
                .filter(count -> count.type().equals("lottery"))
                .allMatch(count -> count.state().closed() || count.state() == WorkflowState.PARKED);
    }

    @Override
    public void verify(Services services) {
        for (String key : lotteries) {
            var lottery = services.workflows().handle(Lottery.class, key);
            assertEquals(
                    Set.of(lottery.poll().orElseGet(() -> lottery.describe().toString())),
                    announced.get(key),
                    "the numbers of lottery " + key);
            if (draws.get(key) > DRAWS + 1) {
                tally.count("lottery: repeated finished steps");
            }
        }
    }

    @Override
    public void verifyGone(Services services) {
        lotteries.forEach(key -> assertEquals(
                Optional.empty(),
                services.workflows().handle(Lottery.class, key).find()));
    }
}
