package io.muster.bench;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.spi.CommandHandler;
import io.muster.testing.files.Directories;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Measures one node that holds a day of idempotency keys, of writes to a group and of calls to entities. */
public final class KeysBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int CALLERS = 512;
    private static final int ACCOUNTS = 1000;
    private static final Logger LOG = Logger.getLogger("io.muster");

    private KeysBenchmark() {}

    /** Counts payments. */
    private static final class Payments implements CommandHandler {
        private long count;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return BigInteger.valueOf(++count).toByteArray();
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    /** An entity that keeps no state, so that only the keys and the replies take room. */
    public interface Account {
        /** Returns its argument. */
        @Rpc(persisted = true)
        long pay(long cents);
    }

    /**
     * Runs the measurements.
     *
     * @param arguments a directory for the data, the keys of writes (4,320,000), and those of entity calls to
     *     one shard (a twelfth of that)
     */
    public static void main(String[] arguments) throws Exception {
        LOG.setLevel(Level.SEVERE);
        int writes = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 50 * 86_400;
        int calls = arguments.length > 2 ? Integer.parseInt(arguments[2]) : writes / 12;
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of(arguments[0])), "keys-");
        try {
            if (writes > 0) {
                measure("writes", directory, writes, KeysBenchmark::write);
            }
            if (calls > 0) {
                measure("entity calls", directory, calls, KeysBenchmark::call);
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private static long write(Services services, int number) {
        byte[] count = services.node()
                .group("default")
                .call(new byte[8], WriteOptions.of(TIMEOUT).withIdempotencyKey(key(number)))
                .bytes();
        return new BigInteger(count).longValue();
    }

    private static long call(Services services, int number) {
        Entities<Account> accounts = services.entities().of(Account.class);
        return accounts.ref("account-" + number % ACCOUNTS)
                .key(key(number))
                .timeout(TIMEOUT)
                .client()
                .pay(number);
    }

    private static String key(int number) {
        return UUID.nameUUIDFromBytes(Integer.toString(number).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static void measure(String name, Path directory, int keys, BiFunction<Services, Integer, Long> request) {
        int sample = keys / 20;
        try (Services warm = start(directory.resolve(name + "-warm-up"))) {
            send(warm, request, 0, 2 * sample);
        }
        long first;
        try (Services services = start(directory.resolve(name))) {
            first = request.apply(services, 0);
            long heap = usedHeap();
            double empty = send(services, request, 1, sample);
            send(services, request, sample, keys - sample);
            double full = send(services, request, keys - sample, keys);
            System.out.printf(
                    Locale.ROOT,
                    "%s: %,d keys, %d bytes of heap each, of which %d count against the budget;"
                            + " %,.0f a second at first and %,.0f at last (%.2f)%n",
                    name,
                    keys,
                    (usedHeap() - heap) / keys,
                    services.node().metrics().getOrDefault("muster_idempotency_used_bytes", 0L) / keys,
                    empty,
                    full,
                    full / empty);
        }
        long began = System.nanoTime();
        try (Services services = start(directory.resolve(name))) {
            if (request.apply(services, 0) != first) {
                throw new IllegalStateException("the oldest key was forgotten");
            }
            System.out.printf(Locale.ROOT, "%s: a restart takes %.1f s%n", name, (System.nanoTime() - began) / 1e9);
        }
    }

    /** Sends the requests of a range of numbers, and returns their rate. */
    private static double send(Services services, BiFunction<Services, Integer, Long> request, int from, int to) {
        AtomicInteger next = new AtomicInteger(from);
        long began = System.nanoTime();
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            Runnable caller = () -> {
                for (int number = next.getAndIncrement(); number < to; number = next.getAndIncrement()) {
                    var _ = request.apply(services, number);
                }
            };
            Stream.generate(() -> CompletableFuture.runAsync(caller, callers))
                    .limit(CALLERS)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return (to - from) * 1e9 / (System.nanoTime() - began);
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static Services start(Path directory) {
        Services services = Services.start(
                MusterNode.builder()
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(directory)
                        .property("muster.shards", "1")
                        .handler("default", new Payments()),
                Service.ENTITIES);
        services.entities()
                .register(EntityType.<Account>builder("account", Account.class, _ -> cents -> cents)
                        .build());
        services.node().awaitLeader(TIMEOUT);
        return services;
    }
}
