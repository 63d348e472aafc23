package io.muster.service.workflow.internal.journal.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A binary min-heap of rows of six numbers, with a hash index, in primitive arrays. The first number orders the rows,
 * and the next two are a uniformly distributed key, which also breaks ties. The arrays shrink with the content.
 */
final class ReceiptHeap {
    static final int WORDS = 6;
    private static final int ORDER_WORDS = 3;
    private static final int CHUNK_ROWS = 128;
    private static final int INDEX_MIN = 16;

    private final List<long[]> chunks = new ArrayList<>();

    /** The position of each row plus one, with linear probing; 0 is free. */
    private int[] index = new int[INDEX_MIN];

    private int size;

    int size() {
        return size;
    }

    private long word(int position, int word) {
        return chunks.get(position / CHUNK_ROWS)[position % CHUNK_ROWS * WORDS + word];
    }

    /** Returns a copy of the row at a position. The least row is at 0. */
    long[] row(int position) {
        int from = position % CHUNK_ROWS * WORDS;
        return Arrays.copyOfRange(chunks.get(position / CHUNK_ROWS), from, from + WORDS);
    }

    /** Returns a copy of all rows, in chunks. Adding them in this order gives the same heap. */
    List<long[]> copy() {
        List<long[]> copy = new ArrayList<>();
        for (int from = 0; from < size; from += CHUNK_ROWS) {
            copy.add(Arrays.copyOf(chunks.get(from / CHUNK_ROWS), Math.min(CHUNK_ROWS, size - from) * WORDS));
        }
        return copy;
    }

    private int home(long high) {
        return (int) high & (index.length - 1);
    }

    private int next(int cell) {
        return (cell + 1) & (index.length - 1);
    }

    /** Returns the cell of a key, or the free cell where it belongs. */
    private int cell(long high, long low) {
        int cell = home(high);
        while (index[cell] != 0 && (word(index[cell] - 1, 1) != high || word(index[cell] - 1, 2) != low)) {
            cell = next(cell);
        }
        return cell;
    }

    private int cellOf(int position) {
        int cell = home(word(position, 1));
        while (index[cell] != position + 1) {
            cell = next(cell);
        }
        return cell;
    }

    long @Nullable [] find(long high, long low) {
        int found = index[cell(high, low)];
        return found == 0 ? null : row(found - 1);
    }

    /** Adds a row whose key is absent. */
    void add(long[] row) {
        if (size >= index.length / 4 * 3) {
            reindex(index.length * 2);
        }
        if (size == chunks.size() * CHUNK_ROWS) {
            chunks.add(new long[CHUNK_ROWS * WORDS]);
        }
        place(row, size++);
    }

    /** Removes the row of a key, and returns it or null. */
    long @Nullable [] remove(long high, long low) {
        int cell = cell(high, low);
        if (index[cell] == 0) {
            return null;
        }
        int position = index[cell] - 1;
        long[] removed = row(position);
        free(cell);
        if (position != --size) {
            free(cellOf(size));
            place(row(size), position);
        }
        if (size % CHUNK_ROWS == 0) {
            chunks.removeLast();
        }
        if (index.length > INDEX_MIN && size < index.length / 4) {
            reindex(index.length / 2);
        }
        return removed;
    }

    /** Frees an index cell, and shifts later cells back so that linear probing still finds them. */
    private void free(int cell) {
        int mask = index.length - 1;
        int gap = cell;
        for (int at = next(cell); index[at] != 0; at = next(at)) {
            if (((at - home(word(index[at] - 1, 1))) & mask) >= ((at - gap) & mask)) {
                index[gap] = index[at];
                gap = at;
            }
        }
        index[gap] = 0;
    }

    /** Stores a row, beginning at a position that no cell refers to. */
    private void place(long[] row, int vacant) {
        int at = vacant;
        while (at > 0 && less(row, row((at - 1) / 2))) {
            at = move((at - 1) / 2, at);
        }
        for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
            int least = child + 1 < size && less(row(child + 1), row(child)) ? child + 1 : child;
            if (!less(row(least), row)) {
                break;
            }
            at = move(least, at);
        }
        write(row, at);
        index[cell(row[1], row[2])] = at + 1;
    }

    private static boolean less(long[] one, long[] other) {
        return Arrays.compare(one, 0, ORDER_WORDS, other, 0, ORDER_WORDS) < 0;
    }

    /** Moves a row, and returns the position that it has left. */
    private int move(int from, int to) {
        index[cellOf(from)] = to + 1;
        write(row(from), to);
        return from;
    }

    private void write(long[] row, int position) {
        System.arraycopy(row, 0, chunks.get(position / CHUNK_ROWS), position % CHUNK_ROWS * WORDS, WORDS);
    }

    private void reindex(int length) {
        index = new int[length];
        for (int position = 0; position < size; position++) {
            index[cell(word(position, 1), word(position, 2))] = position + 1;
        }
    }
}
