package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterException;
import io.muster.cdi.Bulk;
import io.muster.cdi.CallOptions;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.KeyedInterceptor;
import io.muster.cdi.KeyedInterceptor.Keyed;
import io.muster.cdi.Replicated;
import io.muster.service.collection.ReplicatedCounter;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The deployment refuses the block of a key that certainly writes twice, or where the key cannot follow. */
@Tag("slow")
class KeyedBlocksTest {
    @ApplicationScoped
    public static class Till {
        private int paid;

        @Replicated
        public int pay() {
            return ++paid;
        }

        @Replicated
        public CompletionStage<Integer> payLater() {
            return CompletableFuture.completedFuture(++paid);
        }

        @Replicated
        public Uni<Integer> payUni() {
            return Uni.createFrom().item(++paid);
        }

        public CompletionStage<Integer> paid() {
            return CompletableFuture.completedFuture(paid);
        }
    }

    @ApplicationScoped
    public static class Twice {
        @Inject
        Till till;

        @Inject
        @Named("points")
        ReplicatedCounter points;

        public void direct(String key) {
            CallOptions.key(key).run(() -> {
                till.pay();
                till.pay();
            });
        }

        public CompletionStage<Integer> chained(String key) {
            return CallOptions.key(key).call(() -> till.payLater().thenCompose(paid -> till.payLater()));
        }

        public Uni<Integer> uni(String key) {
            return CallOptions.key(key).call(() -> till.payUni().chain(() -> till.payUni()));
        }

        public void nested(String key) {
            CallOptions options = CallOptions.key(key).timeout(Duration.ofSeconds(1));
            options.run(() -> {
                helper();
                CallOptions.within(Duration.ofSeconds(1)).run(till::pay);
            });
        }

        private void helper() {
            till.pay();
        }

        public void service(String key) {
            CallOptions.key(key).run(() -> points.add(till.pay()));
        }

        @Keyed
        public void wrapped(String key) {
            points.add(till.pay());
        }
    }

    @ApplicationScoped
    public static class Beyond {
        @Inject
        Till till;

        public CompletionStage<Integer> pool(String key) {
            return CallOptions.key(key).call(() -> CompletableFuture.supplyAsync(() -> till.pay()));
        }

        public void executor(String key, Executor executor) {
            CallOptions.key(key).run(() -> executor.execute(till::pay));
        }

        public CompletionStage<Integer> partner(String key, HttpClient client, HttpRequest request) {
            return CallOptions.key(key)
                    .call(() -> client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                            .thenApply(HttpResponse::body)
                            .thenCompose(body -> till.payLater()));
        }

        public Uni<Integer> uni(String key, Executor executor) {
            return CallOptions.key(key)
                    .call(() -> Uni.createFrom().voidItem().emitOn(executor).chain(() -> till.payUni()));
        }
    }

    @ApplicationScoped
    public static class Sound {
        @Inject
        Till till;

        @Inject
        @Named("points")
        ReplicatedCounter points;

        public void either(String key, boolean first) {
            CallOptions.key(key).run(() -> {
                if (first) {
                    till.pay();
                } else {
                    points.increment();
                }
            });
        }

        public int again(String key) {
            return CallOptions.key(key).call(() -> {
                try {
                    return till.pay();
                } catch (MusterException e) {
                    return till.pay();
                }
            });
        }

        public void exempt(String key) {
            CallOptions.key(key).run(() -> {
                till.pay();
                CallOptions.withoutKey().run(till::pay);
                CallOptions.key(key + "+").run(till::pay);
                points.add(1, key);
            });
        }

        public void bulk(String key) {
            CallOptions.key(key)
                    .run(() -> new Bulk().add(till::pay).add(till::pay).commit());
        }

        public void unkeyed() {
            CallOptions.within(Duration.ofSeconds(1)).run(() -> points.add(till.pay()));
        }

        public CompletionStage<Integer> afterRead(String key, Executor executor) {
            return CallOptions.key(key).call(() -> till.paid().thenComposeAsync(paid -> till.payLater(), executor));
        }

        public CompletionStage<Integer> keyInside(String key) {
            return CompletableFuture.supplyAsync(() -> CallOptions.key(key).call(till::pay));
        }

        public int waits(String key) {
            return CallOptions.key(key)
                    .call(() -> CompletableFuture.supplyAsync(() -> 1).join() + till.pay());
        }

        @Keyed
        public void wrapped(String key) {
            till.pay();
        }

        @DeterminismReviewed("MUSTER-1155: shows the refusal of the second write")
        public void reviewed(String key) {
            CallOptions.key(key).run(() -> points.add(till.pay()));
        }
    }

    private static List<String> findings(Class<?> caller) {
        return heads("error", Till.class, KeyedInterceptor.class, caller).stream()
                .sorted()
                .toList();
    }

    @Test
    void aBlockThatCertainlyWritesTwiceIsRefused() {
        assertEquals(
                Stream.of("chained", "direct", "nested", "service", "uni", "wrapped")
                        .map(method -> "error MUSTER-1155 Twice." + method)
                        .toList(),
                findings(Twice.class));
    }

    @Test
    void aWriteThatTheKeyCannotReachIsRefused() {
        assertEquals(
                Stream.of("executor", "partner", "pool", "uni")
                        .map(method -> "error MUSTER-1156 Beyond." + method)
                        .toList(),
                findings(Beyond.class));
    }

    @Test
    void aBlockWithOneWriteIsDeployed() {
        assertEquals(List.of(), findings(Sound.class));
    }
}
