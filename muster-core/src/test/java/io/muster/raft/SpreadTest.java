package io.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SpreadTest {
    private static final int SPREAD = 600;

    private static int firstCampaign(long self, int group) {
        ElectionTiming timing = new ElectionTiming(30, 300, 150);
        return new ReplicaState(
                        new ReplicaConfig(
                                self,
                                group,
                                Membership.ofVoters(1, 2, 3),
                                timing,
                                ReplicationLimits.DEFAULT,
                                self,
                                false),
                        Restored.empty(),
                        SPREAD)
                .campaignDelayTicks();
    }

    @Test
    void electionsAreStaggeredAcrossGroupsAndVoters() {
        int[] perTenth = new int[11];
        for (int group = 1; group <= 1000; group++) {
            int id = group;
            List<Integer> ticks = IntStream.rangeClosed(1, 3)
                    .mapToObj(self -> firstCampaign(self, id))
                    .sorted()
                    .toList();
            assertTrue(ticks.get(1) - ticks.get(0) >= SPREAD, ticks::toString);
            perTenth[ticks.get(0) * 10 / SPREAD]++;
        }
        assertEquals(
                0,
                IntStream.of(perTenth)
                        .limit(10)
                        .filter(count -> count < 60 || count > 140)
                        .count());
    }
}
