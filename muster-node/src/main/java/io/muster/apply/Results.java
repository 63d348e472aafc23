package io.muster.apply;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of values keyed by ascending numbers, such as a session's results by sequence number. Values arrive
 * roughly in order and are removed strictly in order, so nearly all operations touch only the ends. Every command
 * passes through it, and two arrays have better locality than a tree and are cheap to copy for a snapshot.
 *
 * @param <T> the value type
 */
final class Results<T> {
    private static final int CAPACITY_MIN = 8;

    // The keys in ascending order. They occupy size slots from index first, wrapping around.
    private long[] numbers = new long[CAPACITY_MIN];
    private @Nullable T[] results = newArray(CAPACITY_MIN);
    private int first;
    private int size;

    @SuppressWarnings("unchecked") // the array does not escape
    private static <T> @Nullable T[] newArray(int count) {
        return (@Nullable T[]) new @Nullable Object[count];
    }

    int size() {
        return size;
    }

    /**
     * Returns the lowest key, such as a command's sequence number, under which this ring buffer holds a value. The
     * buffer must not be empty.
     */
    long firstNumber() {
        if (size == 0) {
            throw new IllegalStateException("no result is kept");
        }
        return numbers[first];
    }

    @Nullable
    T find(long number) {
        int rank = rank(number);
        return rank < size && numbers[slot(rank)] == number ? results[slot(rank)] : null;
    }

    /** Stores a value under a key, such as a sequence number, and returns the previous value or null. */
    @Nullable
    T put(long number, T result) {
        int rank = rank(number);
        if (rank < size && numbers[slot(rank)] == number) {
            T before = results[slot(rank)];
            results[slot(rank)] = result;
            return before;
        }
        if (size == numbers.length) {
            grow();
        }
        // Under overload, a command can arrive thousands of places late. Each step moves a run that does not wrap.
        for (int at = size; at > rank; ) {
            int count = Math.clamp(slot(at), 1, at - rank);
            at -= count;
            System.arraycopy(numbers, slot(at), numbers, slot(at + 1), count);
            System.arraycopy(results, slot(at), results, slot(at + 1), count);
        }
        numbers[slot(rank)] = number;
        results[slot(rank)] = result;
        size++;
        return null;
    }

    /**
     * Removes and returns the value with the lowest key, such as a sequence number. This ring buffer must not be empty.
     */
    T removeFirst() {
        T dropped = results[first];
        if (size == 0 || dropped == null) {
            throw new IllegalStateException("no result is kept");
        }
        results[first] = null;
        first = slot(1);
        size--;
        return dropped;
    }

    /** Returns an independent copy of this ring buffer. The stored values themselves are shared. */
    Results<T> copy() {
        Results<T> copy = new Results<>();
        copy.numbers = numbers.clone();
        copy.results = results.clone();
        copy.first = first;
        copy.size = size;
        return copy;
    }

    /** Visits all stored values in ascending order of their keys. */
    void forEach(Visitor<T> visitor) {
        for (int i = 0; i < size; i++) {
            T result = results[slot(i)];
            if (result != null) {
                visitor.visit(numbers[slot(i)], result);
            }
        }
    }

    /**
     * A callback that receives each value in this ring buffer with its key, such as a command result with its sequence
     * number.
     */
    interface Visitor<T> {
        void visit(long number, T result);
    }

    /** Returns how many keys in this ring buffer are lower than the given key. */
    private int rank(long number) {
        if (size == 0 || number > numbers[slot(size - 1)]) {
            return size;
        }
        int low = 0;
        int high = size - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (numbers[slot(middle)] < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int slot(int rank) {
        return first + rank & numbers.length - 1;
    }

    private void grow() {
        long[] old = numbers;
        @Nullable T[] oldResults = results;
        int from = first;
        numbers = new long[2 * old.length];
        results = newArray(2 * old.length);
        int head = old.length - from;
        System.arraycopy(old, from, numbers, 0, head);
        System.arraycopy(old, 0, numbers, head, from);
        System.arraycopy(oldResults, from, results, 0, head);
        System.arraycopy(oldResults, 0, results, head, from);
        first = 0;
    }

    @Override
    public String toString() {
        long[] all = new long[size];
        for (int i = 0; i < size; i++) {
            all[i] = numbers[slot(i)];
        }
        return Arrays.toString(all);
    }
}
