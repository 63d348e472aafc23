package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Replayable;
import io.muster.cdi.CallOptions;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.Replicated;
import io.muster.lite.IdempotentWritesTest.Account;
import io.muster.lite.KeyedBlocksTest.Till;
import io.muster.lite.WritingObserversTest.Mailer;
import io.muster.service.collection.IdSequence;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.Workflows;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.POST;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RecursiveTask;
import java.util.stream.Stream;
import org.eclipse.microprofile.faulttolerance.Asynchronous;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The deployment refuses a write that escapes the key of its request, to another thread or under a drawn key. */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // the methods are only analyzed
class EscapingWritesTest {
    @ApplicationScoped
    public static class Helper {
        @Inject
        Till till;

        public void inBackground(Runnable task) {
            ForkJoinPool.commonPool().execute(task);
        }

        public CompletionStage<Integer> quote() {
            return CompletableFuture.supplyAsync(() -> 1);
        }

        public CompletionStage<Integer> paid() {
            return till.paid();
        }

        void onOrder(@ObservesAsync Order order) {
            till.pay();
        }

        void onStamped(@ObservesAsync Stamped order) {
            CallOptions.key(order.number()).run(till::pay);
        }

        @Asynchronous
        public CompletionStage<Integer> pay() {
            return CompletableFuture.completedFuture(till.pay());
        }

        @Asynchronous
        public CompletionStage<Integer> price() {
            return CompletableFuture.completedFuture(1);
        }
    }

    @ApplicationScoped
    @IdempotentWrite
    public static class Threads {
        final ExecutorService pool = ForkJoinPool.commonPool();

        @Inject
        Till till;

        @Inject
        Helper helper;

        @Inject
        @Named("names")
        ReplicatedMap<String, String> names;

        @Inject
        @Named("lines")
        ReplicatedQueue<String> lines;

        @Inject
        Event<Order> orders;

        @POST
        public void event() {
            orders.fireAsync(new Order());
        }

        @POST
        public void submit() {
            pool.submit(() -> till.pay());
        }

        @POST
        public void invokeAll() throws InterruptedException {
            pool.invokeAll(List.<Callable<Integer>>of(() -> till.pay()));
        }

        @POST
        public void completionService() {
            new ExecutorCompletionService<Integer>(pool).submit(till::pay);
        }

        @POST
        public void futureTask() {
            pool.execute(new FutureTask<>(till::pay));
        }

        @POST
        public void forkJoin() {
            new RecursiveTask<Integer>() {
                private static final long serialVersionUID = 1L;

                @Override
                protected Integer compute() {
                    return till.pay();
                }
            }.fork();
        }

        @POST
        public void thread() {
            new Thread(till::pay).start();
        }

        @POST
        public void unstarted() {
            Thread.ofVirtual().unstarted(till::pay).start();
        }

        @POST
        public void subclass() {
            new Thread() {
                @Override
                public void run() {
                    till.pay();
                }
            }.start();
        }

        @POST
        public void timer() {
            TimerTask task = new TimerTask() {
                @Override
                public void run() {
                    till.pay();
                }
            };
            new Timer().schedule(task, 1);
        }

        @POST
        public void parallel(List<String> items) {
            items.parallelStream().forEach(item -> till.pay());
        }

        @POST
        public void afterCompleted() {
            CompletableFuture.completedFuture(1).thenApplyAsync(price -> till.pay());
        }

        @POST
        public void afterVariable() {
            CompletableFuture<Integer> price = CompletableFuture.supplyAsync(() -> 1);
            price.thenApply(each -> till.pay());
        }

        @POST
        public void afterAll() {
            CompletableFuture.allOf(CompletableFuture.supplyAsync(() -> 1)).thenRun(till::pay);
        }

        @POST
        public void afterHelper() {
            helper.quote().thenApply(price -> till.pay());
        }

        @POST
        public void afterAsynchronous() {
            helper.price().thenApply(price -> till.pay());
        }

        @POST
        public void inHelper() {
            helper.inBackground(till::pay);
        }

        @POST
        public void inAsynchronous() {
            helper.pay();
        }

        @POST
        public void asMap() {
            Map<String, String> map = names;
            pool.execute(() -> map.put("a", "b"));
        }

        @POST
        public void poll() {
            pool.submit(() -> lines.poll(Duration.ZERO));
        }

        @POST
        public Uni<Integer> backOff() {
            return Uni.createFrom()
                    .deferred(() -> till.payUni())
                    .onFailure()
                    .retry()
                    .withBackOff(Duration.ofSeconds(1))
                    .atMost(2);
        }
    }

