package io.muster.service.workflow.internal;

import io.muster.platform.KeyedRandom;
import io.muster.service.internal.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The generator of a run with a secret. It extends {@link Random}, whose algorithms are specified, so that a newer JDK
 * makes the same numbers of its bits. Open workflows depend on the sequence, so it must never change.
 */
public final class RunRandom extends Random {
    private static final long serialVersionUID = 1L;
    private static final int SECRET_BYTES = 16;

    private final transient KeyedRandom source;

    private RunRandom(Bytes secret, long seed) {
        super(0);
        this.source = new KeyedRandom(secret.array(), seed);
    }

    /** Returns the generator of a run. One that has no secret draws what older versions of Muster draw. */
    static Random of(Steps.Run run) {
        Bytes secret = run.secret();
        return secret == null ? new Random(run.seed()) : new RunRandom(secret, run.seed());
    }

    /** Returns the secret of an execution, which does not reveal the one that it derives from; null without that. */
    public static @Nullable Bytes secret(@Nullable Bytes from, String runId) {
        if (from == null) {
            return null;
        }
        byte[] id = runId.getBytes(StandardCharsets.UTF_8);
        byte[] both = ByteBuffer.allocate(from.size() + id.length)
                .put(from.array())
                .put(id)
                .array();
        return Bytes.of(Arrays.copyOf(Bytes.sha256(both), SECRET_BYTES));
    }

    @Override
    protected int next(int bits) {
        return (int) (source.nextLong() >>> (Long.SIZE - bits));
    }
}
