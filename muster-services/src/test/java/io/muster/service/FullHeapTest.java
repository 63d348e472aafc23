package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.WorkSource;
import io.muster.heap.HeapBudget;
import io.muster.testing.SimNodes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A bean that fills simulated heaps of 100 MiB, of which the runtime takes 30. */
class FullHeapTest {
    private static final int MIB = 1 << 20;
    private static final WriteOptions OPTIONS = WriteOptions.of(Duration.ofSeconds(20));

    private static final byte ADD = 1;
    private static final byte REPLACE = 2;
    private static final byte DELETE = 3;
    private static final byte TOMBSTONE = 4;

    private final Map<String, Store> stores = new HashMap<>();
    private final Map<String, Long> application = new HashMap<>();
    private final Map<String, Map<String, String>> properties = new HashMap<>();
    private SimNodes sim;

    /** Holds as many bytes as its additions had. A deletion frees one MiB. */
    private static final class Store implements HandlerTraits.Provider, WorkSource {
        long bytes;

        @Override
        public HandlerTraits traits() {
            return HandlerTraits.NONE.with(this);
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            bytes += command[0] == ADD ? command.length : command[0] == REPLACE ? 0 : -Math.min(bytes, MIB);
            return new byte[0];
        }

        @Override
        public Set<Integer> commands() {
            return Set.of(1, 2, 3, 4);
        }

        @Override
        public int number(byte[] command) {
            return command[0];
        }

        @Override
        public boolean startsWork(byte[] command) {
            return false;
        }

        @Override
        public boolean storesNothing(byte[] command) {
            return command[0] == DELETE;
        }

        @Override
        public long digest() {
            return bytes;
        }

        @Override
        public String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(bytes);
            out.write(new byte[(int) Math.min(bytes, 3 * MIB)]);
        }

