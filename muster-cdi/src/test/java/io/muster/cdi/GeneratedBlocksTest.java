package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.IdempotencyConflictException;
import io.muster.cdi.KeyedInterceptor.Keyed;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.testing.scale.Timeouts;
import io.smallrye.mutiny.Uni;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random blocks are repeated with other branches, by other users and after a restart. No effect happens twice. */
@Tag("slow")
class GeneratedBlocksTest {
    private static final int REQUESTS = 120;
    private static final List<String> USERS = List.of("ann", "bob");
    private static final CompletionStage<Object> DONE = CompletableFuture.completedFuture(true);

    private Container container;
    private Services services;
    private Till till;

    private enum Kind {
        BEAN,
        STAGE,
        UNI,
        INTERCEPTED,
        BULK,
        COUNTER,
        LIST,
        QUEUE,
        TOPIC,
        ENTITY,
        JOB
    }

    /** How a write is nested in the block, or follows the step before it. */
    private enum Link {
        DIRECT,
        NESTED,
        AFTER_READ,
        ON_POOL,
        ON_THREAD,
        AFTER_PARTNER,
        AFTER_ALL_OF,
        IN_UNI,
        WITHOUT_KEY,
        OWN_KEY
    }

    private enum Form {
        BLOCKING,
        STAGE,
        UNI,
        INTERCEPTOR
    }

    private record Step(Kind kind, Link link) {
        boolean isCovered() {
            return link != Link.WITHOUT_KEY && link != Link.OWN_KEY;
        }
    }

    private record Request(int number, Form form, List<Step> steps) {
        String target(String user, int step) {
            return user + "-" + number + "-" + step;
        }
    }

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Moved {}

    /** Completes the stage of a write on another thread, as fault tolerance does. */
    @Moved
    @Interceptor
    @Priority(Interceptor.Priority.APPLICATION)
    public static class MovingInterceptor {
        @AroundInvoke
        @SuppressWarnings("FutureReturnValueIgnored") // it is the result of the call
        Object around(InvocationContext call) throws Exception {
            CompletionStage<?> stage = (CompletionStage<?>) call.proceed();
            return CompletableFuture.supplyAsync(stage.toCompletableFuture()::join, Thread::startVirtualThread);
        }
    }

    @ApplicationScoped
    public static class Front {
        @Keyed
        public CompletionStage<Object> handle(String key, Supplier<CompletionStage<Object>> work) {
            return work.get();
        }
    }

    @ApplicationScoped
    public static class Till {
        private final Map<String, Integer> counts = new TreeMap<>();

        @Replicated
        public int add(String target) {
            return counts.merge(target, 1, Integer::sum);
        }

        @Replicated
        public CompletionStage<Integer> addStage(String target) {
            return CompletableFuture.completedFuture(add(target));
        }

        @Moved
        @Replicated
        public CompletionStage<Integer> addMoved(String target) {
            return CompletableFuture.completedFuture(add(target));
        }

        @Replicated
        public Uni<Integer> addUni(String target) {
            return Uni.createFrom().item(add(target));
        }

        public int count(String target) {
            return counts.getOrDefault(target, 0);
        }

        public CompletionStage<Integer> read() {
            return CompletableFuture.completedFuture(counts.size());
        }

        public Uni<Integer> readUni() {
            return Uni.createFrom().item(counts.size());
        }
    }

    public interface Tally {
        @Rpc(persisted = true)
        int add(int amount);
    }

    record StoredTally(EntityContext context) implements Tally {
        @Override
        public int add(int amount) {
            int sum = context.state(Integer.class).orElse(0) + amount;
            context.save(sum);
            return sum;
        }
    }

    public static class Mail {
        public void send(String target) {}
    }

    @Test
    void noEffectOfARepeatedRequestHappensTwice(@TempDir Path directory) throws Exception {
        SplittableRandom random = new SplittableRandom(136);
        List<Request> requests = IntStream.range(0, REQUESTS)
                .mapToObj(number -> new Request(
                        number,
                        any(random, Form.values()),
                        IntStream.range(0, random.nextInt(4))
                                .mapToObj(step -> new Step(any(random, Kind.values()), any(random, Link.values())))
                                .toList()))
                .toList();
        try (Container first = start(directory)) {
            use(first);
            for (Request request : requests) {
                send(request, "ann", 0);
                send(request, "ann", 0);
                assertEquals(expected(request), effects(request, "ann"), request::toString);
            }
        }
        try (Container second = start(directory)) {
            use(second);
            for (Request request : requests) {
                send(request, "bob", 0);
                send(request, "bob", 0);
                assertEquals(expected(request), effects(request, "bob"), request::toString);
                for (String user : USERS) {
                    send(request, user, random.nextInt(2));
                    List<Long> effects = effects(request, user);
                    for (int i = 0; i < effects.size(); i++) {
                        assertTrue(
                                effects.get(i) <= 1 || request.steps().get(i).link() == Link.WITHOUT_KEY,
                                request + " " + effects);
                    }
                }
            }
        }
    }

    private static <T> T any(SplittableRandom random, T[] values) {
        return values[random.nextInt(values.length)];
    }

    private static Container start(Path directory) {
        return Container.with(
                Map.of(
                        "muster.data.dir", directory.toString(),
                        "muster.shards", "2",
                        "muster.services", "collections,topics,entities,workflows"),
                Till.class,
                Front.class,
                KeyedInterceptor.class,
                MovingInterceptor.class);
    }

