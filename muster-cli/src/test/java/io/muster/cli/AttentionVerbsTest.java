package io.muster.cli;

import static io.muster.cli.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.ClusterEvent;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator is told about work, entities and restarts. */
@Tag("deep")
class AttentionVerbsTest {
    @TempDir
    Path directory;

    record Tab(int drinks) {}

    public interface Guest {
        @Rpc(persisted = true)
        void order(int drinks);
    }

    @Test
    void theStatusBeginsWithStuckWorkAndCanFailForIt() {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            TestNode node = cluster.start("n1", "muster.problems.stuck-after", "1s");
            cluster.awaitReady();
            until("no problem", () -> !cluster.muster("status").startsWith("!"));
            cluster.muster("status", "--fail-on-problems");

            TestNode.HANGING.add("tea");
            try {
                node.services.workflows().start(TestNode.Order.class, "o1", "tea");
                until("it is listed", () -> cluster.muster("status").startsWith("! Stuck work (order)"));
                String status =
                        cluster.muster(5, "status", "--fail-on-problems").out();
                assertTrue(status.lines().toList().get(1).startsWith("work: "), status);
            } finally {
                TestNode.HANGING.clear();
            }
            until("it moves", () -> cluster.muster("status").startsWith("work: 1 waiting, 0 running, 0 failed"));
        }
    }

    @Test
    void anAdministratorListsTheEntitiesOfATypeAndSeesAState() {
        try (TestCluster cluster = new TestCluster(directory, "n1").startAll()) {
            Entities<Guest> guests = cluster.on("n1")
                    .services
                    .entities()
                    .register(EntityType.<Guest>builder(
                                    "guest", Guest.class, self -> drinks -> self.save(new Tab(drinks)))
                            .build());
            for (String id : List.of("c", "a", "d", "b")) {
                guests.ref(id).client().order(7);
            }

            String page = cluster.muster("entities", "--type", "guest", "--after", "a", "--limit", "2");
            assertEquals(
                    List.of("b", "c"),
                    page.lines().skip(1).map(row -> row.split(" +", -1)[1]).toList());
            assertEquals(
                    Map.of("drinks", 7L),
                    cluster.muster(0, "entities", "state", "guest", "a").json());
            for (String route : List.of("list?type=guest", "state?type=guest&id=a")) {
                assertEquals(
                        403,
                        cluster.send("GET", "entities/" + route, "", "Authorization", "Bearer " + TestNode.MONITOR)
                                .statusCode());
            }
        }
    }

    @Test
    void aRollingRestartPostsNoAlert() throws IOException {
        List<String> posts = new CopyOnWriteArrayList<>();
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            try (exchange) {
                posts.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        receiver.start();
        String[] keys = {
            "muster.alerts.webhook-url",
            "http://127.0.0.1:" + receiver.getAddress().getPort(),
            "muster.disk.low-watermark",
            "0%"
        };
        List<String> ids = List.of("n1", "n2", "n3");
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            ids.forEach(id -> cluster.start(id, keys));
            cluster.awaitReady();
            for (String id : ids) {
                CountDownLatch missed = new CountDownLatch(1);
                for (String peer : ids) {
                    cluster.on(peer).node().listen(event -> {
                        if (event instanceof ClusterEvent.MemberSuspected suspected
                                && suspected.node().equals(id)) {
                            missed.countDown();
                        }
                    });
                }
                cluster.stop(id);
                until("a peer misses it", () -> missed.getCount() == 0);
                cluster.start(id, keys);
                cluster.awaitReady();
            }
            // Alerts are posted in order, so this one shows that none is under way.
            ids.forEach(id -> cluster.on(id).node().administration().publishEvent("last-" + id, Map.of()));
            until(
                    "the last alerts",
                    () -> ids.stream().allMatch(id -> posts.toString().contains("last-" + id)));
            assertEquals(
                    List.of(),
                    posts.stream()
                            .filter(post -> post.matches("(?s).*(Suspected|Quorum|Problem).*"))
                            .toList());
        } finally {
            receiver.stop(0);
        }
    }
}
