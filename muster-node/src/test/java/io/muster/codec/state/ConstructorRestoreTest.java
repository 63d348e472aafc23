package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a restore works with the code of stored classes: constructors, accessors and {@code hashCode}. */
@SuppressWarnings("SameNameButDifferent") // versions of one class
@Tag("slow")
class ConstructorRestoreTest {
    private static LiveState live(Object bean) {
        return ObjectState.find(new Codecs(List.of()), bean.getClass(), field -> true, "")
                .of(bean);
    }

    private static <T> byte[] save(T bean, Consumer<T> write) {
        LiveState state = live(bean);
        write.accept(bean);
        Packer out = new Packer();
        state.write(out);
        return out.toByteArray();
    }

    private static <T> T restore(T bean, byte[] snapshot) {
        Unpacker in = new Unpacker(snapshot);
        live(bean).read(in);
        in.finish();
        return bean;
    }

    private static <T> T restarted(Supplier<T> bean, Consumer<T> write) {
        return restore(bean.get(), save(bean.get(), write));
    }

    record Ranking(List<String> names, Map<String, List<String>> groups) {
        Ranking {
            Collections.sort(names);
            names = List.copyOf(names);
            groups.values().forEach(Collections::sort);
            groups.replaceAll((key, group) -> List.copyOf(group));
        }
    }

    static class Rankings {
        final List<Ranking> all = new ArrayList<>();
    }

    @Test
    void aRecordMayModifyItsArgumentsBeforeItMakesThemImmutable() {
        Ranking ranking = new Ranking(
                new ArrayList<>(List.of("b", "a")), new HashMap<>(Map.of("x", new ArrayList<>(List.of("d", "c")))));
        Rankings restored = restarted(Rankings::new, bean -> bean.all.add(ranking));
        assertEquals(List.of(ranking), restored.all);
        assertThrows(
                UnsupportedOperationException.class, restored.all.getFirst().names()::clear);
    }

    record Cart(List<String> items, Set<String> tags) {
        @Override
        public List<String> items() {
            return List.copyOf(items);
        }

        @Override
        public Set<String> tags() {
            return Collections.unmodifiableSet(tags);
        }

        void add(String item) {
            items.add(item);
            tags.add(item);
        }
    }

    static class Carts {
        final List<Cart> all = new ArrayList<>();
    }

    @Test
    void aReadOnlyResultOfAnAccessorDoesNotReplaceTheComponent() {
        Carts restored = restarted(Carts::new, bean -> {
            bean.all.add(new Cart(new ArrayList<>(), new TreeSet<>()));
            bean.all.getFirst().add("tea");
        });
        Cart cart = restored.all.getFirst();
        cart.add("milk");
        assertEquals(List.of("tea", "milk"), cart.items());
        assertEquals(List.of("milk", "tea"), List.copyOf(cart.tags()));
    }

    static class First {
        static class Account {
            long balance;
            final Map<String, Integer> limits;

            Account(long balance, Map<String, Integer> limits) {
                this.balance = balance;
                this.limits = limits;
            }
        }

        final List<Account> accounts = new ArrayList<>();
    }

    static class Sorted {
        static class Account {
            long balance;
            Map<String, Integer> limits;

            Account(long balance, Map<String, Integer> limits) {
                this.balance = balance;
                this.limits = Collections.synchronizedMap(new TreeMap<>(limits));
            }
        }

        final List<Account> accounts = new ArrayList<>();
    }

    static class WithRequired {
        static class Account {
            long balance;
            final Map<String, Integer> limits;
            String currency;

            Account(long balance, Map<String, Integer> limits, String currency) {
                this.balance = balance;
                this.limits = limits;
                this.currency = Objects.requireNonNull(currency);
            }
        }

        final List<Account> accounts = new ArrayList<>();
    }

    private static byte[] firstAccounts() {
        return save(new First(), bean -> bean.accounts.add(new First.Account(5, new LinkedHashMap<>(Map.of("b", 1)))));
    }

    @Test
    void aSnapshotWithoutNotesKeepsTheMapOfTheConstructor() {
        Map<String, Integer> limits =
                restore(new Sorted(), firstAccounts()).accounts.getFirst().limits;
        limits.put("a", 2);
        assertEquals(List.of("a", "b"), List.copyOf(limits.keySet()));
    }

    @Test
    void aConstructorThatRequiresAnAddedFieldRefusesTheSnapshot() {
        String message = assertThrows(MalformedValueException.class, () -> restore(new WithRequired(), firstAccounts()))
                .toString();
        assertTrue(message.contains("rejected by the constructor of Account"), message);
    }

