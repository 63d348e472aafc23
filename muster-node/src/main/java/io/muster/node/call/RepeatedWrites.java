package io.muster.node.call;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.HandlerTraits;
import io.muster.duty.ExponentialBackoff;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.release.ApplicationBuild;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the voided writes of one group, so that their repetitions do not stop the group again and again.
 *
 * <p>One failure proves little, because the heap may have been full, so a command is refused only after its second
 * failure. Calls of the same write method with other arguments are refused only if its failures have delayed the
 * group's callers, and only if they are at least as large as the smallest that failed. Each period of refusal lasts
 * twice as long as the one before. Thread-safe.
 */
public final class RepeatedWrites {

    private static final ExponentialBackoff REFUSAL =
            ExponentialBackoff.doubling(Duration.ofSeconds(10), Duration.ofSeconds(640));
    private static final long MEMORY_NANOS = Duration.ofMinutes(20).toNanos();
    private static final long DECODING_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int KEPT = 1024;
    private static final int FAILURES_OF_SIMILAR = 3;
    private static final long DELAY_MILLIS = 2_000;

    /** The failures of one command, or of all commands of one write. */
    private record Failures(int count, int refusals, int leastBytes, long last, long until, String reason) {}

    private final CommandHandler handler;
    private final LongSupplier nanoTime;
    // The failures by command hash and by the name of the write method, oldest first.
    private final Map<Object, Failures> known = new LinkedHashMap<>();
    private long recorded;
    private volatile boolean refuses;
    private long refusesUntil;
    // Until when writes are decoded before they are appended.
    private long decodesUntil;

    public RepeatedWrites(CommandHandler handler, LongSupplier nanoTime) {
        this.handler = handler;
        this.nanoTime = nanoTime;
        this.decodesUntil = nanoTime.getAsLong();
    }

    /**
     * Records that a write is being voided. Does nothing if it was recorded before.
     *
     * @param delayMillis how long ago the write was appended
     * @param endless whether the write never returned; it is then refused after one failure, because a retry costs too
     *     much
     */
    public synchronized void record(Entry entry, String reason, long delayMillis, boolean endless) {
        if (entry.index() > recorded && entry.kind() == EntryKind.COMMAND) {
            recorded = entry.index();
            List<byte[]> commands = Envelope.commands(entry.payload().toArray());
            count(hash(commands), endless ? 1 : 2, 0, reason);
            if (commands.size() == 1) {
                int tolerated = delayMillis >= DELAY_MILLIS ? FAILURES_OF_SIMILAR : Integer.MAX_VALUE;
                count(handler.describe(commands.getFirst()), tolerated, commands.getFirst().length, reason);
            }
        }
    }

    private void count(Object key, int refusedFrom, int bytes, String reason) {
        long now = nanoTime.getAsLong();
        Failures before = known.remove(key);
        if (before == null || now - before.last > MEMORY_NANOS) {
            before = new Failures(0, 0, bytes, now, now, reason);
        }
        boolean refused = before.count + 1 >= refusedFrom;
        long until = refused ? now + REFUSAL.after(before.refusals + 1).toNanos() : before.until;
        int refusals = before.refusals + (refused ? 1 : 0);
        known.put(
                key, new Failures(before.count + 1, refusals, Math.min(bytes, before.leastBytes), now, until, reason));
        if (known.size() > KEPT) {
            known.remove(known.keySet().iterator().next());
        }
        if (refused) {
            checkUntil(until);
        }
    }

    private void checkUntil(long until) {
        refusesUntil = refuses && refusesUntil - until > 0 ? refusesUntil : until;
        refuses = true;
    }

    /**
     * Records that every replica has rejected a value. For a while, the leader then decodes each write, and refuses
     * exactly those that it rejects. It does not always do so, because that runs the application's constructors on the
     * event loop.
     */
    public synchronized void recordRejection() {
        decodesUntil = nanoTime.getAsLong() + DECODING_NANOS;
        checkUntil(decodesUntil);
    }

    private long hash(List<byte[]> commands) {
        CRC32C first = new CRC32C();
        long second = 0;
        for (byte[] command : commands) {
            byte[] identity = handler.identity(command);
            first.update(identity);
            second = 31 * second + Arrays.hashCode(identity);
        }
        return second << Integer.SIZE | first.getValue();
    }

    /** Returns the exception for a write that repeats voided ones, or null. The payload is that of its log entry. */
    public @Nullable MusterException refusal(@Nullable CommandId id, Payload envelope) {
        return refuses ? check(id, envelope) : null;
    }

    private synchronized @Nullable MusterException check(@Nullable CommandId id, Payload envelope) {
        long now = nanoTime.getAsLong();
        refuses = refusesUntil - now > 0;
        try {
            List<byte[]> commands = Envelope.commands(envelope.toArray());
            ApplicationBuild build =
                    decodesUntil - now > 0 ? HandlerTraits.of(handler).build() : null;
            for (byte[] command : commands) {
                if (build != null && build.rejection(command) != null) {
                    recordRejection();
                    return new VoidedWriteException(
                            VoidedWriteException.REPEATED,
                            handler.describe(command)
                                    + " has a value that cannot be decoded, as had a voided write. Change the request",
                            id);
                }
            }
            Failures found = known.get(hash(commands));
            if ((found == null || found.until - now <= 0) && commands.size() == 1) {
                found = known.get(handler.describe(commands.getFirst()));
            }
            return found == null || found.until - now <= 0 || commands.getFirst().length < found.leastBytes
                    ? null
                    : new VoidedWriteException(
                            VoidedWriteException.REPEATED,
                            "the write is refused for "
                                    + (Duration.ofNanos(found.until - now).toSeconds() + 1)
                                    + " s, because " + found.count + " like it have stopped the group: " + found.reason
                                    + ". Change the request, or fix the method",
                            id);
        } catch (RuntimeException e) {
            // Malformed commands are rejected elsewhere.
            return null;
        }
    }
}
