package io.muster.cdi.extension.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.apply.ReplicatedState;
import io.muster.apply.UnreadableStateException;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.cdi.Container;
import io.muster.cdi.Deterministic;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Beans whose state was saved and loaded, beside beans that have never been away. */
@Tag("slow")
class BeanStateTest {
    private static Container container;
    private static BeanManager manager;

    @BeforeAll
    static void start() {
        container = Container.of();
        manager = container.get(BeanManager.class);
    }

    @AfterAll
    static void stop() {
        container.close();
    }

    /** A job with a plan of its own. */
    public static class Job {
        private final String name;
        private final Map<String, Integer> steps = new TreeMap<>(Comparator.reverseOrder());
        private int priority;

        /** For the codec. */
        Job() {
            this("", 0);
        }

        Job(String name, int priority) {
            this.name = name;
            this.priority = priority;
        }
    }

    /** Orders, clocks, randomness: what a write may rely on must be there after a restore. */
    @Replicated
    public static class Shop {
        private final Map<String, Job> jobs = new TreeMap<>(Comparator.reverseOrder());
        private final PriorityQueue<Integer> urgent = new PriorityQueue<>(Comparator.comparingInt(i -> i % 5));
        private final Deque<String> recent = new ArrayDeque<>();
        private final long[] counts = new long[4];
        private List<String> names = List.of();
        private Instant last = Instant.EPOCH;

        @Inject
        @Deterministic
        Clock clock;

        @Inject
        @Deterministic
        RandomGenerator random;

        @Write
        public String plan(String name, int step) {
            Job job = jobs.computeIfAbsent(name, made -> new Job(made, random.nextInt(10)));
            job.steps.merge("s" + step, 1, Integer::sum);
            urgent.add(random.nextInt(100));
            counts[step % counts.length]++;
            recent.addLast(name);
            if (recent.size() > 5) {
                recent.removeFirst();
            }
            names = List.copyOf(jobs.keySet());
            last = clock.instant();
            return names + " " + job.name + job.priority + job.steps + " " + recent + " " + last;
        }

        @Write
        public String next() {
            return urgent.poll() + " of " + urgent.size() + " " + jobs.keySet();
        }
    }

    /** The other bean of the group. */
    @Replicated("notes")
    public static class Journal {
        private final Map<String, Integer> notes = new HashMap<>();

        @Write
        public int note(String text) {
            return notes.merge(text, 1, Integer::sum);
        }

        @Read
        public int size() {
            return notes.size();
        }
    }

    /** A bean with a value that an older version may fail to hash. */
    @Replicated
    public static class Languages {
        private final List<Locale> used = new ArrayList<>();

        @Write
        public int add(String language) {
            used.add(Locale.of(language));
            return used.size();
        }
    }

    @Test
    void aStateThatAnOlderVersionMayFailToHashHasAnotherRelease() {
        BeanStateMachine plain = Replica.of(Journal.class).machine();
        assertEquals(ReleaseFingerprint.of(Journal.class), plain.release());
        BeanStateMachine languages = Replica.of(Languages.class).machine();
        assertNotEquals(ReleaseFingerprint.of(Languages.class), languages.release());
    }

    /** The beans of one group on one replica. */
    private record Replica(Deployment deployment, ReplicaInstances plain, BeanStateMachine machine) {
        static Replica of(Class<?>... classes) {
            Config config = new SmallRyeConfigBuilder()
                    .withSources(new PropertiesConfigSource(Map.of("muster.preset", "testing"), "test", 500))
                    .build();
            List<AnnotatedType<?>> types = new ArrayList<>();
            for (Class<?> type : classes) {
                types.add(manager.createAnnotatedType(type));
            }
            Deployment deployment = new DeploymentReader(manager, config, new Problems())
                    .read(types, List.of())
                    .orElseThrow();
            ReplicaInstances plain = new ReplicaInstances(
                    deployment.beans(), manager, InjectionTargets.of(() -> manager), deployment.byClass());
            plain.inject();
            CommandTable table = new CommandTable("default", deployment.beans());
            return new Replica(
                    deployment,
                    plain,
                    new BeanStateMachine(
                            "node",
                            table,
                            deployment.beans(),
                            plain,
                            new EventQueue("default", false, event -> {}),
                            new BeanCode(deployment.beans(), manager)));
        }

        byte[] command(String bean, String id, Object... arguments) {
            for (ReplicatedBean<?> each : deployment.beans()) {
                for (BeanMethod method : each.methods()) {
                    if (each.name().equals(bean)
                            && method instanceof WriteMethod write
                            && write.id().equals(id)) {
                        return CommandTable.encode(each, write, id, arguments);
                    }
                }
            }
            throw new AssertionError("no command " + bean + "." + id);
        }

