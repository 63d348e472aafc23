package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import io.muster.transport.PeerAddress;
import io.muster.transport.Resolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ScaledTimeout(seconds = 30)
class DiscoveryTest {
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Semaphore answered = new Semaphore(0);
    private final AtomicInteger asked = new AtomicInteger();
    private volatile List<String> records = List.of();
    private final Resolver zone = host -> {
        asked.incrementAndGet();
        if (records.isEmpty()) {
            throw new UnknownHostException(host + " has no address");
        }
        List<InetAddress> addresses = new ArrayList<>();
        for (String record : records) {
            addresses.addAll(List.of(InetAddress.getAllByName(record)));
        }
        return addresses;
    };
    private final Discovery peers = Discovery.byName("peers.example", 9993, PAUSE, zone, answered::release);
    private long now = 1;

    private @Nullable List<PeerAddress> next() throws InterruptedException {
        return next(peers);
    }

    /** Advances the clock to the next lookup, waits for it, and returns the result of polling. */
    private @Nullable List<PeerAddress> next(Discovery asking) throws InterruptedException {
        now += PAUSE.toNanos();
        List<PeerAddress> atOnce = asking.poll(now);
        assertTrue(answered.tryAcquire(Timeouts.scale(20), TimeUnit.SECONDS), "answered");
        List<PeerAddress> later = asking.poll(now);
        return atOnce == null ? later : atOnce;
    }

    private static PeerAddress at(String host) {
        return PeerAddress.unnamed(host, 9993);
    }

    @Test
    void eachAddressOfADnsNameIsReturnedWithoutANodeId() throws InterruptedException {
        records = List.of("10.0.0.2", "10.0.0.1", "10.0.0.1", "2001:db8:0:0:0:0:0:1");
        assertEquals(List.of(at("10.0.0.1"), at("10.0.0.2"), at("2001:db8:0:0:0:0:0:1")), next());
    }

    @Test
    void pollReportsChangedAddressesButIgnoresTheirOrder() throws InterruptedException {
        records = List.of("10.0.0.1", "10.0.0.2");
        assertEquals(2, Objects.requireNonNull(next()).size());
        records = List.of("10.0.0.2", "10.0.0.1");
        assertNull(next());
        records = List.of("10.0.0.2", "10.0.0.3");
        assertEquals(List.of(at("10.0.0.2"), at("10.0.0.3")), next());
    }

    @Test
    void aDnsLookupThatFindsNothingKeepsThePreviouslyFoundAddresses() throws InterruptedException {
        records = List.of("10.0.0.1");
        next();
        records = List.of();
        assertNull(next());
        assertEquals(List.of(at("10.0.0.1")), peers.addresses());
        assertEquals("peers.example has no address", peers.failure());
        records = List.of("10.0.0.1");
        assertNull(next());
        assertEquals("", peers.failure());
    }

    @Test
    void lookupsRunAtMostOncePerPollInterval() throws InterruptedException {
        records = List.of("10.0.0.1");
        next();
        now += PAUSE.toNanos() - 1;
        assertNull(peers.poll(now));
        assertEquals(1, peers.gauges().get("muster_discovery_lookups_total").getAsLong());
        assertEquals(1, asked.get());
    }

    @Test
    void aHungResolverIsCalledOnceAndDoesNotBlockPolling() throws InterruptedException {
        Semaphore hung = new Semaphore(0);
        Resolver slow = host -> {
            asked.incrementAndGet();
            hung.acquireUninterruptibly();
            return List.of(InetAddress.getLoopbackAddress());
        };
        Discovery waiting = Discovery.byName("peers.example", 9993, PAUSE, slow, answered::release);
        for (int i = 0; i < 10; i++) {
            now += PAUSE.toNanos();
            assertNull(waiting.poll(now));
        }
        hung.release();
        assertTrue(answered.tryAcquire(Timeouts.scale(20), TimeUnit.SECONDS), "answered");
        assertEquals(List.of(at("127.0.0.1")), waiting.poll(now));
        assertEquals(1, asked.get());
    }

    @Test
    void rejectsABlankDnsNameAZeroPortAndAZeroPollInterval() {
        assertThrows(IllegalArgumentException.class, () -> Discovery.byName(" ", 1, PAUSE, zone, () -> {}));
        assertThrows(IllegalArgumentException.class, () -> Discovery.byName("h", 0, PAUSE, zone, () -> {}));
        assertThrows(IllegalArgumentException.class, () -> Discovery.byName("h", 1, Duration.ZERO, zone, () -> {}));
    }

    @Test
    void theLastValidAddressesStayInUseWhenThePeerFileBecomesInvalid(@TempDir Path directory)
            throws InterruptedException, IOException {
        Path file = directory.resolve("peers");
        Discovery reading = new Discovery(file.toString(), () -> PeerFile.read(file), PAUSE, answered::release);
        assertNull(next(reading));
        assertEquals(file + " does not exist", reading.failure());

        Files.writeString(file, "\uFEFF# written by hand\r\nn2=host2:9993 # the second\r\n\r\nhost1:9994, [::1]:7\r\n");
        List<PeerAddress> three = List.of(
                PeerAddress.unnamed("::1", 7), PeerAddress.unnamed("host1", 9994), PeerAddress.unnamed("host2", 9993));
        assertEquals(three, next(reading));
        assertEquals("", reading.failure());

        for (String wrong : List.of("host1:9993\nhost 2:9993", "host1:9993\nhost2", "host1:9993\nhost2:99999")) {
            Files.writeString(file, wrong);
            assertNull(next(reading));
            assertTrue(reading.failure().startsWith(file + ", line 2: 'host"), reading.failure());
        }
        Files.writeString(file, "# nobody\n");
        assertNull(next(reading));
        assertEquals(file + " lists no peers: write one host:port per line", reading.failure());
        Files.writeString(file, "x".repeat(70_000));
        assertNull(next(reading));
        assertTrue(reading.failure().contains("is longer than"), reading.failure());
        assertEquals(three, reading.addresses());
    }
}
