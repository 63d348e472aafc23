package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.RequestException;
import io.muster.RequestException.Reason;
import io.muster.Requests;
import io.muster.apply.WriteLookup;
import io.muster.node.fixture.Cluster;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for the result under a key that has conflicted. */
class WriteLookupTest {
    @TempDir
    Path directory;

    private static Optional<CommandResult> find(MusterNode node, Reason reason) {
        Requests failing = (Requests) Proxy.newProxyInstance(
                Requests.class.getClassLoader(),
                new Class<?>[] {Requests.class},
                (proxy, method, arguments) -> CompletableFuture.failedFuture(new RequestException(reason, "test")));
        Group group = node.group("default");
        return WriteLookup.awaitResult(node.host(), new WriteLookup(group, failing, null).result("k", null));
    }

    @Test
    void aSilentLeaderIsATimeoutAndAnOlderOneHasNoResult() {
        int port = Cluster.freePort();
        try (MusterNode node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(port)
                .peers("n1=127.0.0.1:" + port)
                .dataDirectory(directory)
                .group("default", new TypedFailuresTest.Years())
                .start()) {
            node.group("default").write("2020-01-01", Timeouts.seconds(30));
            assertTrue(assertThrows(CommandTimeoutException.class, () -> find(node, Reason.NO_RESPONSE))
                    .retryable());
            assertEquals(Optional.empty(), find(node, Reason.NOT_SERVED));
        }
    }
}