        <T> T bean(Class<T> type) {
            return deployment.beans().stream()
                    .filter(bean -> bean.javaClass() == type)
                    .map(bean -> type.cast(plain.of(bean)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static String text(Applied applied) {
        return new String(applied.result(), StandardCharsets.ISO_8859_1);
    }

    private static byte[] saved(ReplicatedState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.save(bytes);
        return bytes.toByteArray();
    }

    private static ReplicatedState loaded(byte[] bytes, Replica replica) throws IOException {
        return new ReplicatedState("default", replica.machine(), ApplyLimits.DEFAULT)
                .load(new ByteArrayInputStream(bytes));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void restoredBeansGoOnLikeThoseThatWereNeverAway(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Replica steady = Replica.of(Shop.class, Journal.class);
        ReplicatedState original = new ReplicatedState("default", steady.machine());
        Replica moving = Replica.of(Shop.class, Journal.class);
        ReplicatedState restored = new ReplicatedState("default", moving.machine());
        Entry open = new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, 1_000_000, 0), 1));
        original.apply(open);
        restored.apply(open);
        for (int index = 2; index < 1500; index++) {
            byte[] command = switch (random.nextInt(5)) {
                case 0 -> steady.command("Shop", "next()");
                case 1 -> steady.command("notes", "note(String)", "n" + random.nextInt(30));
                default -> steady.command("Shop", "plan(String,int)", "job" + random.nextInt(20), random.nextInt(9));
            };
            long sequence = Math.max(1, index - random.nextInt(3));
            byte[] envelope = Envelope.command(new CommandId(7, sequence), 0, null, command);
            Entry entry = new Entry(index, 1, EntryKind.COMMAND, Envelope.stamp(envelope, index * 50L));
            Applied expected = original.apply(entry);
            Applied found = restored.apply(entry);
            assertEquals(expected.toString(), found.toString());
            assertEquals(text(expected), text(found));
            assertEquals(original.digest(), restored.digest(), "at " + index);
            if (random.nextInt(40) == 0) {
                // into beans that were just made, or into those that hold an older state
                moving = random.nextBoolean() ? Replica.of(Shop.class, Journal.class) : moving;
                restored = loaded(saved(original), moving);
                assertEquals(original.digest(), restored.digest(), "restored at " + index);
                assertEquals(steady.machine().lastTime(), moving.machine().lastTime());
            }
        }
        assertNotEquals(0, moving.bean(Journal.class).size());
    }

    /** It would drop what only the newer version keeps, and its own snapshot would be without it for ever. */
    @Test
    void aBuildThatLacksAWriteThatWasAppliedTakesNoSuchState() throws IOException {
        Replica newer = Replica.of(Journal.class);
        ReplicatedState state = new ReplicatedState("default", newer.machine());
        byte[] command = newer.command("notes", "note(String)", "x");
        state.apply(new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, 1_000_000, 0), 1)));
        byte[] before = saved(state);
        state.apply(new Entry(
                2, 1, EntryKind.COMMAND, Envelope.stamp(Envelope.command(new CommandId(7, 1), 0, null, command), 2)));
        byte[] after = saved(state);

        Replica older = Replica.of(Later.Journal.class);
        loaded(before, older);
        UnreadableStateException refused = assertThrows(UnreadableStateException.class, () -> loaded(after, older));
        assertTrue(String.valueOf(refused.getMessage()).contains("notes.note(String)"), refused::toString);

        Replica again = Replica.of(Journal.class);
        int number = again.machine().number(command);
        assertFalse(again.machine().hasApplied(number));
        loaded(after, again);
        assertTrue(again.machine().hasApplied(number));
    }

    /** What stands in a later release. */
    static final class Later {
        /** The same bean, which counts its notes. */
        @Replicated("notes")
        public static class Journal {
            private final Map<String, Integer> notes = new HashMap<>();
            private transient int total;

            @Read
            public int total() {
                return total;
            }

            @Snapshot
            void save(SnapshotOut out) {}

            @Restore
            void load(SnapshotIn in) {
                total = notes.values().stream().mapToInt(Integer::intValue).sum();
            }
        }
    }

    @Test
    void whatIsMadeOfTheFieldsIsThereAlsoAfterAnOldSnapshot() throws IOException {
        Replica old = Replica.of(Journal.class);
        old.bean(Journal.class).note("x");
        old.bean(Journal.class).note("y");
        Replica later = Replica.of(Later.Journal.class);
        loaded(saved(new ReplicatedState("default", old.machine())), later);
        assertEquals(2, later.bean(Later.Journal.class).total());
    }

    @Test
    void theObjectsThatOthersHoldStay() throws IOException {
        Replica replica = Replica.of(Shop.class, Journal.class);
        Shop shop = replica.bean(Shop.class);
        Object jobs = shop.jobs;
        Replica other = Replica.of(Shop.class, Journal.class);
        other.bean(Journal.class).note("x");
        loaded(saved(new ReplicatedState("default", other.machine())), replica);
        assertSame(shop, replica.bean(Shop.class));
        assertSame(jobs, shop.jobs);
        assertEquals(1, replica.bean(Journal.class).size());
    }

    @Test
    void aBeanThatDidNotExistThenBeginsEmptyAndOneThatHasGoneIsMissed() throws IOException {
        Replica one = Replica.of(Journal.class);
        one.bean(Journal.class).note("x");
        Replica both = Replica.of(Shop.class, Journal.class);
        both.bean(Shop.class).names = List.of("old");
        loaded(saved(new ReplicatedState("default", one.machine())), both);
        assertEquals(List.of(), both.bean(Shop.class).names);
        assertEquals(1, both.bean(Journal.class).size());
        byte[] bytes = saved(new ReplicatedState("default", both.machine()));
        UnreadableStateException missed = assertThrows(UnreadableStateException.class, () -> loaded(bytes, one));
        assertTrue(
                String.valueOf(missed.getMessage())
                        .startsWith(
                                "unreadable state: section handler: it contains a bean Shop, which this build does not"
                                        + " have"),
                missed::toString);
    }
}
