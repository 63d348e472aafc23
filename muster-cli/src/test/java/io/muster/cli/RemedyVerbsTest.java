package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs that take entries off the list of problems. */
@Tag("slow")
class RemedyVerbsTest {
    @Test
    void anAdministratorRevokesAHoldDeletesByFilterAndAcceptsTheClock(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            Services services = cluster.start("n1").services;
            cluster.awaitReady();
            String token = Long.toString(
                    services.locks().lock("export").tryAcquire().orElseThrow().token());
            assertTrue(cluster.muster(1, "locks", "revoke", "export", "x").err().contains("has no holder"));
            cluster.muster("locks", "revoke", "export", token);
            assertTrue(services.locks().status("export").isEmpty());

            var closed = services.workflows().start(TestNode.Order.class, "closed", "tea");
            var open = services.workflows().start(TestNode.Order.class, "open", "tea");
            closed.terminate("test");
            cluster.muster(2, "workflows", "delete");
            assertTrue(cluster.muster("workflows", "delete", "--type", "order", "--dry-run")
                    .contains("order/closed"));
            assertTrue(cluster.muster("workflows", "delete", "--type", "order").contains("1 matched, 1 changed"));
            assertTrue(closed.find().isEmpty() && open.find().isPresent());

            assertTrue(cluster.muster("clock", "accept").contains("the present clocks count"));
            assertTrue(cluster.muster("resume").contains("work runs"));
            for (String route : List.of("clock/accept", "resume", "locks/revoke?name=export&fencingToken=1")) {
                assertEquals(
                        403,
                        cluster.send("POST", route, "", "Authorization", "Bearer " + TestNode.MONITOR)
                                .statusCode());
            }
        }
    }
}
