package io.muster.codec.state;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.SumShape;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Finds records that their own constructor would change or reject during a restore. It decodes a copy, because a
 * constructor may modify its arguments. Confined to one thread.
 */
final class RecordTrials {
    private static final int TRIALS_PER_CLASS = 16;

    private final Map<Class<?>, Integer> trials = new HashMap<>();

    /**
     * Encodes and decodes a value, and reports to {@code changes} if that alters or rejects it. Only small records are
     * tested, and only the first few of each class.
     */
    void check(Shape<Object> shape, Object value, Consumer<String> changes) {
        Class<?> type = value.getClass();
        if (!type.isRecord()
                || !(shape instanceof RecordShape || shape instanceof SumShape)
                || trials.merge(type, 1, Integer::sum) > TRIALS_PER_CLASS
                || !ValueCount.isSmall(shape, value)) {
            return;
        }
        Packer out = new Packer();
        out.beExact();
        long digest;
        try {
            shape.write(out, value);
            digest = shape.digest(value, 0);
        } catch (NotEncodableException reportedByTheSurvey) {
            return;
        }
        Unpacker in = new Unpacker(out.toByteArray());
        in.beExact();
        in.attach(new Restorer());
        String record = "a " + type.getSimpleName();
        try {
            if (shape.digest(shape.read(in), 0) != digest) {
                changes.accept(record
                        + " is changed by a constructor or accessor. Compute its values in a static factory method");
            }
        } catch (RuntimeException e) {
            changes.accept(record + " is rejected by a constructor, so the restore would fail. Validate its"
                    + " values in a static factory method");
        }
    }
}
