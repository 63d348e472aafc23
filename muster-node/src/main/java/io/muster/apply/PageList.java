package io.muster.apply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of numbered byte arrays (pages) that grows at its end. While the list is large, it compresses each page
 * that no longer grows. Pages are replaced and never modified, so a snapshot can share them. This class is not
 * thread-safe.
 */
final class PageList {
    private static final int PAGE_BYTES = 2048;

    /** The size up to which pages stay uncompressed, because compression costs a few microseconds per row. */
    private static final long PLAIN_BYTES_MAX = 4 << 20;

    /** The heap of a page's record, array header and slot. */
    private static final int PAGE_OVERHEAD = 52;

    /** A page, whose bytes are compressed if there are fewer than {@code length}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(byte[] stored, int length) {
        byte[] content() {
            if (stored.length == length) {
                return stored;
            }
            Inflater inflater = new Inflater(true);
            try {
                byte[] content = new byte[length];
                inflater.setInput(stored);
                inflater.inflate(content);
                return content;
            } catch (DataFormatException e) {
                throw new IllegalStateException("a page of idempotency keys is damaged in memory", e);
            } finally {
                inflater.end();
            }
        }
    }

    // An empty page is null. The pages from head on are in use, and the first and the last of those are not empty.
    private final List<@Nullable Page> pages = new ArrayList<>();
    private int head;
    private long base;
    private long bytes;
    private @Nullable Deflater deflater;

    /** Returns the heap that the pages take. */
    long bytes() {
        return bytes;
    }

    /** Returns the number of the first page. */
    long first() {
        return base + head;
    }

    /** Returns the number after that of the last page. */
    long end() {
        return base + pages.size();
    }

    /** Returns the content of a page, which the caller must not modify. */
    byte[] get(long number) {
        Page page = pages.get((int) (number - base));
        return page == null ? new byte[0] : page.content();
    }

    /** Adds bytes to the last page or to a new one, and returns its number. */
    long append(byte[] row) {
        byte[] last = first() == end() ? null : get(end() - 1);
        if (last != null && last.length + row.length <= PAGE_BYTES) {
            byte[] longer = Arrays.copyOf(last, last.length + row.length);
            System.arraycopy(row, 0, longer, last.length, row.length);
            set(end() - 1, longer);
            return end() - 1;
        }
        pages.add(null);
        set(end() - 1, row);
        if (last != null) {
            set(end() - 2, last);
        }
        return end() - 1;
    }

    /** Replaces the content of a page. An empty page at either end is dropped. */
    void set(long number, byte[] content) {
        // Never compress the last page, which grows, or the first, which shrinks with each expired key.
        boolean packs = bytes > PLAIN_BYTES_MAX && number > first() && number < end() - 1;
        Page page = content.length == 0 ? null : new Page(packs ? compress(content) : content, content.length);
        bytes += heapOf(page) - heapOf(pages.set((int) (number - base), page));
        while (head < pages.size() && pages.getLast() == null) {
            pages.removeLast();
        }
        while (head < pages.size() && pages.get(head) == null) {
            head++;
        }
        if (head > pages.size() / 2) {
            pages.subList(0, head).clear();
            base += head;
            head = 0;
        }
    }

    private static long heapOf(@Nullable Page page) {
        return page == null ? 0 : PAGE_OVERHEAD + page.stored.length;
    }

    private byte[] compress(byte[] content) {
        Deflater packer = deflater == null ? new Deflater(Deflater.BEST_SPEED, true) : deflater;
        deflater = packer;
        packer.reset();
        packer.setInput(content);
        packer.finish();
        byte[] packed = new byte[content.length - 1];
        int length = packer.deflate(packed);
        return packer.finished() ? Arrays.copyOf(packed, length) : content;
    }

    /** Returns the contents of the present pages, the oldest first. Any thread may read them later. */
    Iterable<byte[]> freeze() {
        List<@Nullable Page> frozen = new ArrayList<>(pages);
        return () -> frozen.stream()
                .flatMap(page -> page == null ? Stream.empty() : Stream.of(page.content()))
                .iterator();
    }
}
