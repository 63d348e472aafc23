package io.muster.codec;

import org.jspecify.annotations.Nullable;

/**
 * Prefetches the elements of a collection in batches before they are encoded. Encoding a large collection is dominated
 * by cache misses; overlapping them cuts the time for a million entries almost in half.
 */
final class ElementPrefetcher {
    private static final int AT_ONCE = 128;
    private static final int ROOM_MAX = 4 << 10;

    private final @Nullable Object[] gathered;
    private int size;
    // where what is written for each of them begins; empty if they stay as they come
    private final int[] begins;
    private int begun;

    /**
     * For a collection.
     *
     * @param places how many objects it holds; a map has two for each entry
     * @param sorted how many elements or entries {@link #sort} will put in order; 0 if they stay as they come
     */
    ElementPrefetcher(long places, int sorted) {
        gathered = new @Nullable Object[(int) Math.max(2, Math.min(AT_ONCE, places))];
        begins = new int[sorted];
    }

    /** Adds an element, and says whether it is time to write them. */
    boolean add(@Nullable Object element) {
        gathered[size++] = element;
        return size == gathered.length;
    }

    /** Fetches all from memory, and makes room for their text: a result that nobody needs would not be computed. */
    int fetch(Packer out) {
        int chars = 0;
        for (int i = 0; i < size; i++) {
            if (gathered[i] instanceof String text) {
                chars += Math.min(ROOM_MAX, text.length());
            }
        }
        out.room(Math.min(ROOM_MAX, chars));
        int count = size;
        size = 0;
        return count;
    }

    /** The next element or entry is about to be written. */
    void begin(Packer out) {
        if (begun < begins.length) {
            begins[begun++] = out.size();
        }
    }

    /** All are written. */
    void sort(Packer out) {
        if (begins.length > 1) {
            out.sort(begins);
        }
    }

    @Nullable
    Object at(int index) {
        return gathered[index];
    }
}
