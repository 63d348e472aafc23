package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.json.Json;
import io.muster.service.lock.Held;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.sharding.NodeShards;
import io.muster.service.sharding.PlacementStatus;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Old data looks old in Chromium, and the state of locks and members is shown whole. */
@Tag("deep")
@Tag("external")
class OldDataPageTest extends DashboardCase {
    @Test
    void aFrozenNodeIsNoticedAndItsChangeIsNotCalledFailed() {
        startOne();
        open("queues");
        browser.awaitText("#queue-list", "mail");
        hold(path -> true);
        long frozen = System.nanoTime();
        browser.click("#queue-list button", "Pause");
        browser.awaitText("#age", "s old");
        Duration noticed = Duration.ofNanos(System.nanoTime() - frozen);
        assertTrue(noticed.compareTo(Timeouts.seconds(8)) < 0, noticed::toString);
        System.out.println("a frozen node was noticed after " + noticed);
        assertEquals("no answer", browser.text("#health"));
        browser.awaitText(NOTICE, "Pause: outcome unknown");
        released.complete(true);
        browser.awaitText("#queue-list", "paused");
        browser.await("document.getElementById('age').hidden");
    }

    @Test
    void withoutAQuorumTheDataIsDimmedAndDated() throws Exception {
        startThree();
        Held held = cluster.on("n2").services.locks().lock("export").acquire(TestCluster.TIMEOUT);
        open("locks");
        browser.awaitText("#lock-list", "export");
        browser.click("nav a", "Overview");
        held.close();
        List.of("n2", "n3").parallelStream().forEach(cluster::stop);
        browser.awaitText("#tolerance", "reaches no majority");
        browser.click("nav a", "Locks");
        browser.awaitText("#age", "MUSTER-");
        assertTrue(browser.text("#age").matches("(?s)This data is \\d+ s old.*"), browser.text("#age"));
        browser.await("getComputedStyle(document.getElementById('locks')).opacity < 1");
        browser.screenshot("old-data");
        browser.click("nav a", "Beans");
        browser.awaitText("#bean-list", "This node's copy");
        browser.click("#bean-local", "");
        browser.awaitText("#bean-list", "customers");
    }

    @Test
    void eachReaderIsShownWithItsTokenAndLocksAreSearched() throws Exception {
        startOne();
        List<Held> held = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            held.add(services.locks().readWriteLock("prices").readLock().acquire(TestCluster.TIMEOUT));
        }
        open("locks");
        browser.awaitText("#lock-list", "read7 readers");
        held.forEach(each -> browser.awaitText("#lock-list", Long.toString(each.token())));
        for (int i = 100; i < 200; i++) {
            held.add(services.locks().lock("lock-" + i).acquire(TestCluster.TIMEOUT));
        }
        browser.click("#lock-list button", "Next page");
        browser.awaitText("#lock-list", "First page");
        browser.click("nav a", "Queues");
        browser.awaitText("#queue-list", "mail");
        browser.click("nav a", "Locks");
        browser.awaitText("#lock-list", "lock-100");
        browser.type("#lock-prefix", "lock-15");
        browser.await("document.querySelectorAll('#lock-list tbody tr').length === 10");
        held.forEach(Held::close);
    }

    @Test
    void anotherNodeIsDrainedAndResumed() {
        startThree();
        cluster.muster("transfer", "n2");
        open("overview");
        browser.click("[data-member=n2] button", "Drain");
        browser.awaitText(NOTICE, "Drain: done");
        browser.awaitText("[data-member=n2]", "leads nothing");
        MusterNode second = cluster.on("n2").node();
        assertEquals(
                List.of(), second.groups().stream().filter(second::isLeader).toList());
        browser.click("[data-member=n2] button", "Resume");
        browser.awaitText(NOTICE, "Resume: done");
        assertEquals(1, cluster.on("n2").services.sharding().weight());
    }

    @Test
    void aNodeWithoutShardsLeftIsDrained() {
        startOne();
        byte[] placement = Json.write(new PlacementStatus(
                        true,
                        true,
                        Optional.empty(),
                        List.of(new NodeShards("n4", "", NodeShards.State.DRAINING, 0, 0)),
                        List.of()))
                .getBytes(StandardCharsets.UTF_8);
        node.interference = (request, api) -> request.path().equals("placement")
                ? new ApiResponse(200, Map.of(), out -> out.write(placement))
                : api.handle(request);
        open("overview");
        browser.awaitText("#placement-nodes", "drained");
    }
}
