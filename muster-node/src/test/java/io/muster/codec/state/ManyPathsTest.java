package io.muster.codec.state;

import static io.muster.codec.state.SameBuildTest.load;
import static io.muster.codec.state.SameBuildTest.save;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.SameBuildTest.Holder;
import io.muster.codec.view.BeanLines;
import io.muster.codec.view.JsonLines;
import io.muster.codec.view.SharedObjects;
import io.muster.codec.view.StateObject;
import io.muster.testing.scale.ScaledTimeout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves, loads, hashes, copies and exports values that have far more paths than objects. */
@Tag("slow")
@ScaledTimeout(seconds = 60, separateThread = true)
class ManyPathsTest {
    static class Task {
        Task first;
        Task second;

        static Task after(Task first, Task second) {
            Task task = new Task();
            task.first = first;
            task.second = second;
            return task;
        }
    }

    record Pair(Pair first, Optional<Pair> second) {}

    record Commit(List<Commit> parents) {}

    static class Tasks extends Holder<List<Task>> {}

    static class Pairs extends Holder<List<Pair>> {}

    static class Commits extends Holder<List<Commit>> {}

    private static <T> List<T> ladder(int count, BinaryOperator<T> next) {
        List<T> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(next.apply(i < 1 ? null : all.get(i - 1), i < 2 ? null : all.get(i - 2)));
        }
        return all;
    }

    private static ObjectState fields(Object bean) {
        return ObjectState.find(new Codecs(), bean.getClass(), field -> true, "");
    }

    private static TypeCodec<Object> codec(Object bean) {
        return fields(bean).fields().getFirst().codec();
    }

    private static <T> List<T> restored(Supplier<Holder<List<T>>> bean, List<T> all) {
        byte[] snapshot = save(bean.get(), all);
        assertTrue(snapshot.length < 2_000 + 100 * all.size(), snapshot.length + " bytes");
        assertEquals(all.size(), ((List<?>) codec(bean.get()).copy(all)).size());
        return load(bean.get(), snapshot);
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 60, 70, 3_000})
    void objectsAndRecordsAreStoredOnce(int count) {
        List<Task> tasks = restored(Tasks::new, ladder(count, Task::after));
        List<Pair> pairs = restored(Pairs::new, ladder(count, (a, b) -> new Pair(a, Optional.ofNullable(b))));
        List<Commit> commits = restored(Commits::new, ladder(count, (a, b) -> new Commit(Arrays.asList(a, b))));
        for (int i = 10; i < count; i++) {
            assertSame(tasks.get(i - 2), tasks.get(i).second);
            // The message of assertSame would follow every path.
            assertEquals(
                    System.identityHashCode(pairs.get(i - 1)),
                    System.identityHashCode(pairs.get(i).first()));
            assertEquals(
                    System.identityHashCode(commits.get(i - 2)),
                    System.identityHashCode(commits.get(i).parents().get(1)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 60, 3_000})
    void theDigestAndTheBytesOfAResultDependOnlyOnTheContent(int count) {
        TypeCodec<Object> codec = codec(new Tasks());
        List<Task> tasks = ladder(count, Task::after);
        long digest = codec.digest(tasks);
        byte[] result = codec.encodeInAnyOrder(tasks);
        assertEquals(digest, codec.digest(codec.decode(result)));
        assertTrue(Arrays.equals(result, codec.encodeInAnyOrder(load(new Tasks(), save(new Tasks(), tasks)))));
        tasks.get(5).second = null;
        assertNotEquals(digest, codec.digest(tasks));
    }

    @Test
    void anExportEnds(@TempDir Path directory) throws IOException {
        Tasks bean = new Tasks();
        bean.value = ladder(200, Task::after);
        StateObject tasks = new StateObject("Tasks", fields(bean), bean, List::of);
        Path file = directory.resolve("export.jsonl");
        try (Writer text = Files.newBufferedWriter(file)) {
            JsonLines out = new JsonLines(text, false);
            BeanLines.capture(tasks, "default", SharedObjects.of(List.of(tasks)), out)
                    .writeTo(out);
            assertEquals(200, out.lines());
        }
        // Each line repeats the tasks of those before it. With a full allowance for each, they would take gigabytes.
        assertTrue(Files.size(file) < 96 << 20, Files.size(file) + " bytes");
    }

    static class Order {
        List<Integer> prices;
    }

    static class Orders extends Holder<List<Order>> {}

    @Test
    void aLargeObjectOfManyOwnersIsNotRepeatedForAll() {
        List<Integer> prices = new ArrayList<>(Collections.nCopies(10_000, 1));
        List<Order> orders = Stream.generate(Order::new).limit(10_000).toList();
        orders.forEach(order -> order.prices = prices);
        byte[] snapshot = save(new Orders(), orders);
        List<Order> restored = load(new Orders(), snapshot);

        assertTrue(snapshot.length < 2 << 20, snapshot.length + " bytes");
        assertEquals(prices, restored.getFirst().prices);
        restored.forEach(order -> assertSame(restored.getFirst().prices, order.prices));
    }

    static class History {
        final Map<Integer, Pair> pairs = new TreeMap<>();
    }

    @Test
    void aSwitchCopiesALargeMapOfSharedRecordsAndItsChanges() throws IOException {
        History from = new History();
        History to = new History();
        LiveState source = SameBuildTest.live(from);
        LiveState target = SameBuildTest.live(to);
        List<Pair> pairs = ladder(50, (a, b) -> new Pair(a, Optional.ofNullable(b)));
        IntStream.range(0, 2_000).forEach(i -> from.pairs.put(i, pairs.get(i / 40)));
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        Packer changes = new Packer();
        try (Precopy precopy = Precopy.of(new TreeMap<>(Map.of("", source)))) {
            precopy.write(copy);
            from.pairs.put(0, pairs.getLast());
            precopy.saveChanges(() -> source.write(changes));
        }
        Precopy.load(new ByteArrayInputStream(copy.toByteArray()), new TreeMap<>(Map.of("", target)))
                .loadChanges(() -> target.read(new Unpacker(changes.toByteArray())));
        assertEquals(fields(from).digest(from), fields(to).digest(to));
    }

    @Test
    void aSnapshotAndARemoteReadShareRecords() {
        List<Pair> few = ladder(20, (a, b) -> new Pair(a, Optional.ofNullable(b)));
        List<Pair> deferred = new ArrayList<>(Collections.nCopies(Packer.DEFERRED_MIN, null));
        deferred.addAll(few);
        assertTrue(sharesRecords(few));
        assertTrue(sharesRecords(deferred));
        assertTrue(GraphBytes.areIn(codec(new Pairs()).encodeCopy(few)));
    }

    @SuppressWarnings("ReferenceEquality") // only a reference keeps the identity of a record
    private static boolean sharesRecords(List<Pair> pairs) {
        List<Pair> loaded = load(new Pairs(), save(new Pairs(), pairs));
        return loaded.getLast().first() == loaded.get(loaded.size() - 2);
    }
}
