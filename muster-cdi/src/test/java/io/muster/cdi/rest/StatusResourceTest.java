package io.muster.cdi.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StatusResourceTest {

    @Test
    void statusHasTheFieldsOfTheContract() {
        ClusterStatus status = new ClusterStatus(
                "n1",
                "c",
                "default",
                ClusterStatus.Phase.RUNNING,
                "LEADER",
                3,
                "n1",
                List.of(new Member(
                        "n1", "h1:9993", Member.Role.VOTER, Member.State.SELF, 9, 0, 0, Set.of("b", "a"), -1)),
                9,
                8,
                9,
                9,
                0,
                -1,
                0,
                0,
                0,
                0,
                0,
                null,
                null,
                null);
        assertEquals(
                "{\"nodeId\":\"n1\",\"role\":\"LEADER\",\"term\":3,\"leaderId\":\"n1\",\"members\":"
                        + "[{\"id\":\"n1\",\"address\":\"h1:9993\",\"voter\":true,\"role\":\"VOTER\","
                        + "\"state\":\"SELF\",\"lag\":0,\"lastContactMillis\":0,\"labels\":[\"a\",\"b\"]}],"
                        + "\"commitIndex\":9,\"appliedIndex\":8,\"lastIndex\":9,\"snapshotIndex\":0,"
                        + "\"digest\":\"ffffffffffffffff\",\"group\":\"default\","
                        + "\"phase\":\"RUNNING\",\"lagMillis\":0,\"quorumContactMillis\":0,\"failuresTolerated\":0,"
                        + "\"musterVersion\":\"1.2.3\",\"reason\":null}",
                StatusResource.json(status, Optional.empty()).replaceFirst("\\d+\\.\\d+\\.\\d+[^\"]*", "1.2.3"));

        ReleaseStatus release = new ReleaseStatus(
                "default",
                "a1",
                4,
                "b2",
                "loading the state",
                null,
                List.of(new ReleaseStatus.Node("n1", "b2", true, "/secret/path")));
        assertEquals(
                "\"release\":{\"active\":\"a1\",\"openedIndex\":4,\"next\":\"b2\",\"progress\":\"loading the state\","
                        + "\"nodes\":[{\"id\":\"n1\",\"release\":\"b2\",\"standby\":true}]}}",
                StatusResource.json(status, Optional.of(release)).replaceFirst(".*\"reason\":null,", ""));
    }

    @Replicated
    public static class Numbers {
        private final List<Integer> all = new ArrayList<>();

        @Write
        public void add(int count) {
            all.addAll(Collections.nCopies(count, 1));
        }
    }

    @Test
    void theDigestIsThatOfTheWholeStateOnlyWhileItIsSmall() {
        try (Container application = Container.of(Numbers.class)) {
            Cluster cluster = application.get(Cluster.class);
            for (int count : List.of(10, 30_000)) {
                application.get(Numbers.class).add(count);
                ClusterStatus whole;
                String json;
                // While a batch is applied, either status may repeat an earlier one.
                do {
                    whole = cluster.status();
                    json = new StatusResource(cluster).status(null);
                } while (whole.appliedIndex() < cluster.glance().commitIndex()
                        || !json.contains("\"appliedIndex\":" + whole.appliedIndex() + ","));
                assertEquals(count == 10, json.contains("%016x".formatted(whole.digest())), json);
            }
        }
    }
}
