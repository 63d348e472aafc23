package io.muster.apply.keys;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys of a group that have their results, in order of arrival. Shrinking takes the oldest rows, and
 * sets aside those that must stay, so that it never visits them again. This class is not thread-safe.
 */
final class KeyRows {
    /** The rows up to the index {@code visited}. None of them may shrink. */
    private final KeyPages aside = new KeyPages();

    private final KeyPages rest = new KeyPages();
    private long visited;
    /** How many of the other rows may shrink, unless they turn out to be refusals. */
    private int shrinkable;

    KeyRows(long visited) {
        this.visited = visited;
    }

    /** Returns the index of the last row that shrinking has visited, or 0. */
    long visited() {
        return visited;
    }

    /** Returns the oldest row that shrinking has not visited. */
    KeyPages.@Nullable Row next() {
        return rest.first();
    }

    /** Removes {@link #next}, which must exist, or sets it aside if it {@code stays}. */
    void visit(boolean stays) {
        KeyPages.Row row = uncount(rest.removeFirst());
        visited = row.index();
        if (stays) {
            aside.add(row);
        }
    }

    private KeyPages.Row uncount(KeyPages.Row row) {
        shrinkable -= row.mayShrink() ? 1 : 0;
        return row;
    }

    /** Records that the rows up to an index have been visited. No such row may be left for {@link #next}. */
    void resumeAfter(long index) {
        visited = index;
    }

    int size() {
        return aside.size() + rest.size();
    }

    /** See {@link KeyPages#bytesAtMost}. */
    long bytesAtMost() {
        return aside.bytesAtMost() + rest.bytesAtMost();
    }

    /** Estimates the heap of the rows that have not expired at {@code now}. */
    long bytesAt(long now) {
        return aside.bytesAt(now) + rest.bytesAt(now);
    }

    /** Estimates the part of {@link #bytesAt} that belongs to rows which may shrink. */
    long shrinkableBytesAt(long now) {
        return shrinkable == 0 ? 0 : (long) ((double) rest.bytesAt(now) * shrinkable / rest.size());
    }

    /** See {@link PageList#allow}. */
    void allow(long bytes) {
        rest.allow(bytes);
    }

    /** See {@link KeyPages#isSettled}. */
    boolean isSettled() {
        return aside.isSettled() && rest.isSettled();
    }

    /** See {@link KeyPages#pages}. */
    List<Iterable<byte[]>> pages() {
        return List.of(aside.pages(), rest.pages());
    }

    /** Passes to {@code action} the rows of a result of {@link #pages}. */
    static void forEach(List<Iterable<byte[]>> pages, Consumer<KeyPages.Row> action) {
        pages.forEach(part -> part.forEach(page -> KeyPages.rowsOf(page).forEach(action)));
    }

    KeyPages.@Nullable Row first() {
        return aside.size() > 0 ? aside.first() : rest.first();
    }

    KeyPages.@Nullable Row last() {
        return rest.size() > 0 ? rest.last() : aside.last();
    }

    /** Passes to {@code action} the rows after a log index, preceded by at least the last row up to it. */
    void forEachFrom(long index, Consumer<KeyPages.Row> action) {
        aside.from(index).forEach(action);
        rest.from(index).forEach(action);
    }

    KeyPages.@Nullable Row find(String key) {
        KeyPages.Row row = rest.find(key);
        return row != null || aside.size() == 0 ? row : aside.find(key);
    }

    /** Adds the newest row. Its key must be absent. */
    void add(KeyPages.Row row) {
        (row.index() <= visited ? aside : rest).add(row);
        shrinkable += row.index() > visited && row.mayShrink() ? 1 : 0;
    }

    /** Removes the oldest row, which must exist. */
    KeyPages.Row removeFirst() {
        return aside.size() > 0 ? aside.removeFirst() : uncount(rest.removeFirst());
    }

    /** Removes a key, and returns its row if it had one. */
    KeyPages.@Nullable Row remove(String key) {
        KeyPages.Row row = rest.remove(key);
        return row != null ? uncount(row) : aside.size() == 0 ? null : aside.remove(key);
    }
}
