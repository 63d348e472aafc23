package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.Services;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.schedule.Schedule;
import io.muster.service.sharding.internal.Suspects;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Work whose partner is down for a random selection of kinds. What stays blocked is listed within one or two minutes
 * of the last fault, and leaves the list when it moves. Nothing else is listed.
 */
final class BlockedWorkload implements Workload {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Set<Work> HANGING = Set.of(Work.HANGING_JOB, Work.HANGING_CALL);
    private static final ActivityOptions RETRIED =
            ActivityOptions.DEFAULT.withRetries(1000).withBackoff(Backoff.CONSTANT, Duration.ofSeconds(2));

    /** A kind of work, and the subject under which it is listed. */
    private enum Work {
        FAILING_JOB("job:refused"),
        HANGING_JOB("job:unanswered"),
        FAILING_STEP("delivery"),
        HANGING_CALL("entity scale"),
        CONSUMER("consumer parcels/printer"),
        SCHEDULE("schedule pickup"),
        SLOW_FAILURE(Holders.SLOW),
        HELD_QUEUE(Holders.QUEUE),
        HELD_SCHEDULE(Holders.SCHEDULE),
        HELD_LOCK(Holders.LOCK);

        private final String subject;

        Work(String subject) {
            this.subject = subject;
        }
    }

    interface Carrier {
        void book();
    }

    interface Scale {
        @Rpc(persisted = true)
        void weigh() throws InterruptedException;
    }

    record Delivery(Carrier carrier) implements WorkflowCode<String, String> {
        @Override
        public String run(String parcel, WorkflowContext wf) {
            carrier.book();
            return parcel;
        }
    }

    /** The jobs. */
    public class Partner {
        private final Host host;

        Partner(Host host) {
            this.host = host;
        }

        public void refused(String parcel) {
            refuse(Work.FAILING_JOB);
        }

        public void unanswered(String parcel) throws InterruptedException {
            hang(Work.HANGING_JOB, host);
        }
    }

    private final Tally tally;
    private final Set<Work> blocked = EnumSet.noneOf(Work.class);
    private final Map<String, List<AutoCloseable>> registrations = new TreeMap<>();
    private final Holders holders =
            new Holders(subject -> blocked.stream().anyMatch(work -> work.subject.equals(subject)));
    private MixedCluster cluster;
    private boolean drawn;

    BlockedWorkload(Tally tally) {
        this.tally = tally;
    }

    private void refuse(Work work) {
        if (blocked.contains(work)) {
            throw new IllegalStateException("502");
        }
    }

    private void hang(Work work, Host host) throws InterruptedException {
        while (blocked.contains(work)) {
            host.sleep(Duration.ofSeconds(1));
        }
    }

    @Override
    public List<String> outcomes() {
        return Stream.of(Work.values()).map(work -> "blocked: " + work).toList();
    }

    @Override
    public Map<String, String> configuration() {
        return Holders.CONFIGURATION;
    }

    @Override
    public void install(Services services) {
        holders.install(services);
        Host host = services.node().host();
        for (String job : List.of("refused", "unanswered")) {
            services.jobs()
                    .register(
                            new Partner(host),
                            job,
                            JobOptions.DEFAULT.withName(job).withAttempts(RETRIED));
        }
        WorkflowRegistry registry = services.workflowRegistry();
        Carrier carrier = registry.activities(Carrier.class, () -> refuse(Work.FAILING_STEP), method -> RETRIED);
        registry.register(Delivery.class, WorkflowOptions.named("delivery"), () -> new Delivery(carrier));
        services.entities()
                .register(EntityType.<Scale>builder("scale", Scale.class, self -> () -> hang(Work.HANGING_CALL, host))
                        .build());
        registrations.put(
                services.node().id(),
                List.of(
                        parcels(services).consume("printer", message -> refuse(Work.CONSUMER)),
                        services.schedules()
                                .register(
                                        "pickup",
                                        Schedule.every(Duration.ofSeconds(5)),
                                        run -> refuse(Work.SCHEDULE))));
    }

    private static DurableTopic<String> parcels(Services services) {
        return services.topics().durable("parcels", String.class);
    }

    @Override
    public void prepare(MixedCluster started) {
        cluster = started;
        holders.prepare(cluster.on("n1"));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        if (!drawn) {
            drawn = true;
            Stream.of(Work.values()).filter(work -> random.nextBoolean()).forEach(blocked::add);
        }
        return services -> {
            services.jobs().of(Partner::refused).enqueue(id, id, StartOptions.DEFAULT);
            services.jobs().of(Partner::unanswered).enqueue(id, id, StartOptions.DEFAULT);
            services.workflows().start(Delivery.class, id, id);
            services.entities().of(Scale.class).ref(id).tell(Scale::weigh);
            parcels(services).publish(id);
            holders.send(services, id);
        };
    }

    /** Returns the subjects of the stuck work in a cluster. */
    static Set<String> listed(Services services) {
        return services.unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.is(ProblemKind.STUCK_WORK))
                .map(Problem::subject)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void verify(Services services) {
        holders.release(services);
        if (blocked.contains(Work.HELD_LOCK)) {
            holders.blockLock(services, cluster.on(cluster.clients().getFirst()));
        }
        awaitListed(services, Set.of());
        blocked.forEach(work -> tally.count("blocked: " + work));
        for (Work work : List.copyOf(blocked)) {
            Set<Work> moving = Set.of(work);
            if (HANGING.contains(work)
                    && cluster.running().stream().map(cluster::on).anyMatch(Suspects::runOn)) {
                // A node runs only one piece of work that has lived through three crashes, so all long work must end.
                moving = HANGING;
                holders.cancelExports(services);
            }
            blocked.removeAll(moving);
            holders.release(services);
            awaitListed(services, moving.stream().map(each -> each.subject).collect(Collectors.toSet()));
        }
    }

    /** Waits until the list has exactly the blocked work. Meanwhile it may also have the work that has just moved. */
    private void awaitListed(Services services, Set<String> leaving) {
        Set<String> expected = blocked.stream().map(work -> work.subject).collect(Collectors.toSet());
        Duration end = cluster.sim().now().plus(MINUTE);
        for (Set<String> found = listed(services); !found.equals(expected); found = listed(services)) {
            String finding = "blocked: " + expected + ", listed: " + found;
            assertTrue(found.stream().allMatch(each -> expected.contains(each) || leaving.contains(each)), finding);
            // Slow failures take two timeouts to show, and holders are examined only every few seconds.
            boolean onlySlow = expected.containsAll(found)
                    && expected.stream()
                            .filter(Predicate.not(found::contains))
                            .allMatch(Set.of(Holders.SLOW, Holders.QUEUE, Holders.SCHEDULE)::contains);
            assertTrue(cluster.sim().now().compareTo(onlySlow ? end.plus(MINUTE) : end) < 0, "too late, " + finding);
            cluster.sim().runFor(Duration.ofSeconds(2));
        }
    }

    @Override
    public void retire(Services services) throws Exception {
        holders.retire(services);
        for (List<AutoCloseable> ofNode : registrations.values()) {
            for (AutoCloseable registration : ofNode) {
                registration.close();
            }
        }
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), parcels(services).read(0, 1000), "messages after their retention");
        services.topics().delete("parcels");
    }
}