    static class Inbox {
        int read;
        final List<String> mails;
        final transient List<String> view;

        Inbox(int read, List<String> mails) {
            this.read = read;
            this.mails = new ArrayList<>(mails);
            this.view = Collections.unmodifiableList(this.mails);
        }
    }

    static class Sessions {
        final Map<Integer, String> users = new HashMap<>();
        final transient Set<Integer> ids = users.keySet();
    }

    static class Office {
        final List<Inbox> inboxes = new ArrayList<>();
        final List<Sessions> sessions = new ArrayList<>();
    }

    @Test
    void theCollectionsThatAConstructorFillsAreKept() {
        Office restored = restarted(Office::new, bean -> bean.inboxes.add(new Inbox(0, List.of("a"))));
        Inbox inbox = restored.inboxes.getFirst();
        inbox.mails.add("b");
        assertEquals(List.of("a", "b"), inbox.view);
    }

    @Test
    void aHashTableThatWasOnceLargerIsRestoredIntoThatOfItsConstructor() {
        Office restored = restarted(Office::new, bean -> {
            Sessions sessions = new Sessions();
            for (int i = 0; i < 100; i++) {
                sessions.users.put(i, "ann");
            }
            sessions.ids.retainAll(Set.of(3, 17));
            bean.sessions.add(sessions);
        });
        assertEquals(List.of(3, 17), List.copyOf(restored.sessions.getFirst().ids));
    }

    static class Replacing {
        List<String> names = new ArrayList<>();
    }

    static class Modifying {
        final List<String> names = new ArrayList<>();
    }

    @Test
    void aFieldThatHasBecomeFinalKeepsTheListOfItsConstructor() {
        Modifying restored = restore(new Modifying(), save(new Replacing(), bean -> bean.names = List.of("ann")));
        restored.names.add("bob");
        assertEquals(List.of("ann", "bob"), restored.names);
    }

    static class Unmodifiable {
        List<String> names = Collections.unmodifiableList(new ArrayList<>(List.of("ann")));
    }

    static class Synchronizing {
        final List<String> names = Collections.synchronizedList(new ArrayList<>());
    }

    @Test
    void aListThatIsAlreadyInsideTheWrapperOfItsFieldIsNotCleared() {
        byte[] snapshot = save(
                new Unmodifiable(), bean -> bean.names = Collections.unmodifiableList(new ArrayList<>(List.of("bob"))));
        assertEquals(List.of("bob"), restore(new Synchronizing(), snapshot).names);
    }

    static class Checked {
        Set<String> names;

        Checked(Set<String> names) {
            this.names = Collections.checkedSet(names, String.class);
        }
    }

    static class Holder {
        Checked checked = new Checked(Set.of());
    }

    @Test
    void aConstructorMayKeepAViewOfItsArgument() {
        Holder restored = restarted(Holder::new, bean -> bean.checked.names = new HashSet<>(Set.of("ann")));
        assertEquals(Set.of("ann"), restored.checked.names);
    }

    /** Equal by its name, and ordered by its time. */
    record Job(String name, int time) implements Comparable<Job> {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Job job && job.name.equals(name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public int compareTo(Job other) {
            return Integer.compare(time, other.time);
        }
    }

    static class Schedule {
        final Map<Job, String> jobs = new TreeMap<>();
        Map<Job, String> current = jobs;
    }

    @Test
    void aSharedSortedMapKeepsKeysThatOnlyItsOrderTellsApart() {
        Schedule restored = restarted(Schedule::new, bean -> {
            bean.jobs.put(new Job("backup", 1), "first");
            bean.jobs.put(new Job("backup", 2), "second");
        });
        assertEquals(List.of("first", "second"), List.copyOf(restored.jobs.values()));
        assertSame(restored.jobs, restored.current);
    }

    static class Person {
        @Nullable
        Person partner;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Person person && Objects.equals(partner, person.partner);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(partner) + 1;
        }
    }

    static class People {
        final Set<Person> all = new HashSet<>();
        Map<Person, Integer> ages = Map.of();
    }

    @Test
    void aCycleInAKeyFailsTheSnapshotWithoutOverflowingTheStack() {
        List<Consumer<People>> writes = List.of(
                bean -> {
                    Person person = new Person();
                    bean.all.add(person);
                    person.partner = person;
                },
                bean -> {
                    Person person = new Person();
                    bean.ages = new LinkedHashMap<>(Map.of(person, 1));
                    person.partner = person;
                });
        for (Consumer<People> write : writes) {
            String message = assertThrows(NotEncodableException.class, () -> save(new People(), write))
                    .toString();
            assertTrue(message.contains("or a cycle"), message);
        }
    }
}
