package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.AlreadyAppliedException;
import io.muster.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Keyed increments whose keys are at their limit before the first fault. Each new key makes old results shrink, while
 * clients repeat the old keys. No key counts twice.
 */
final class ReceiptWorkload implements Workload {
    private static final int LIMIT = 48 << 10;
    private static final int NEW_KEYS_MAX = 50;

    private final Tally tally;
    private int oldKeys;
    private int newKeys;
    private int recoveries;

    ReceiptWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public Map<String, String> configuration() {
        // The sessions must outlast the jump, because clients give up a request whose session has expired.
        return Map.of("muster.idempotency.max-bytes", Integer.toString(LIMIT), "muster.session.timeout", "1h");
    }

    @Override
    public List<String> outcomes() {
        return List.of("keys: receipt", "keys: old result");
    }

    private static long add(Services services, String counter, int number) {
        return services.collections().counter(counter).add(1, counter + "-".repeat(200) + number);
    }

    @Override
    public void prepare(MixedCluster cluster) {
        Services services = cluster.on(cluster.running().getFirst());
        while (services.node().metrics().get("muster_idempotency_used_bytes") < LIMIT - 1000) {
            add(services, "old", oldKeys++);
        }
        cluster.sim().runFor(Duration.ofSeconds(1));
        cluster.sim().jump(Duration.ofMinutes(11));
        cluster.sim().runFor(Duration.ofSeconds(4));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        if (newKeys < NEW_KEYS_MAX && random.nextBoolean()) {
            int number = newKeys++;
            String counter = "new" + recoveries;
            return services -> add(services, counter, number);
        }
        int number = random.nextInt(oldKeys);
        return services -> repeat(services, number);
    }

    private void repeat(Services services, int number) {
        try {
            if (add(services, "old", number) != number + 1) {
                throw new IllegalStateException("key " + number + " has got another result");
            }
            tally.count("keys: old result");
        } catch (AlreadyAppliedException e) {
            tally.count("keys: receipt");
        }
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        recoveries++;
        newKeys = 0;
    }

    @Override
    public void verify(Services services) {
        for (int number = 0; number < oldKeys; number++) {
            repeat(services, number);
        }
        assertEquals(oldKeys, services.collections().counter("old").get());
        assertEquals(newKeys, services.collections().counter("new" + recoveries).get());
    }

    @Override
    public void retire(Services services) {
        List.of("old", "new0", "new1").forEach(services.collections()::delete);
    }

    @Override
    public void verifyGone(Services services) {
        // Only a further entry removes the expired keys and sessions of this group.
        assertEquals(1, services.collections().counter("old").increment());
        services.collections().delete("old");
    }
}
