package io.muster.bench.alternatives;

import io.muster.bench.Compilers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Measures the stores of an {@link HttpService}. It fails if a store has lost or doubled a write. */
final class HttpComparison {
    private static final int MANY = 64;
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final int LAST_STEPS = 5;

    private final Map<Product, Long> acknowledged = new EnumMap<>(Product.class);
    private final Map<Product, Long> uncertain = new EnumMap<>(Product.class);
    private final HttpService service;
    private final Options options;
    private final List<Product> stores;
    private final Results results;

    HttpComparison(HttpService service, Options options, Results results) {
        this.service = service;
        this.options = options;
        this.stores = new ArrayList<>(options.products(Table.HTTP));
        this.results = results;
    }

    void run() throws IOException, InterruptedException {
        Compilers compilers = new Compilers(service.processIds());
        if (stores.contains(Product.MUSTER)) {
            coldStart(compilers);
        }
        System.err.println("Warming up all stores in the processes " + service.processIds());
        compilers.warmUp(options.warmUp(), () -> {
            for (Load load : Table.HTTP.loads()) {
                for (Product store : stores) {
                    var _ = sample(store, load, MANY, STEP.dividedBy(2));
                }
            }
        });
        for (int round = 0; round < options.rounds(); round++) {
            for (Load load : Table.HTTP.loads()) {
                measure(load, MANY, options.sample());
                measure(load, 1, options.sample().dividedBy(3));
            }
            Collections.rotate(stores, 1);
        }
        for (Product store : stores) {
            checkWrites(store);
        }
    }

    /** Writes to the new cluster until it is warm, and reports when it has first had half of its final rate. */
    private void coldStart(Compilers compilers) throws IOException, InterruptedException {
        List<Double> rates = new ArrayList<>();
        List<Double> ends = new ArrayList<>();
        long begin = System.nanoTime();
        compilers.warmUp(options.warmUp(), () -> {
            rates.add(sample(Product.MUSTER, Load.WRITE, MANY, STEP).rate());
            ends.add((System.nanoTime() - begin) / 1e9);
        });
        System.err.println("Writes in each second of the cold cluster: "
                + rates.stream().map(Math::round).toList());
        double warm = rates.reversed().stream()
                .limit(LAST_STEPS)
                .mapToDouble(Double::doubleValue)
                .average()
                .orElseThrow();
        int slow = (int) rates.stream().takeWhile(rate -> rate < warm / 2).count();
        results.add("seconds until a cold cluster has half of its rate", Product.MUSTER, ends.get(slow), 0);
    }

    private void measure(Load load, int callers, Duration length) throws IOException {
        for (Product store : stores) {
            HttpCallers.Sample sample = sample(store, load, callers, length);
            String connections = callers == 1 ? "one connection" : callers + " connections";
            results.add(load.title + ", " + connections + ", per second", store, sample.rate(), sample.failed());
        }
    }

    private HttpCallers.Sample sample(Product store, Load load, int callers, Duration length) throws IOException {
        String path = " /stock/" + Options.name(store) + "/";
        try (HttpCallers connected = new HttpCallers(service.ports(), callers)) {
            HttpCallers.Sample sample = connected.run(() -> request(load, path + Worker.randomKey()), length);
            if (load != Load.READ) {
                acknowledged.merge(store, sample.succeeded(), Long::sum);
                uncertain.merge(store, sample.failed(), Long::sum);
            }
            return sample;
        }
    }

    private static String request(Load load, String path) {
        if (load == Load.READ) {
            return "GET" + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key =
                load == Load.WRITE ? "" : "Idempotency-Key: " + new UUID(random.nextLong(), random.nextLong()) + "\r\n";
        return "POST" + path + "?count=1 HTTP/1.1\r\nHost: localhost\r\n" + key + "Content-Length: 0\r\n\r\n";
    }

    private void checkWrites(Product store) throws IOException {
        // Each node has a plain bean of its own.
        if (store != Product.PLAIN) {
            long unanswered = service.total(store) - acknowledged.getOrDefault(store, 0L);
            if (unanswered < 0 || unanswered > uncertain.getOrDefault(store, 0L)) {
                throw new IllegalStateException("the levels in " + store.title + " are off by " + unanswered);
            }
        }
    }
}
