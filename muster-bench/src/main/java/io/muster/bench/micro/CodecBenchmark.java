package io.muster.bench.micro;

import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Encodes and decodes a small command, and frames it as a log record. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CodecBenchmark {
    /** A typical command. */
    public record Transfer(String from, String to, long cents) {}

    private final TypeCodec<Transfer> codec = new Codecs().of(Transfer.class, "Transfer");
    private final Transfer command = new Transfer("account-17", "account-4711", 1999);
    private final byte[] encoded = codec.encode(command);
    private final Entry entry = new Entry(1, 1, EntryKind.COMMAND, Payload.wrap(encoded));
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1024);

    /** Encodes the command. */
    @Benchmark
    public byte[] encode() {
        return codec.encode(command);
    }

    /** Decodes the command. */
    @Benchmark
    public @Nullable Transfer decode() {
        return codec.decode(encoded);
    }

    /** Writes a record with its checksum. */
    @Benchmark
    public int frame() {
        RecordFormat.put(entry, 1, buffer.clear());
        return buffer.position();
    }
}
