package io.muster.node.remote;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.Requests;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.client.GroupReads;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.NodeLoop;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.CopySource;
import io.muster.node.state.NoLocalStateException;
import io.muster.node.state.StateCopies;
import io.muster.read.ReadOptions;
import io.muster.read.SessionTokenException;
import io.muster.release.ApplicationCode;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads of standbys and clients on this replica. An answer that exceeds a response is kept until the caller
 * has fetched the rest. Thread-safe.
 *
 * <pre>
 * read    str level, int staleness ms, int timeout ms, int seen index, bin query; an empty query asks for the state
 * answer  int outcome, then for ANSWERED: int index, int log time, int handle, int size, bin first part
 *         otherwise: str reason
 * rest    int handle, int offset; the answer is the next part as it is
 * </pre>
 */
public final class ReplicaReads {
    /**
     * The topic of the requests, which begin with an operation and a group id. Operations 1 and 2 belong to releases.
     */
    public static final String TOPIC = "muster.release";

    static final int READ = 3;

    /** The operation that fetches the next part of a large answer. It is the highest operation of the topic. */
    public static final int REST = 4;

    static final int ANSWERED = 0;
    /** The active release does not know the query. */
    static final int UNKNOWN_QUERY = 1;
    /** The read failed here, but may succeed later or on another replica. */
    static final int UNAVAILABLE = 2;
    /** The read would fail on every replica. */
    static final int REFUSED = 3;

    static final int INVALID_TOKEN = 4;

    /** The largest state that a standby copies for one read. */
    public static final int COPY_BYTES_MAX = 4 << 20;

    private static final int PART_BYTES = Requests.BODY_BYTES_MAX - 1024;
    private static final long KEPT_BYTES_MAX = 2L * Packer.BYTES_MAX;
    private static final long KEEP_NANOS = Duration.ofSeconds(10).toNanos();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Kept(byte[] bytes, long until) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Result(long index, long millis, byte[] bytes) {}

    /** Ends a query that cannot be answered. */
    private static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final int outcome;

