package io.muster.service.collection.internal;

import io.muster.service.internal.RequestKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An iterator that reads one page at a time.
 *
 * @param <T> the element type
 */
final class PageIterator<T> implements Iterator<T> {
    private final Function<@Nullable T, List<T>> pageAfter;
    private Iterator<T> page = Collections.emptyIterator();
    private @Nullable T last;
    private boolean ended;

    /** Creates an iterator. {@code pageAfter} returns the page after a given element, or the first page for null. */
    PageIterator(Function<@Nullable T, List<T>> pageAfter) {
        this.pageAfter = pageAfter;
    }

    /** Returns as many leading elements as fit a page; at least one, if there is one. */
    static <T> List<T> take(Stream<T> elements, ToIntFunction<T> size) {
        List<T> taken = new ArrayList<>();
        long bytes = 0;
        for (Iterator<T> all = elements.limit(DataAccess.PAGE_ENTRIES).iterator();
                bytes < DataAccess.PAGE_BYTES && all.hasNext(); ) {
            T element = all.next();
            taken.add(element);
            bytes += size.applyAsInt(element);
        }
        return taken;
    }

    /**
     * Returns a stream of the elements without asking for their number, which a sorted set's tail view would have to
     * count.
     */
    static <T> Stream<T> lazily(Iterable<T> elements) {
        return StreamSupport.stream(unsized(elements.iterator(), 0), false);
    }

    /** Returns a spliterator of unknown size, because other nodes can change the size at any time. */
    static <T> Spliterator<T> unsized(Iterator<T> elements, int traits) {
        return Spliterators.spliteratorUnknownSize(elements, traits | Spliterator.NONNULL | Spliterator.CONCURRENT);
    }

    /** Returns an iterator that decodes each element, and removes the last returned element through {@code remove}. */
    <E> Iterator<E> decoded(Function<T, E> decode, Consumer<T> remove) {
        return new Iterator<>() {
            private @Nullable T removable;

            @Override
            public boolean hasNext() {
                return PageIterator.this.hasNext();
            }

            @Override
            public E next() {
                T element = PageIterator.this.next();
                removable = element;
                return decode.apply(element);
            }

            @Override
            public void remove() {
                T element = removable;
                if (element == null) {
                    throw new IllegalStateException("call next before remove");
                }
                RequestKey.refuse("a removal through an iterator");
                remove.accept(element);
                removable = null;
            }
        };
    }

    @Override
    public boolean hasNext() {
        if (!page.hasNext() && !ended) {
            page = pageAfter.apply(last).iterator();
            ended = !page.hasNext();
        }
        return page.hasNext();
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        T element = page.next();
        last = element;
        return element;
    }
}