        @Override
        public void load(InputStream in) throws IOException {
            bytes = new DataInputStream(in).readLong();
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private void start(int nodes) {
        sim = SimNodes.builder(1)
                .nodes(nodes)
                .property("muster.limits.heap", "100MiB")
                .properties(id -> properties.getOrDefault(id, Map.of()))
                .groups(id -> {
                    stores.put(id, new Store());
                    return Map.of("default", stores.get(id));
                })
                .start();
        sim.ids().forEach(id -> sim.holdHeap(id, () -> stores.get(id).bytes + application.getOrDefault(id, 0L)));
        sim.runFor(Duration.ofSeconds(3));
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private void write(byte kind, int size, String key) {
        byte[] command = new byte[size];
        Arrays.fill(command, kind);
        var _ = sim.node("n1").group("default").call(command, OPTIONS.withIdempotencyKey(key));
    }

    private void add(int mebibytes) {
        for (int i = 0; i < 8 * mebibytes; i++) {
            write(ADD, MIB / 8, null);
            sim.runFor(Duration.ofMillis(5));
        }
    }

    /** Lets the application hold so much that the heaps have a percentage in use. */
    private void reach(int percent) {
        long rest = (percent - 30L) * MIB - stores.get("n1").bytes;
        sim.ids().forEach(id -> application.put(id, rest));
        sim.runFor(Duration.ofSeconds(40));
    }

    private void assertRefusedAtTheMark() {
        OverloadedException refusal = assertThrows(OverloadedException.class, () -> add(20));
        assertTrue(refusal.limit().contains(HeapBudget.FULL_PHRASE), refusal.limit());
        long percent = 30 + (stores.get("n1").bytes + application.getOrDefault("n1", 0L)) / MIB;
        assertTrue(percent >= 79 && percent <= 86, percent + " %");
    }

    private void fill() {
        add(5);
        reach(68);
        assertRefusedAtTheMark();
    }

    @Test
    void aGrowingBeanIsRefusedAndResumesAfterDeletions() {
        start(3);
        fill();
        write(ADD, 1000, null);
        IntStream.range(0, 10).forEach(i -> write(DELETE, 5000, "delete-" + i));
        sim.runFor(Duration.ofSeconds(3));
        add(2);
    }

    private List<Long> measurements() {
        return sim.ids().stream()
                .map(id -> sim.node(id).metrics().get("muster_heap_measurements"))
                .toList();
    }

    @Test
    void nobodyElseMeasuresWhileThatMemberIsSilent() {
        start(3);
        add(5);
        reach(77);
        List<Long> before = measurements();
        sim.runFor(Duration.ofSeconds(5));
        List<Long> paused = measurements();
        int measuring = IntStream.range(0, 3)
                .filter(at -> paused.get(at) > before.get(at))
                .findFirst()
                .orElseThrow();

        sim.pause(sim.ids().get(measuring), Duration.ofSeconds(30));
        sim.runFor(Duration.ofSeconds(6));
        assertEquals(paused, measurements());
        sim.runFor(Duration.ofSeconds(10));
        assertNotEquals(paused, measurements());
    }

    @Test
    void aShortPeakOnOneMemberForcesNoCollection() {
        start(3);
        add(5);
        List<Long> before = measurements();
        application.put(sim.leader("default"), 60L << 20);
        sim.runFor(Duration.ofSeconds(20));
        assertEquals(before, measurements());
        sim.runFor(Duration.ofSeconds(20));
        assertNotEquals(before, measurements());
    }

    @Test
    void garbagePausesOnlyOneFollower() {
        start(3);
        add(5);
        Set<String> measuring = new TreeSet<>();
        for (int round = 0; round < 3; round++) {
            List<Long> before = measurements();
            // A node holds 60 %, and its garbage ends with the first measurement of any node.
            boolean[] counting = {false};
            sim.ids()
                    .forEach(id -> sim.holdHeap(id, () -> {
                        if (counting[0]) {
                            return 30L * MIB;
                        }
                        counting[0] = true;
                        boolean collected = !measurements().equals(before);
                        counting[0] = false;
                        return (collected ? 30L : 48L) * MIB;
                    }));
            sim.runUntil(
                    "a measurement",
                    Duration.ofSeconds(60),
                    () -> !measurements().equals(before));
            sim.runFor(Duration.ofSeconds(2));
            IntStream.range(0, 3)
                    .filter(at -> measurements().get(at) > before.get(at))
                    .forEach(at -> measuring.add(sim.ids().get(at)));
        }
        assertEquals(1, measuring.size(), measuring::toString);
        assertFalse(measuring.contains(sim.leader("default")));
    }

    @Test
    void aRepetitionPassesInAFullHeap() {
        start(3);
        write(ADD, 5000, "first");
        fill();
        long before = stores.get("n1").bytes;
        write(ADD, 5000, "first");
        assertThrows(OverloadedException.class, () -> write(ADD, 5000, "second"));
        assertEquals(before, stores.get("n1").bytes);
    }

    @Test
    void aCriticalHeapLimitsEachSmallWriteByItself() {
        start(3);
        add(5);
        reach(92);
        assertThrows(OverloadedException.class, () -> IntStream.range(0, 1000).forEach(i -> write(ADD, 100, null)));
        write(TOMBSTONE, 100, "delete");
        sim.runFor(Duration.ofSeconds(1));
        write(ADD, 100, null);
    }

    @Test
    void onlyDeletionsPassBeyondTheReserve() {
        start(1);
        add(8);
        reach(99);
        assertThrows(OverloadedException.class, () -> write(ADD, 100, null));
        write(DELETE, 5000, null);
        write(DELETE, 5000, "delete");
        write(TOMBSTONE, 100, "muster-admin/0/delete");
    }

    @Test
    void replacementsAreNeverRefused() {
        start(3);
        add(5);
        reach(60);
        IntStream.range(0, 600).forEach(i -> write(REPLACE, MIB / 8, null));
        assertTrue(sim.node("n1").metrics().get("muster_heap_used_bytes") < 62L * MIB);
    }

    @Test
    void aLeakOnOneMemberRefusesNothing() {
        start(3);
        add(5);
        application.put(sim.leader("default"), 60L * MIB);
        sim.runFor(Duration.ofSeconds(40));
        add(3);
    }

    @Test
    void littleDataIsNeverRefusedAndForcesNoCollection() {
        start(1);
        reach(96);
        add(1);
        assertEquals(0, sim.node("n1").metrics().get("muster_heap_measurements"));
    }

    @Test
    void aWitnessDoesNotCount() {
        properties.put("n3", Map.of("muster.role", "witness", "muster.limits.heap", "16MiB"));
        start(3);
        fill();
    }

    @Test
    void aMemberThatIsDownOrBehindDoesNotCount() {
        start(3);
        add(5);
        String follower = sim.leader("default").equals("n3") ? "n2" : "n3";
        sim.partition(follower);
        sim.runFor(Duration.ofSeconds(10));
        reach(68);
        application.remove(follower);
        assertRefusedAtTheMark();
    }
}