    @ApplicationScoped
    @IdempotentWrite
    public static class Drawn {
        @Inject
        Till till;

        @Inject
        Workflows workflows;

        @Inject
        Jobs jobs;

        @Inject
        ClusterEntities entities;

        @Inject
        @Named("ids")
        IdSequence ids;

        @Inject
        @Named("points")
        ReplicatedCounter points;

        @POST
        public void workflow(Class<? extends WorkflowCode<String, String>> type) {
            workflows.start(type, UUID.randomUUID().toString(), "input");
        }

        @POST
        public void workflows(Class<? extends WorkflowCode<String, String>> type) {
            workflows.startAll(type, Map.of(new Order().id, "input"));
        }

        @POST
        public void job() {
            jobs.<Mailer, String>of(Mailer::send).enqueue("mail/" + ids.next(), "text", StartOptions.DEFAULT);
        }

        @POST
        public void jobs(List<String> texts) {
            jobs.<Mailer, String>of(Mailer::send)
                    .enqueueAll(texts, text -> new Order().id, text -> StartOptions.DEFAULT);
        }

        @POST
        public void counter() {
            points.add(1, Long.toString(System.nanoTime()));
        }

        @POST
        public void entity() {
            entities.of(Account.class).get(new Order().id).deposit(1);
        }

        @POST
        public void block() {
            CallOptions.key(new Order().id).run(till::pay);
        }
    }

    static final class Order {
        final String id = UUID.randomUUID().toString();
    }

    record Stamped(String number, Instant received) {}

    @ApplicationScoped
    public static class Outbound {
        @Inject
        Jobs jobs;

        @Replicated
        public void send() {
            jobs.<Mailer, String>of(Mailer::send)
                    .enqueue(Replayable.randomUUID().toString(), "text", StartOptions.DEFAULT);
        }
    }

    @ApplicationScoped
    @IdempotentWrite
    public static class Sound {
        @Inject
        Till till;

        @Inject
        Helper helper;

        @Inject
        Outbound outbound;

        @Inject
        Workflows workflows;

        @Inject
        @Named("points")
        ReplicatedCounter points;

        @Inject
        Event<Stamped> orders;

        @POST
        public void event(String number) {
            orders.fireAsync(new Stamped(number, Instant.EPOCH));
        }

        @POST
        public void orderNumber(Class<? extends WorkflowCode<Stamped, String>> type, String number, Instant due) {
            Stamped order = new Stamped(number, Instant.now());
            if (order.received().isBefore(due)) {
                String key = "order/" + order.number();
                workflows.start(type, key, order);
            }
        }

        @POST
        public void drawnInWrite() {
            outbound.send();
        }

        @POST
        public void exempt() {
            CallOptions.withoutKey().run(() -> points.add(1, new Order().id));
        }

        @POST
        public void ownKeyOnOtherThread(String number) {
            helper.inBackground(() -> points.add(1, number));
        }

        @POST
        public void sequential(List<String> items) {
            items.stream().limit(1).forEach(item -> till.pay());
        }

        @POST
        public void afterOwnStage() {
            CompletionStage<Integer> paid = helper.paid();
            paid.thenCombineAsync(helper.quote(), (before, price) -> till.pay());
        }

        @POST
        public void afterCompleted() {
            CompletableFuture.completedFuture(1).thenApply(price -> till.pay());
        }

        @POST
        public Uni<Integer> retry() {
            return Uni.createFrom()
                    .deferred(() -> till.payUni())
                    .onFailure()
                    .retry()
                    .atMost(2);
        }

        public void noRequest() {
            CallOptions.key(new Order().id).run(till::pay);
        }
    }

    private static List<String> findings(Class<?> resource) {
        return heads("error", Till.class, Helper.class, Mailer.class, Outbound.class, resource).stream()
                .sorted()
                .toList();
    }

    private static void assertAllRefused(String code, Class<?> resource) {
        assertEquals(
                Stream.of(resource.getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(POST.class))
                        .map(Method::getName)
                        .map(name -> "error " + code + " " + resource.getSimpleName() + "." + name)
                        .sorted()
                        .toList(),
                findings(resource));
    }

    @Test
    void aWriteOnAnotherThreadIsRefused() {
        assertAllRefused("MUSTER-1156", Threads.class);
    }

    @Test
    void aKeyThatDiffersAtEachRepetitionIsRefused() {
        assertAllRefused("MUSTER-1161", Drawn.class);
    }

    @Test
    void otherRequestsAreDeployed() {
        assertEquals(List.of(), findings(Sound.class));
    }
}
