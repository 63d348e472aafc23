package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.schedule.Schedule;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ChangeIdsTest {
    private final AtomicInteger runs = new AtomicInteger();

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(
            3,
            Map.of(),
            node -> node.schedules().register("report", Schedule.cron("0 0 1 1 *"), _ -> runs.incrementAndGet()),
            Service.LOCKS);

    private final List<ManagementApi> apis =
            Stream.of("n1", "n2", "n3").map(cluster::on).map(ManagementApi::new).toList();

    private AdminCalls.Answer trigger(int node, String id) {
        cluster.sim().runFor(Duration.ofSeconds(2));
        ApiResponse response = apis.get(node)
                .handle(new ApiRequest(
                        "POST",
                        "schedules/trigger",
                        "name=report",
                        Map.of("Muster-Request", "1", ChangeIds.HEADER, id)::get,
                        InputStream.nullInputStream(),
                        "ada",
                        "muster-admin"::equals));
        cluster.sim().runFor(Duration.ofSeconds(2));
        return AdminCalls.read(response);
    }

    @Test
    void aSecondCopyRunsOnNoNode() {
        // The third node misses the id, and must learn it from another member.
        cluster.sim().partition("n3");
        cluster.sim().runFor(Duration.ofSeconds(30));
        trigger(0, "a").is(200, "done");
        cluster.sim().heal();
        cluster.sim().runFor(Duration.ofSeconds(30));
        for (int node = 2; node >= 0; node--) {
            trigger(node, "a").is(504, "\"outcome\":\"UNKNOWN\"");
        }
        assertEquals(1, runs.get());
    }

    @Test
    void otherChangesRun() {
        Stream.of("a", "b", "c", "d").forEach(id -> trigger(0, id).is(200, "done"));
        trigger(0, "x".repeat(65)).is(400, "send a UUID");
        trigger(0, "").is(400, "send a UUID");
        assertEquals(4, runs.get());
    }

    @Test
    void aNodeThatHearsNoMajorityDoesNotAct() {
        trigger(0, "a").is(200, "done");
        cluster.sim().partition("n3");
        trigger(2, "b").is(504, "no majority of the voters has answered");
        cluster.sim().heal();
        cluster.sim().runFor(Duration.ofSeconds(30));
        assertEquals(1, runs.get());
    }
}
