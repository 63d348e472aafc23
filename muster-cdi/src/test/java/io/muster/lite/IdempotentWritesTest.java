package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.CallOptions;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.Replicated;
import io.muster.lite.KeyedBlocksTest.Till;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.Rpc;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The deployment refuses an {@link IdempotentWrite} that cannot keep its promise. */
@Tag("slow")
class IdempotentWritesTest {
    @ApplicationScoped
    public static class Wrong {
        @Inject
        Till till;

        @POST
        @IdempotentWrite
        public void twice() {
            till.pay();
            till.pay();
        }

        @POST
        @IdempotentWrite
        public CompletionStage<Integer> pool() {
            return CompletableFuture.supplyAsync(() -> till.pay());
        }

        @POST
        @IdempotentWrite
        public CompletionStage<String> reads() {
            return till.paid().thenApply(paid -> "paid " + paid);
        }

        @IdempotentWrite
        public void helper() {
            till.pay();
        }

        @Path("part")
        @IdempotentWrite
        public Object locator() {
            return till.pay();
        }
    }

    @ApplicationScoped
    @IdempotentWrite
    public static class NoResource {
        public void run() {}
    }

    public interface Api {
        @POST
        @IdempotentWrite
        void pay();
    }

    @ApplicationScoped
    public static class Implementation implements Api {
        @Override
        public void pay() {}
    }

    @ApplicationScoped
    public static class Counter {
        private int count;

        @POST
        @Replicated
        @IdempotentWrite
        public int add() {
            return ++count;
        }

        @GET
        @IdempotentWrite
        public int count() {
            return count;
        }
    }

    @ApplicationScoped
    @IdempotentWrite
    public static class OnlyServices {
        @Inject
        @Named("points")
        ReplicatedCounter points;

        @POST
        public void twice() {
            points.add(points.increment());
        }

        @POST
        @IdempotentWrite
        public long reads() {
            return points.get();
        }

        @GET
        public long skipped() {
            return points.get();
        }

        @Path("covered")
        public Sound covered() {
            return new Sound();
        }

        @Path("uncovered")
        public Till uncovered() {
            return new Till();
        }

        public void noRequest() {
            points.add(points.increment());
        }
    }

    public interface Account {
        @Rpc(persisted = true)
        int deposit(int cents);
    }

    @ApplicationScoped
    @IdempotentWrite
    public static class Transfers {
        @Inject
        ClusterEntities entities;

        @Inject
        @Named("totals")
        ReplicatedMap<String, Integer> totals;

        @POST
        public void calls() {
            entities.of(Account.class).get("a").deposit(-1);
            entities.of(Account.class).get("b").deposit(1);
        }

        @POST
        public void tellAndMerge() {
            entities.of(Account.class).ref("a").tell(account -> account.deposit(1));
            totals.merge("a", 1, Integer::sum);
        }

        @POST
        public void ownKeys(String order) {
            entities.of(Account.class).ref("a").key(order).client().deposit(-1);
            entities.of(Account.class).ref("b").key(order).client().deposit(1);
        }
    }

    public interface Payments {
        @POST
        void inherited();
    }

    @ApplicationScoped
    public static class Sound implements Payments {
        @Inject
        Till till;

        @Inject
        @Named("names")
        ReplicatedMap<String, String> names;

        @Inject
        Event<String> orders;

        @Override
        @IdempotentWrite
        public void inherited() {
            till.pay();
            CallOptions.withoutKey().run(till::pay);
        }

        @POST
        @IdempotentWrite
        public void reference(List<String> items) {
            items.stream()
                    .findFirst()
                    .ifPresent(item -> CallOptions.optionalKey(null).run(till::pay));
        }

        @POST
        @IdempotentWrite
        public void asMap(String name) {
            Map<String, String> map = names;
            map.put(name, name);
        }

        @POST
        @IdempotentWrite
        public void observed(String name) {
            orders.fire(name);
        }
    }

    private static List<String> findings(Class<?>... beans) {
        return heads("error", beans).stream()
                .map(head -> head.replace("error MUSTER-", ""))
                .sorted()
                .toList();
    }

    @Test
    void aMethodThatDoesNotWriteOnceIsRefused() {
        assertEquals(
                List.of(
                        "1155 Wrong.twice",
                        "1156 Wrong.pool",
                        "1157 Counter.count",
                        "1157 Wrong.reads",
                        "1158 Implementation.pay",
                        "1158 NoResource",
                        "1158 Wrong.helper",
                        "1158 Wrong.locator"),
                findings(Till.class, Wrong.class, NoResource.class, Implementation.class, Counter.class));
    }

    @Test
    void anApplicationWithoutReplicatedBeansIsChecked() {
        assertEquals(
                List.of("1155 OnlyServices.twice", "1157 OnlyServices.reads", "1158 OnlyServices.uncovered"),
                findings(OnlyServices.class));
    }

    @Test
    void theCallsOfEntitiesCountUnlessTheyMayHaveKeys() {
        assertEquals(List.of("1155 Transfers.calls", "1155 Transfers.tellAndMerge"), findings(Transfers.class));
    }

    @Test
    void aMethodThatMayWriteIsDeployed() {
        assertEquals(List.of(), findings(Till.class, Sound.class));
    }
}
