package io.muster.apply.keys;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of numbered byte arrays (pages) that grows at its end. While the list is large, it compresses the pages
 * that no longer grow, the newest first, because they stay longest. The content of a page never changes, so a snapshot
 * can share it. This class is not thread-safe.
 *
 * <p>Another thread compresses the pages. The list never waits for that thread: if it needs the size of a page that is
 * not compressed yet, it compresses the page itself. No result therefore depends on timing.
 */
final class PageList {
    private static final int PAGE_BYTES = 2048;

    /** The size up to which pages stay uncompressed, because compression costs a few microseconds per row. */
    private static final long PLAIN_BYTES_MAX = 4 << 20;

    /** The pages between two calls of {@link #allow} from which compression takes a noticeable part of a core. */
    private static final int BUSY_PAGES = 64;

    /** The calls of {@link #allow} for which a list counts as busy, so that a short lull changes nothing. */
    private static final int BUSY_CALLS = 60;

    /** The heap of a page's record, array header and slot. */
    private static final int PAGE_OVERHEAD = 52;

    /** The number of pages for which a task is worth starting. */
    private static final int BATCH = 32;

    private static final int PENDING_MAX = 4 * BATCH;
    private static final byte[] EMPTY = {};

    private final Executor background;

    /** The pages that are to be compressed, and that {@code bytes} still counts at their full length. */
    private final SequencedSet<Page> pending = new LinkedHashSet<>();

    /** The numbers of the full pages that were left uncompressed, the newest last. */
    private final SequencedSet<Long> plain = new LinkedHashSet<>();

    private volatile long plainBytesMax = PLAIN_BYTES_MAX;
    private volatile long busyBytesMax = PLAIN_BYTES_MAX;
    private final AtomicInteger newPages = new AtomicInteger();
    private int busyCalls;

    private long contentBytes;
    private int unassigned;
    private volatile boolean compressing;

    // An empty page is null. The pages from head on are in use, and the first and the last of those are not empty.
    private final List<@Nullable Page> pages = new ArrayList<>();
    private int head;
    private long base;
    private long bytes;
    private @Nullable Deflater deflater;

    // The first page is read for its expiry, and again to remove a row. These fields spare the second inflation.
    private @Nullable Page oldest;
    private byte[] oldestContent = EMPTY;

    PageList(Executor background) {
        this.background = background;
    }

    /**
     * Lets a busy list grow to a size without compression. Any other list is compressed early, so that the forecast of
     * its budget sees the final size of a row. One other thread may call this, once a second.
     */
    void allow(long size) {
        busyCalls = newPages.getAndSet(0) >= BUSY_PAGES ? BUSY_CALLS : Math.max(0, busyCalls - 1);
        busyBytesMax = Math.max(PLAIN_BYTES_MAX, size);
        plainBytesMax = Math.max(PLAIN_BYTES_MAX, busyCalls > 0 ? size : 0);
    }

    /** Returns the heap that the pages take once the pending ones are compressed. */
    long bytes() {
        settle(0);
        return bytes;
    }

    /** Returns an upper bound of {@link #bytes}, without compressing anything. */
    long bytesAtMost() {
        return bytes;
    }

    /** Returns whether {@link #bytesAtMost} is exact. */
    boolean isSettled() {
        return pending.isEmpty();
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
        if (page == null) {
            return EMPTY;
        }
        if (number != first()) {
            return page.content();
        }
        if (!page.equals(oldest)) {
            oldestContent = page.content();
            oldest = page;
        }
        return oldestContent;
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
        if (newPages.incrementAndGet() == BUSY_PAGES) {
            // A peak after a quiet minute must not spend its first second on compression.
            plainBytesMax = busyBytesMax;
        }
        set(end() - 1, row);
        if (last != null) {
            set(end() - 2, last);
        }
        return end() - 1;
    }

    /** Replaces the content of a page. An empty page at either end is dropped. */
    void set(long number, byte[] content) {

        Page page = content.length == 0 ? null : new Page(content);
        Page old = pages.set((int) (number - base), page);
        if (old != null) {
            if (old.equals(oldest)) {
                oldest = null;
                oldestContent = EMPTY;
            }
            boolean wasPending = !pending.isEmpty() && pending.remove(old);
            contentBytes -= old.length();
            bytes -= PAGE_OVERHEAD + (wasPending ? old.length() : old.storedLength());
        }
        if (page != null) {
            bytes += PAGE_OVERHEAD + page.length();
            contentBytes += page.length();
        } else {
            plain.remove(number);
        }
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
        if (page != null && isInner(number)) {
            plain.add(number);
            compressExcess();
        }
    }

    /** Excludes the last page, which grows, and the first, which shrinks with each expired key. */
    private boolean isInner(long number) {
        return number > first() && number < end() - 1;
    }

    /** Takes two pages for each new one, so that a growing list is soon compressed as a whole. */
    private void compressExcess() {
        for (int i = 0; i < 2 && !plain.isEmpty() && contentBytes > plainBytesMax; i++) {
            long number = plain.removeLast();
            if (isInner(number)) {
                compressLater(Objects.requireNonNull(pages.get((int) (number - base))));
            }
        }
    }

    private void compressLater(Page page) {
        pending.add(page);

        settle(PENDING_MAX);
        unassigned = Math.min(unassigned + 1, pending.size());
        if (unassigned >= BATCH && !compressing) {
            unassigned = 0;
            compressing = true;
            // The task begins with the newest page, because settle() begins with the oldest.
            List<Page> batch = List.copyOf(pending.reversed());
            background.execute(() -> compress(batch));
        }
    }

    private void compress(List<Page> batch) {
        Deflater own = Page.newDeflater();
        try {
            for (Page page : batch) {
                page.compress(own);
            }
        } finally {
            own.end();
            compressing = false;
        }
    }

    /** Counts the oldest pending pages at their compressed size, until at most {@code left} are pending. */
    private void settle(int left) {
        while (pending.size() > left) {
            deflater = deflater == null ? Page.newDeflater() : deflater;
            Page page = pending.getFirst();
            page.compress(deflater);
            pending.removeFirst();

            bytes -= page.length() - page.storedLength();
        }
    }

    /** Returns the contents of the present pages, the oldest first. Any thread may read them later. */
    Iterable<byte[]> freeze() {
        List<@Nullable Page> frozen = new ArrayList<>(pages);
        return () -> frozen.stream()
                .flatMap(page -> page == null ? Stream.empty() : Stream.of(page.content()))
                .iterator();
    }
}
