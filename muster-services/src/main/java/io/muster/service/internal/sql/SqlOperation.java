package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import io.muster.platform.Sha256;
import io.muster.service.internal.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Identifies what an SQL step does. The step's row in {@code muster_effect} stores this as a header before the outcome.
 * A recovery rewinds the log and not the database, so a later step can have the key of a row that another operation has
 * written.
 *
 * @param method the digest of the method and, for an entity, of its address
 * @param input the digest of the arguments and, for an entity, of its state before the call
 * @param code the fingerprint of the calling workflow, or 0
 * @param recovery the {@linkplain io.muster.ApplyContext#recovery number of the shard's latest recovery}
 * @param mode how the operation is recorded and compared
 * @param owner the execution or entity that runs the step, which is recorded after the header; null while a member may
 *     be unable to read it
 */
public record SqlOperation(
        long method,
        long input,
        long code,
        long recovery,
        Mode mode,
        @Nullable StepOwner owner) {
    /**
     * The first byte of a row's header, and of the owner that may follow the header. No MessagePack value begins with
     * this byte, so neither can be mistaken for an outcome. A row written at command level 1 holds only the outcome.
     */
    private static final byte MARKER = (byte) 0xc1;

    private static final int HEADER_BYTES = 1 + 4 * Long.BYTES;

    /** How an operation is compared with a recorded one. */
    public enum Mode {
        /** The input may differ between attempts, as long as no recovery lies between them. */
        UNCHECKED_INPUT,
        CHECKED
    }

    /** Returns 64 bits of the SHA-256 of some values. */
    public static long digest(Bytes... values) {
        MessageDigest sha = Sha256.newDigest();
        for (Bytes value : values) {
            sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(value.size()).array());
            sha.update(value.array());
        }
        return ByteBuffer.wrap(sha.digest()).getLong();
    }

    /** Returns 64 bits of the SHA-256 of a text. */
    public static long digest(String text) {
        return digest(Bytes.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the content of the row for an outcome. */
    Bytes stored(Bytes outcome) {
        byte[] named = owner == null ? new byte[0] : owner.encoded();
        ByteBuffer row = ByteBuffer.allocate(HEADER_BYTES + (owner == null ? 0 : 1 + named.length) + outcome.size())
                .put(MARKER)
                .putLong(method)
                .putLong(input)
                .putLong(code)
                .putLong(recovery);
        if (owner != null) {
            row.put(MARKER).put(named);
        }
        return Bytes.of(row.put(outcome.array()).array());
    }

    private static boolean hasHeader(byte[] row) {
        return row.length >= HEADER_BYTES && row[0] == MARKER;
    }

    /** Returns the owner that the beginning of a row records, or null. */
    static @Nullable StepOwner ownerIn(byte[] row) {
        boolean named = hasHeader(row) && row.length > HEADER_BYTES && row[HEADER_BYTES] == MARKER;
        return named ? StepOwner.decode(row, HEADER_BYTES + 1) : null;
    }

    /** Returns whether a row was written before a recovery. It needs only the beginning of the row. */
    static boolean precedes(EffectTables.Effect row, long recovery) {
        byte[] bytes = row.result().array();
        return hasHeader(bytes)
                ? ByteBuffer.wrap(bytes).getLong(HEADER_BYTES - Long.BYTES) < recovery
                : row.created() < recovery * 1000;
    }

    /**
     * Returns the outcome in an existing row if this operation has written it, and otherwise {@code Parked} with the
     * reason.
     */
    SqlSteps.Result outcomeIn(EffectTables.Effect row, String key) {
        byte[] bytes = row.result().array();
        boolean header = hasHeader(bytes);
        String writer = header
                ? otherWriter(ByteBuffer.wrap(bytes, 1, HEADER_BYTES - 1))
                : row.created() < recovery * 1000
                        ? "an older version of Muster, which did not record the operation"
                        : null;
        if (writer == null) {
            StepOwner named = ownerIn(bytes);
            int start = HEADER_BYTES + (named == null ? 0 : 1 + named.encoded().length);
            return new SqlSteps.Committed(
                    header ? Bytes.of(Arrays.copyOfRange(bytes, start, bytes.length)) : row.result());
        }
        return new SqlSteps.Parked(ServiceCodes.OTHER_OPERATION_IN_ROW + " the row '" + key
                + "' of muster_effect was committed by " + writer
                + (recovery == 0 ? "" : ", probably before the cluster was recovered")
                + ". That SQL stays in effect, and this step has not run. To run it, delete the"
                + " row, or retry an execution anew from this step");
    }

    private @Nullable String otherWriter(ByteBuffer header) {
        if (header.getLong() != method) {
            return "another method";
        }
        boolean sameInput = header.getLong() == input;
        // A deployment may change the arguments of a step that has committed and is not in the journal yet.
        boolean mayDiffer = header.getLong() != code || mode == Mode.UNCHECKED_INPUT;
        return sameInput || (mayDiffer && header.getLong() == recovery)
                ? null
                : "this method with other arguments or on another state";
    }
}
