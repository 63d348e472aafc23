package io.muster.service.collection.internal;

import io.muster.service.collection.ReplicatedList;
import io.muster.service.internal.Bytes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicatedList}. */
final class ListView<E> extends AbstractList<E> implements ReplicatedList<E>, View<ReplicatedList<E>> {
    private static final int POSITION_BYTES = 8;

    private final DataAccess access;
    private final Element<E> elements;

    ListView(DataAccess access, Element<E> elements) {
        this.access = access;
        this.elements = elements;
    }

    @Override
    public DataAccess access() {
        return access;
    }

    @Override
    public ReplicatedList<E> with(DataAccess other) {
        return new ListView<>(other, elements);
    }

    @Override
    public int size() {
        return access.size();
    }

    @Override
    public E get(int index) {
        return elements.decode(stored(index));
    }

    private Bytes stored(int index) {
        DataQuery.Found found = access.read(new DataQuery.AtIndex(index, false));
        Objects.checkIndex(index, found.number());
        return Objects.requireNonNull(found.value());
    }

    @Override
    public E getFirst() {
        return end(false);
    }

    @Override
    public E getLast() {
        return end(true);
    }

    private E end(boolean last) {
        Bytes value = access.read(new DataQuery.AtIndex(0, last)).value();
        if (value == null) {
            throw empty();
        }
        return elements.decode(value);
    }

    private NoSuchElementException empty() {
        return new NoSuchElementException("the list '" + name() + "' is empty");
    }

    private DataReply splice(int index, boolean fromEnd, boolean remove, Collection<? extends E> inserted) {
        List<Bytes> values = inserted.stream().map(elements::encode).toList();
        access.admit(values.stream()
                .mapToLong(value -> (long) DataTable.ENTRY_OVERHEAD + POSITION_BYTES + value.size())
                .sum());
        return access.write(new DataCommand.Splice(name(), access.type(), index, fromEnd, remove, null, values));
    }

    private DataReply within(int index, DataReply reply) {
        if (reply instanceof DataReply.OutOfRange range) {
            throw new IndexOutOfBoundsException(
                    "index " + index + " in the list '" + name() + "' of size " + range.size());
        }
        return reply;
    }

    /** Throws if {@code decoder} refuses the element that a command is about to displace. */
    private void check(int index, boolean fromEnd, Function<Bytes, E> decoder) {
        DataQuery.Entry present =
                elements.mayRefuse() ? access.beforeDisplacing(new DataQuery.AtIndex(index, fromEnd)) : null;
        if (present != null) {
            var _ = decoder.apply(present.value());
        }
    }

    /** Removes and returns an element, unless {@code decoder} refuses it. */
    private Optional<E> take(int index, boolean fromEnd, Function<Bytes, E> decoder, UnaryOperator<DataReply> checked) {
        check(index, fromEnd, decoder);
        return Optional.ofNullable(DataAccess.valueOf(checked.apply(splice(index, fromEnd, true, List.of()))))
                .map(old -> access.displaced(
                        () -> decoder.apply(old), () -> insert(index, fromEnd, old) || insert(0, true, old)));
    }

    private boolean insert(int index, boolean fromEnd, Bytes value) {
        var insertion = new DataCommand.Splice(name(), access.type(), index, fromEnd, false, null, List.of(value));
        return !(access.write(insertion) instanceof DataReply.OutOfRange);
    }

    private E decodeWhole(Bytes value) {
        elements.requireWhole(value);
        return elements.decode(value);
    }

    @Override
    public boolean add(E element) {
        return addAll(List.of(element));
    }

    @Override
    public void add(int index, E element) {
        addAll(index, List.of(element));
    }

    @Override
    public boolean addAll(Collection<? extends E> added) {
        splice(0, true, false, added);
        return !added.isEmpty();
    }

    @Override
    public boolean addAll(int index, Collection<? extends E> added) {
        within(index, splice(index, false, false, added));
        return !added.isEmpty();
    }

    @Override
    public E set(int index, E element) {
        elements.beforeOverwrite(
                () -> access.read(new DataQuery.AtIndex(index, false)).value());
        Bytes next = elements.encode(element);
        check(index, false, elements::decode);
        Bytes old = Objects.requireNonNull(DataAccess.valueOf(within(index, replace(index, null, next))));
        return access.displaced(() -> elements.decode(old), () -> replace(index, next, old) instanceof DataReply.Item);
    }

    /** Replaces an element. Only the growth in size counts against {@code muster.collections.max-bytes}. */
    private DataReply replace(int index, @Nullable Bytes expected, Bytes value) {
        access.stored().beforeWrite();
        if (!access.space().fits(value.size())) {
            access.admit((long) value.size() - stored(index).size());
        }
        var replacement = new DataCommand.Splice(name(), access.type(), index, false, true, expected, List.of(value));
        // Omits the expected value if it and the new value do not fit into one command together.
        return expected == null || access.group().fits(replacement)
                ? access.write(replacement)
                : replace(index, null, value);
    }

