package io.muster.codec;

import io.muster.MusterException;
import io.muster.bytecode.Classes;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.scope.ReplayScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the result of a call leaves out of an exception: its stack trace, its causes, and text that the JVM generates.
 * These may differ between replicas, so they are never stored or compared. Immutable.
 *
 * @param frames the frames of the application, without those of the code that has called it
 * @param fields the exception as {@link FailureCodec} encodes it, or empty
 * @param properties the values of the getters, for a class of the JDK
 * @param own whether the exception is Muster's, which a caller would mistake for the outcome of its own call
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record FailureDetails(
        String className,
        @Nullable String message,
        List<StackTraceElement> frames,
        byte[] fields,
        Map<String, String> properties,
        boolean own,
        @Nullable FailureDetails cause,
        List<FailureDetails> suppressed) {
    private static final int FRAMES_MAX = 128;
    private static final int EXCEPTIONS_MAX = 16;
    private static final int FIELD_BYTES_MAX = 16 << 10;
    private static final byte[] NO_FIELDS = {};

    /**
     * Describes an exception, or returns null if its own methods fail.
     *
     * @param invoker the class that has called the application's method
     */
    public static @Nullable FailureDetails of(Throwable thrown, Class<?> invoker, FailureCodec codec) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        ReplayScope outer = ReplayScope.swap(null);
        try {
            return of(thrown, invoker.getName(), codec, seen);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            return null;
        } finally {
            ReplayScope.swap(outer);
        }
    }

    private static FailureDetails of(Throwable thrown, String invoker, FailureCodec codec, Set<Throwable> seen) {
        seen.add(thrown);
        Throwable next = thrown.getCause();
        FailureDetails cause = next != null && hasRoom(next, seen) ? of(next, invoker, codec, seen) : null;
        List<FailureDetails> suppressed = new ArrayList<>();
        for (Throwable each : thrown.getSuppressed()) {
            if (hasRoom(each, seen)) {
                suppressed.add(of(each, invoker, codec, seen));
            }
        }
        boolean own = thrown instanceof MusterException || thrown instanceof NotEncodableException;
        boolean ofJdk = Classes.isOfJdk(thrown.getClass());
        FailureCodec single = own || ofJdk ? null : codec.ofClass(thrown.getClass());
        byte[] fields = single == null ? NO_FIELDS : single.encode(thrown);
        return new FailureDetails(
                thrown.getClass().getName(),
                FailureText.whole(thrown),
                Stream.of(thrown.getStackTrace())
                        .takeWhile(frame -> !frame.getClassName().equals(invoker))
                        .limit(FRAMES_MAX)
                        .toList(),
                fields.length > FIELD_BYTES_MAX ? NO_FIELDS : fields,
                ofJdk ? JdkFailures.properties(thrown) : Map.of(),
                own,
                cause,
                suppressed);
    }

    private static boolean hasRoom(Throwable next, Set<Throwable> seen) {
        return seen.size() < EXCEPTIONS_MAX && !seen.contains(next);
    }

    /** Returns the details of an exception of which only the class and the message are known. */
    static FailureDetails of(FailureCodec.Summary summary) {
        return new FailureDetails(
                summary.className(), summary.message(), List.of(), NO_FIELDS, Map.of(), false, null, List.of());
    }

    /** Estimates the heap bytes of this object. */
    long weight() {
        return 200
                + (message == null ? 0 : 2L * message.length())
                + 56L * frames.size()
                + fields.length
                + properties.values().stream()
                        .mapToLong(text -> 100 + 2L * text.length())
                        .sum()
                + (cause == null ? 0 : cause.weight())
                + suppressed.stream().mapToLong(FailureDetails::weight).sum();
    }

    void write(Packer out) {
        out.string(className);
        write(out, message);
        out.integer(frames.size());
        for (StackTraceElement frame : frames) {
            write(out, frame.getModuleName());
            write(out, frame.getClassName());
            write(out, frame.getMethodName());
            write(out, frame.getFileName());
            out.integer(frame.getLineNumber());
        }
        out.binary(fields);
        out.integer(properties.size());
        properties.forEach((name, value) -> {
            out.string(name);
            out.string(value);
        });
        out.bool(own);
        if (cause == null) {
            out.nil();
        } else {
            cause.write(out);
        }
        out.integer(suppressed.size());
        suppressed.forEach(each -> each.write(out));
    }

    private static void write(Packer out, @Nullable String text) {
        if (text == null) {
            out.nil();
        } else {
            out.string(FailureText.wellFormed(text));
        }
    }

    /**
     * Reads what {@link #write} has written.
     *
     * @throws MalformedValueException if the bytes have another format
     */
    static FailureDetails read(Unpacker in) {
        return read(in, EXCEPTIONS_MAX);
    }

    private static FailureDetails read(Unpacker in, int depth) {
        if (depth == 0) {
            throw in.malformed("the exceptions are nested too deeply");
        }
        String className = in.string();
        String message = text(in);
        List<StackTraceElement> frames = new ArrayList<>();
        for (int left = in.integer(0, FRAMES_MAX); left > 0; left--) {
            frames.add(new StackTraceElement(
                    null, text(in), null, in.string(), in.string(), text(in), (int) in.integer()));
        }
        byte[] fields = in.binary();
        Map<String, String> properties = new TreeMap<>();
        for (long left = in.integer(); left > 0; left--) {
            properties.put(in.string(), in.string());
        }
        boolean own = in.bool();
        FailureDetails cause = in.nil() ? null : read(in, depth - 1);
        List<FailureDetails> suppressed = new ArrayList<>();
        for (int left = in.integer(0, EXCEPTIONS_MAX); left > 0; left--) {
            suppressed.add(read(in, depth - 1));
        }
        return new FailureDetails(className, message, frames, fields, properties, own, cause, suppressed);
    }

    private static @Nullable String text(Unpacker in) {
        return in.nil() ? null : in.string();
    }
}