    private void use(Container started) {
        container = started;
        till = container.get(Till.class);
        services = container.get(ServiceRuntime.class).services();
        services.jobs().register(new Mail(), "send", JobOptions.DEFAULT);
        services.entities()
                .register(EntityType.builder("tally", Tally.class, StoredTally::new)
                        .build());
    }

    /** Returns the effects of two equal attempts, each of which ends at the second write that the key covers. */
    private static List<Long> expected(Request request) {
        List<Long> counts = new ArrayList<>();
        int covered = 0;
        for (Step step : request.steps()) {
            covered += step.isCovered() ? 1 : 0;
            counts.add(covered > 1 ? 0L : step.link() == Link.WITHOUT_KEY ? 2L : 1L);
        }
        return counts;
    }

    /** Sends a request whose branches skip the steps before {@code from}. */
    private void send(Request request, String user, int from) throws Exception {
        String key = user + ":" + request.number();
        Supplier<CompletionStage<Object>> work = () -> {
            CompletionStage<Object> stage = till.read().thenApply(size -> size);
            for (int i = from; i < request.steps().size(); i++) {
                Step step = request.steps().get(i);
                String target = request.target(user, i);
                if (request.form() == Form.BLOCKING) {
                    stage.toCompletableFuture().join();
                    stage = run(step, target);
                } else {
                    stage = stage.thenCompose(done -> run(step, target));
                }
            }
            return stage;
        };
        try {
            CompletionStage<Object> answer = switch (request.form()) {
                case BLOCKING, STAGE -> CallOptions.key(key).call(work::get);
                case UNI ->
                    CallOptions.key(key)
                            .call(() -> Uni.createFrom().completionStage(work))
                            .subscribeAsCompletionStage();
                case INTERCEPTOR -> container.get(Front.class).handle(key, work);
            };
            answer.toCompletableFuture().get(Timeouts.scale(30), TimeUnit.SECONDS);
        } catch (ExecutionException | RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            boolean second = String.valueOf(cause.getMessage()).contains("covers one write");
            if (!second && !(cause instanceof IdempotencyConflictException)) {
                throw e;
            }
        }
    }

    private CompletionStage<Object> run(Step step, String target) {
        Supplier<CompletionStage<Object>> write = () -> write(step.kind(), target);
        return switch (step.link()) {
            case DIRECT -> write.get();
            case NESTED -> CallOptions.within(Timeouts.seconds(30)).call(write::get);
            case AFTER_READ -> till.read().thenCompose(size -> write.get());
            case ON_POOL -> till.read().thenComposeAsync(size -> write.get());
            case ON_THREAD -> till.read().thenComposeAsync(size -> write.get(), Thread::startVirtualThread);
            case AFTER_PARTNER ->
                till.read()
                        .thenCompose(size -> CompletableFuture.supplyAsync(
                                () -> size, CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS)))
                        .thenCompose(size -> write.get());
            case AFTER_ALL_OF ->
                CompletableFuture.allOf(till.read().toCompletableFuture()).thenCompose(done -> write.get());
            case IN_UNI ->
                till.readUni()
                        .chain(() -> Uni.createFrom().completionStage(write))
                        .subscribeAsCompletionStage();
            case WITHOUT_KEY -> CallOptions.withoutKey().call(() -> till.read().thenCompose(size -> write.get()));
            case OWN_KEY -> CallOptions.key(target).call(() -> till.read().thenCompose(size -> write.get()));
        };
    }

    private CompletionStage<Object> write(Kind kind, String target) {
        switch (kind) {
            case STAGE -> {
                return till.addStage(target).thenApply(count -> count);
            }
            case INTERCEPTED -> {
                return till.addMoved(target).thenApply(count -> count);
            }
            case UNI -> {
                return till.addUni(target).subscribeAsCompletionStage().thenApply(count -> count);
            }
            case BULK -> {
                return new Bulk().add(() -> till.add(target)).commitAsync().thenApply(results -> results);
            }
            case BEAN -> till.add(target);
            case COUNTER -> services.collections().counter(target).increment();
            case LIST -> services.collections().list(target, String.class).add("a");
            case QUEUE -> services.collections().queue(target, String.class).add("a");
            case TOPIC -> services.topics().durable(target, String.class).publish("a");
            case ENTITY -> services.entities().of(Tally.class).get(target).add(1);
            case JOB ->
                services.jobs()
                        .of(Mail::send)
                        .enqueue(
                                null,
                                target,
                                StartOptions.DEFAULT
                                        .withDelay(Duration.ofDays(1))
                                        .withAttribute("target", target));
        }
        return DONE;
    }

    private List<Long> effects(Request request, String user) {
        return IntStream.range(0, request.steps().size())
                .mapToObj(i -> count(request.steps().get(i).kind(), request.target(user, i)))
                .toList();
    }

    private long count(Kind kind, String target) {
        return switch (kind) {
            case BEAN, STAGE, UNI, INTERCEPTED, BULK -> till.count(target);
            case COUNTER -> services.collections().counter(target).get();
            case LIST -> services.collections().list(target, String.class).size();
            case QUEUE -> services.collections().queue(target, String.class).size();
            case TOPIC ->
                services.topics().durable(target, String.class).read(0, 10).size();
            case ENTITY -> services.entities().of(Tally.class).get(target).add(0);
            case JOB ->
                services.workflows()
                        .search(WorkflowSearch.ALL.withAttribute("target", target))
                        .executions()
                        .size();
        };
    }
}