    /** Replaces each element. If the list changes meanwhile, this fails rather than overwrite another element. */
    @Override
    public void replaceAll(UnaryOperator<E> function) {
        Objects.requireNonNull(function, "function");
        access.refuseKey("replaceAll");
        int index = 0;
        for (Iterator<Bytes> all = iterator(value -> value); all.hasNext(); index++) {
            Bytes old = all.next();
            elements.requireWhole(old);
            if (!(replace(index, old, elements.encode(function.apply(elements.decode(old))))
                    instanceof DataReply.Item)) {
                throw moved();
            }
        }
    }

    /** Sorts by swapping elements, so that neither a failure nor another writer can make it lose or duplicate one. */
    @Override
    public void sort(@Nullable Comparator<? super E> order) {
        access.refuseKey("sort");
        List<E> content = new ArrayList<>();
        forEach(content::add);
        Comparator<? super E> effective =
                order == null ? Collections.<E>reverseOrder().reversed() : order;
        List<Integer> sources =
                new ArrayList<>(IntStream.range(0, content.size()).boxed().toList());
        sources.sort(Comparator.comparing(content::get, effective));
        for (int start = 0; start < sources.size(); start++) {
            // Follows one cycle of the permutation. Each swap puts one element in its final place.
            int place = start;
            for (int source = sources.set(place, place); source != start; source = sources.set(place, place)) {
                if (access.write(new DataCommand.Swap(name(), access.type(), place, source))
                        instanceof DataReply.OutOfRange) {
                    throw moved();
                }
                place = source;
            }
        }
    }

    private ConcurrentModificationException moved() {
        return new ConcurrentModificationException("the element has moved in '" + name() + "'");
    }

    @Override
    public E remove(int index) {
        return take(index, false, elements::decode, reply -> within(index, reply))
                .orElseThrow();
    }

    @Override
    public boolean remove(@Nullable Object element) {
        access.refuseKey("a removal by value");
        Runnable limit = access.contentionLimit();
        while (true) {
            try {
                return element != null && removeFirstMatch(elements.matcher(element));
            } catch (ConcurrentModificationException moved) {
                limit.run();
            }
        }
    }

    @Override
    protected void removeRange(int from, int to) {
        access.refuseKey("the removal of a range");
        super.removeRange(from, to);
    }

    private boolean removeFirstMatch(Predicate<Bytes> matches) {
        for (Iterator<Bytes> all = iterator(value -> value); all.hasNext(); ) {
            if (matches.test(all.next())) {
                all.remove();
                return true;
            }
        }
        return false;
    }

    @Override
    public Optional<E> pollFirst() {
        return take(0, false, this::decodeWhole, UnaryOperator.identity());
    }

    @Override
    public Optional<E> pollLast() {
        return take(0, true, this::decodeWhole, UnaryOperator.identity());
    }

    @Override
    public E removeFirst() {
        return pollFirst().orElseThrow(this::empty);
    }

    @Override
    public E removeLast() {
        return pollLast().orElseThrow(this::empty);
    }

    @Override
    public void swap(int first, int second) {
        int extreme = Math.min(first, second) < 0 ? Math.min(first, second) : Math.max(first, second);
        within(extreme, access.write(new DataCommand.Swap(name(), access.type(), first, second)));
    }

    @Override
    public void truncate(int size) {
        if (size < 0) {
            throw new IllegalArgumentException("truncating '" + name() + "' to " + size + " elements: use 0 or more");
        }
        access.write(new DataCommand.Truncate(name(), access.type(), size));
    }

    @Override
    public void clear() {
        access.clear();
    }

    @Override
    public boolean contains(@Nullable Object element) {
        return indexOf(element) >= 0;
    }

    @Override
    public int indexOf(@Nullable Object element) {
        return search(element, true);
    }

    @Override
    public int lastIndexOf(@Nullable Object element) {
        return search(element, false);
    }

    private int search(@Nullable Object element, boolean first) {
        if (element == null) {
            return -1;
        }
        Predicate<Bytes> matches = elements.matcher(element);
        int found = -1;
        int index = 0;
        for (Iterator<Bytes> all = iterator(value -> value); !(first && found >= 0) && all.hasNext(); index++) {
            found = matches.test(all.next()) ? index : found;
        }
        return found;
    }

    @Override
    public Spliterator<E> spliterator() {
        return PageIterator.unsized(iterator(), Spliterator.ORDERED);
    }

    /** Returns an iterator whose {@code remove} fails if the element has moved, rather than remove another element. */
    @Override
    public Iterator<E> iterator() {
        return iterator(elements::decode);
    }

    private <T> Iterator<T> iterator(Function<Bytes, T> decode) {
        AtomicInteger next = new AtomicInteger();
        return new PageIterator<Bytes>(_ -> access.read(new DataQuery.FromIndex(next.get())).entries().stream()
                        .map(DataQuery.Entry::value)
                        .toList())
                .decoded(
                        value -> {
                            next.incrementAndGet();
                            return decode.apply(value);
                        },
                        value -> {
                            var removal = new DataCommand.Splice(
                                    name(), access.type(), next.get() - 1, false, true, value, List.of());
                            if (!(access.write(removal) instanceof DataReply.Item)) {
                                throw moved();
                            }
                            next.decrementAndGet();
                        });
    }
}
