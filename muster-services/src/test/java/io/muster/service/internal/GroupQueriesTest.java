package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ReadTimeoutException;
import io.muster.Requests;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Queries of a client on real threads, because the simulator has no bounded pools. */
class GroupQueriesTest {
    private static final String GROUP = "muster-data";
    private static final Duration PATIENCE = Timeouts.seconds(20);
    /** More than the pool of the services has threads. */
    private static final int CALLERS = 40;

    private static final GroupQuery<String, Integer, Integer> ECHO =
            GroupQuery.of("echo", Integer.class, Integer.class, (state, number) -> number);

    private final CountDownLatch waiting = new CountDownLatch(CALLERS);
    private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();

    /** A replica whose reads wait, as they do while it is behind or has no quorum. */
    private final class Behind implements GroupQueries.Replicas<String> {
        @Override
        public String name(GroupQueries.Address group) {
            return GROUP;
        }

        @Override
        public boolean holds(GroupQueries.Address group) {
            return false;
        }

        @Override
        public <T extends @Nullable Object> T read(
                GroupQueries.Address group, Consistency level, Function<String, T> query) {
            waiting.countDown();
            caughtUp.join();
            return query.apply("");
        }

        @Override
        public <T> Optional<T> await(
                GroupQueries.Address group, Object key, Duration limit, Function<String, @Nullable T> query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MusterException unanswered(GroupQueries.Address group, Duration limit, String reason) {
            return new ReadTimeoutException(reason);
        }
    }

    @Test
    void waitingQueriesLeaveTheMemberThreadsForItsOwnWork() throws Exception {
        try (FreePort port = FreePort.lease();
                Services member = Services.start(
                        node().nodeId("n1").port(port.number()).property("muster.data.dir", "memory:"),
                        Service.COLLECTIONS);
                Services client = Services.start(
                        node().property("muster.role", "client").peers("127.0.0.1:" + port.number()),
                        Service.COLLECTIONS)) {
            GroupQueries<String> served =
                    new GroupQueries<>(member.node(), "muster.query.test", Requests.OPEN_MAX / 2, new Behind());
            served.serve(ECHO);
            served.start();
            client.node().awaitLeader(GROUP, PATIENCE);
            GroupQueries<String> asked = new GroupQueries<>(client.node(), "muster.query.test", 1, new Behind());
            GroupQueries.Address address = new GroupQueries.Address(GROUP, 0);
            List<CompletableFuture<Integer>> answers = IntStream.range(0, CALLERS)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> asked.read(address, Consistency.LINEARIZABLE, ECHO, i, PATIENCE),
                            Thread::startVirtualThread))
                    .toList();
            try {
                assertTrue(waiting.await(Timeouts.scale(10), TimeUnit.SECONDS), "the queries have used up the pool");
                CountDownLatch ownWork = new CountDownLatch(1);
                member.node().host().system().execute("test", ownWork::countDown);
                assertTrue(ownWork.await(Timeouts.scale(10), TimeUnit.SECONDS));
            } finally {
                caughtUp.complete(true);
            }
            for (int i = 0; i < CALLERS; i++) {
                assertEquals(i, answers.get(i).get());
            }
        }
    }

    private static MusterNode.Builder node() {
        return MusterNode.builder().preset(Preset.TESTING);
    }
}
