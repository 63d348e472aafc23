package io.muster.node.request;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Outcome;
import io.muster.RequestException;
import io.muster.RequestException.Reason;
import io.muster.Requests;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RequestsTest extends WithCluster {
    private static final byte[] PING = {1, 2, 3};

    private static RequestException assertFails(Reason reason, Outcome outcome, CompletableFuture<byte[]> result) {
        RequestException failure = assertInstanceOf(
                RequestException.class,
                assertThrows(CompletionException.class, result::join).getCause());
        assertEquals(reason, failure.reason(), failure.getMessage());
        assertEquals(outcome, failure.outcome());
        return failure;
    }

    private Requests at(int i) {
        return cluster.get(i).node().requests();
    }

    private void startConnected(int count) {
        cluster = Cluster.started(directory, count);
        for (int i = 0; i < count; i++) {
            var _ = at(i).serve("echo", CompletableFuture::completedFuture);
        }
        cluster.running()
                .forEach(from -> cluster.running()
                        .forEach(to -> Await.until(
                                "the lane is up",
                                () -> from.node()
                                        .requests()
                                        .send(to.id(), "echo", PING, Cluster.TIMEOUT)
                                        .handle((result, failure) -> failure == null)
                                        .join())));
    }

    @Test
    void everyNodeCanSendARequestOfTheMaximumSizeToEveryNode() {
        startConnected(3);
        byte[] large = new byte[Requests.BODY_BYTES_MAX];
        new Random(1).nextBytes(large);
        for (int from = 0; from < 3; from++) {
            for (int to = 1; to <= 3; to++) {
                assertArrayEquals(
                        large,
                        at(from).send("n" + to, "echo", large, Cluster.TIMEOUT).join());
            }
        }
        assertFails(
                Reason.TOO_LARGE,
                Outcome.DEFINITE,
                at(0).send("n2", "echo", new byte[large.length + 1], Cluster.TIMEOUT));
    }

    @Test
    void failedRequestReportsAnUnknownOutcomeIfTheReceiverMayHaveProcessedIt() throws Exception {
        startConnected(2);
        assertFails(Reason.UNREACHABLE, Outcome.DEFINITE, at(0).send("n9", "echo", PING, Cluster.TIMEOUT));
        AutoCloseable throwing = at(1).serve("t", body -> {
            throw new IllegalStateException(
                    "out of stock on " + Thread.currentThread().getName());
        });
        assertThrows(IllegalStateException.class, () -> at(1).serve("t", CompletableFuture::completedFuture));
        assertTrue(assertFails(Reason.HANDLER_FAILED, Outcome.UNKNOWN, at(0).send("n2", "t", PING, Cluster.TIMEOUT))
                .getMessage()
                .endsWith("out of stock on muster-request"));
        throwing.close();
        assertFails(Reason.NOT_SERVED, Outcome.DEFINITE, at(0).send("n2", "t", PING, Cluster.TIMEOUT));
        var _ = at(1).serve("t", body -> new CompletableFuture<>());
        assertFails(Reason.NO_RESPONSE, Outcome.UNKNOWN, at(0).send("n2", "t", PING, Duration.ofMillis(20)));
        assertThrows(IllegalArgumentException.class, () -> at(0).send("n2", "", PING, Cluster.TIMEOUT));
        assertThrows(IllegalArgumentException.class, () -> at(0).send("n2", "t", PING, Duration.ZERO));
        Requests stopped = at(0);
        cluster.stop(0);
        assertFails(Reason.UNREACHABLE, Outcome.DEFINITE, stopped.send("n1", "echo", PING, Cluster.TIMEOUT));
    }

    @Test
    void pendingRequestsToAPeerAreLimitedInNumberAndFailWhenItsConnectionCloses() {
        startConnected(2);
        AtomicInteger calls = new AtomicInteger();
        var _ = at(1).serve("hang", body -> {
            calls.incrementAndGet();
            return new CompletableFuture<>();
        });
        List<CompletableFuture<byte[]>> open = new ArrayList<>();
        for (int i = 0; i < Requests.OPEN_MAX; i++) {
            open.add(at(0).send("n2", "hang", PING, Duration.ofDays(365)));
        }
        assertFails(Reason.OVERLOADED, Outcome.DEFINITE, at(0).send("n2", "echo", PING, Cluster.TIMEOUT));
        assertArrayEquals(PING, at(0).send("n1", "echo", PING, Cluster.TIMEOUT).join());
        Await.until("all have arrived", () -> calls.get() == Requests.OPEN_MAX);
        cluster.kill(1);
        open.forEach(result -> assertFails(Reason.NO_RESPONSE, Outcome.UNKNOWN, result));
        assertFails(Reason.UNREACHABLE, Outcome.DEFINITE, at(0).send("n2", "echo", PING, Cluster.TIMEOUT));
    }
}
