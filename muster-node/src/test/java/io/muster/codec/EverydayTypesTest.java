package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.codec.view.JsonValues;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests atomic variables, map entries and classes that are created from a builder. */
@Tag("slow")
class EverydayTypesTest {
    static final class Counters {
        final AtomicLong next = new AtomicLong(7);
        final AtomicInteger small = new AtomicInteger();
        final AtomicBoolean open = new AtomicBoolean();
        final LongAdder hits = new LongAdder();
        final DoubleAdder sum = new DoubleAdder();
        final AtomicReference<String> name = new AtomicReference<>();
        final AtomicLongArray longs = new AtomicLongArray(2);
        final AtomicIntegerArray ints = new AtomicIntegerArray(1);
        final AtomicReferenceArray<String> names = new AtomicReferenceArray<>(2);

        void change() {
            next.incrementAndGet();
            small.set(2);
            open.set(true);
            hits.add(3);
            sum.add(1.5);
            name.set("ann");
            longs.set(1, 4);
            ints.set(0, 5);
            names.set(1, "bob");
        }

        @Override
        public String toString() {
            return List.of(next, small, open, hits, sum, name, longs, ints, names)
                    .toString();
        }
    }

    @Test
    void atomicVariablesAreRestoredInPlace() {
        ObjectState state = ObjectState.find(new Codecs(List.of()), Counters.class, field -> true, "");
        Counters counters = new Counters();
        LiveState live = state.of(counters);
        long blank = state.digest(counters);
        counters.change();
        Packer out = new Packer();
        live.write(out);
        Counters copy = new Counters();
        AtomicLong next = copy.next;
        LiveState other = state.of(copy);
        other.read(new Unpacker(out.toByteArray()));
        assertEquals("[8, 2, true, 3, 1.5, ann, [0, 4], [5], [null, bob]]", copy.toString());
        assertSame(next, copy.next);
        assertEquals(state.digest(counters), state.digest(copy));
        other.reset();
        assertEquals(blank, state.digest(copy));
        assertNull(copy.name.get());
    }

    @Test
    void atomicVariablesHaveAJsonFormAndTheBytesOfTheirValue() {
        TypeCodec<Counters> codec = Samples.codec(Counters.class);
        Counters counters = new Counters();
        counters.change();
        byte[] bytes = JsonValues.fromJson(codec, JsonValues.toJson(codec, codec.encode(counters), Set.of()));
        assertEquals(counters.toString(), String.valueOf(codec.decode(bytes)));
        assertThrows(IllegalArgumentException.class, () -> JsonValues.fromJson(codec, "{\"name\":[]}"));
        assertEquals(
                5L,
                Samples.codec(Long.class).decode(Samples.codec(AtomicLong.class).encode(new AtomicLong(5))));
    }

    @Test
    void entriesOfAnyMapArriveAsEqualEntries() {
        TypeCodec<List<Map.Entry<String, Integer>>> codec =
                new Samples.TypeOf<List<Map.Entry<String, Integer>>>() {}.codec();
        Map<String, Integer> map = new TreeMap<>(Map.of("a", 1));
        List<Map.Entry<String, Integer>> entries =
                List.of(map.entrySet().iterator().next(), Map.entry("b", 2));
        List<Map.Entry<String, Integer>> copy = codec.copy(entries);
        assertEquals(entries, copy);
        map.put("a", 9);
        assertEquals(List.of(Map.entry("a", 1), Map.entry("b", 2)), copy);
    }

    /** What Lombok generates for a base class with {@code @SuperBuilder}. */
    abstract static class Item {
        final @Nullable String id;

        Item(ItemBuilder<?> builder) {
            id = builder.id;
        }

        abstract static class ItemBuilder<C extends Item> {
            @Nullable
            String id;
        }
    }

    static final class Book extends Item {
        final int pages;
        final transient StringBuilder scratch = new StringBuilder("new");

        Book(BookBuilder<?> builder) {
            super(builder);
            pages = builder.pages;
        }

        static BookBuilder<?> builder() {
            return new BookBuilder<Book>() {};
        }

        abstract static class BookBuilder<C extends Book> extends ItemBuilder<C> {
            int pages;
        }
    }

    /** Has a {@code @NonNull} field. */
    static final class Film extends Item {
        Film(FilmBuilder builder) {
            super(builder);
            Objects.requireNonNull(id);
        }

        static FilmBuilder builder() {
            return new FilmBuilder();
        }

        static final class FilmBuilder extends ItemBuilder<Film> {}
    }

    @Test
    void aClassWhoseConstructorTakesItsBuilderIsStoredByField() {
        Book.BookBuilder<?> book = Book.builder();
        book.id = "b";
        book.pages = 3;
        Book copy = Objects.requireNonNull(Samples.codec(Book.class).copy(new Book(book)));
        assertEquals("b 3 new", copy.id + " " + copy.pages + " " + copy.scratch);
        Film.FilmBuilder film = Film.builder();
        film.id = "f";
        assertEquals("f", Objects.requireNonNull(Samples.codec(Film.class).copy(new Film(film))).id);
    }
}