        Declined(int outcome, String reason) {
            super(reason, null, false, false);
            this.outcome = outcome;
        }
    }

    /** A buffer for a copy of the state, which throws if the copy exceeds {@code COPY_BYTES_MAX}. */
    private static final class BoundedCopy extends ByteArrayOutputStream {
        private boolean exceeded;

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            exceeded |= count + length > COPY_BYTES_MAX;
            checkSize();
            super.write(bytes, offset, length);
        }

        synchronized void checkSize() {
            if (exceeded) {
                throw new Declined(REFUSED, "the state exceeds " + (COPY_BYTES_MAX >> 20) + " MiB");
            }
        }
    }

    // The large answers that callers have not fetched completely, by handle. Guarded by this.
    private final Map<Long, Kept> kept = new HashMap<>();
    private long handles;
    private final Map<Integer, LocalGroup> groups;
    private final Host host;
    private final int partBytes;

    private final Map<Integer, CopySource<Result>> copies = new HashMap<>();

    /** Prepares to serve the given groups, by their ids. */
    public ReplicaReads(Host host, MusterConfig config, Map<Integer, LocalGroup> groups, NodeLoop loop) {
        this.groups = groups;
        groups.forEach((id, group) -> copies.put(
                id, new CopySource<>(id, group.state(), loop.applier(id), () -> result(group, copy(group)))));
        this.host = host;
        this.partBytes = Math.min(PART_BYTES, config.limits().frameSize() / 2);
    }

    /** Encodes a request of the topic. */
    public static byte[] request(int group, int operation, Consumer<Packer> arguments) {
        Packer out = new Packer();
        out.integer(operation);
        out.integer(group);
        arguments.accept(out);
        return out.toByteArray();
    }

    /**
     * Answers a request whose operation and group id the caller has read. Returns null if the request is not a read, or
     * if this object does not serve the group.
     */
    public @Nullable CompletableFuture<byte[]> serve(int id, int operation, Unpacker in) {
        LocalGroup group = groups.get(id);
        if (group == null || operation < READ) {
            return null;
        }
        return operation == READ ? read(group, in) : CompletableFuture.completedFuture(rest(in));
    }

    private CompletableFuture<byte[]> read(LocalGroup group, Unpacker in) {
        Consistency level = Consistency.valueOf(in.string());
        Duration staleness = Duration.ofMillis(in.integer());
        Duration timeout = Duration.ofMillis(in.integer());
        ReadOptions options =
                level == Consistency.BOUNDED ? ReadOptions.bounded(staleness, timeout) : ReadOptions.of(level, timeout);
        long seen = in.integer();
        byte[] query = in.binary();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        host.start("muster-read", () -> {
            try {
                answer.complete(answer(group, options, seen, query));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private byte[] answer(LocalGroup group, ReadOptions options, long seen, byte[] query) {
        try {
            if (group.state().standing().kind() == ReplicaStanding.Kind.SAVING
                    && options.level() != Consistency.LOCAL) {
                throw new Declined(UNAVAILABLE, "it is writing a snapshot");
            }
            // A new or wiped member has at most the entry with the initial members. Its readiness keeps its own callers
            // away from the empty state, but not the callers of another node.
            if (group.state().applied() <= 1) {
                throw new Declined(UNAVAILABLE, "it has not received the state yet");
            }
            GroupReads reads = group.handle().reads();
            if (query.length > 0) {
                return encode(reads.readLocally(options, seen, () -> result(group, run(group, query))));
            }
            // Waits for the requested consistency with an empty read. A copy that begins afterwards is at least as
            // recent.
            var _ = reads.readLocally(options, seen, () -> true);
            return encode(
                    Objects.requireNonNull(copies.get(group.driver().id())).take(host, options.timeout()));
        } catch (Declined e) {
            return refusal(e.outcome, e);
        } catch (SessionTokenException e) {
            return refusal(INVALID_TOKEN, e);
        } catch (NoLocalStateException | MusterException e) {
            return refusal(UNAVAILABLE, e);
        }
    }

    private static Result result(LocalGroup group, byte[] bytes) {
        return new Result(group.state().applied(), StateCopies.logMillis(group.state()), bytes);
    }

    private static byte[] run(LocalGroup group, byte[] query) {
        CommandHandler handler = group.state().handler();
        ApplicationCode code = HandlerTraits.of(handler).code();
        TypedStateMachine typed = ForwardingHandler.find(handler, TypedStateMachine.class);
        byte[] result = typed != null ? typed.answer(query) : code == null ? null : code.query(query);
        if (result == null) {
            throw new Declined(UNKNOWN_QUERY, "");
        }
        return result;
    }

    private static byte[] copy(LocalGroup group) {
        BoundedCopy out = new BoundedCopy();
        try {
            group.state().handler().save(out);
        } catch (IOException e) {
            out.checkSize();
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            // Checks the size again, because the codec or the application may have wrapped the Declined exception.
            out.checkSize();
            throw e;
        }
        out.checkSize();
        return out.toByteArray();
    }

    private static byte[] refusal(int outcome, RuntimeException why) {
        Packer out = new Packer();
        out.integer(outcome);
        out.string(String.valueOf(why.getMessage()));
        return out.toByteArray();
    }

    private byte[] encode(Result result) {
        int part = partBytes;
        Packer out = new Packer();
        out.integer(ANSWERED);
        out.integer(result.index);
        out.integer(result.millis);
        out.integer(result.bytes.length > part ? keep(result.bytes, host.nanoTime()) : 0);
        out.integer(result.bytes.length);
        out.binary(result.bytes, 0, Math.min(part, result.bytes.length));
        return out.toByteArray();
    }

    private synchronized long keep(byte[] bytes, long now) {
        kept.values().removeIf(each -> each.until - now < 0);
        if (kept.values().stream().mapToLong(each -> each.bytes.length).sum() + bytes.length > KEPT_BYTES_MAX) {
            throw new Declined(UNAVAILABLE, "too many large answers are under way");
        }
        // Handles are based on the time, so that a handle from an earlier process cannot match another answer.
        handles = Math.max(handles + 1, now);
        kept.put(handles, new Kept(bytes, now + KEEP_NANOS));
        return handles;
    }

    private synchronized byte[] rest(Unpacker in) {
        long handle = in.integer();
        Kept answer = kept.get(handle);
        if (answer == null) {
            throw new IllegalStateException("the answer is no longer kept");
        }
        int offset = in.integer(0, answer.bytes.length);
        int end = Math.min(answer.bytes.length, offset + partBytes);
        if (end == answer.bytes.length) {
            kept.remove(handle);
        }
        return Arrays.copyOfRange(answer.bytes, offset, end);
    }
}
