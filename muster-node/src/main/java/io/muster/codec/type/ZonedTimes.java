package io.muster.codec.type;

import io.muster.codec.msgpack.MalformedValueException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamConstants;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRulesException;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Restores zones and zoned times exactly as they were stored, whatever the zone rules of this JDK say.
 *
 * <p>The factories of {@code java.time} refuse an unknown zone, and move a time whose offset the local rules do not
 * allow. Its specified serial form does neither, so such a value is read from that form.
 */
public final class ZonedTimes {
    private static final String FORM_CLASS = "java.time.Ser";
    private static final long FORM_VERSION = -7683839454370182990L;
    private static final int ZONED_DATE_TIME = 6;
    private static final int REGION = 7;
    private static final int OFFSET_IN_SECONDS = 127;

    private static final int CAUSES_MAX = 16;

    private interface Fields {
        void write(DataOutputStream out) throws IOException;
    }

    private ZonedTimes() {}

    /** Returns the zone with the given id, even if this JDK lacks it. Only {@link ZoneId#getRules} then fails. */
    public static ZoneId zone(String id) {
        try {
            return ZoneId.of(id);
        } catch (ZoneRulesException unknown) {
            // Reject an id that cannot be in the time zone database, where every name begins with a capital.
            if (!Character.isUpperCase(id.charAt(0))) {
                throw unknown;
            }
            return (ZoneId) deserialize(out -> writeRegion(out, id));
        }
    }

    /** Returns the time with exactly these parts. */
    public static ZonedDateTime of(LocalDateTime local, ZoneOffset offset, String id) {
        ZoneId zone = zone(id);
        if (zone instanceof ZoneOffset || allows(zone, local, offset)) {
            return ZonedDateTime.ofLocal(local, zone, offset);
        }
        return (ZonedDateTime) deserialize(out -> {
            out.writeByte(ZONED_DATE_TIME);
            out.writeInt(local.getYear());
            out.writeByte(local.getMonthValue());
            out.writeByte(local.getDayOfMonth());
            out.writeByte(local.getHour());
            out.writeByte(local.getMinute());
            out.writeByte(local.getSecond());
            out.writeInt(local.getNano());
            out.writeByte(OFFSET_IN_SECONDS);
            out.writeInt(offset.getTotalSeconds());
            writeRegion(out, id);
        });
    }

    /** Returns the time whose {@link ZonedDateTime#toString} is the given text. */
    public static ZonedDateTime parse(String text) {
        int bracket = text.indexOf('[');
        if (bracket < 0) {
            return ZonedDateTime.parse(text);
        }
        OffsetDateTime time = OffsetDateTime.parse(text.substring(0, bracket));
        return of(time.toLocalDateTime(), time.getOffset(), text.substring(bracket + 1, text.length() - 1));
    }

    /**
     * Throws if a write failed because it used a stored zone that this JDK lacks. Such a failure must not become the
     * write's result, because other replicas may know the zone.
     *
     * @throws MalformedValueException with {@link MalformedValueException#isLocal} true
     */
    public static void rethrowIfZoneIsUnknown(Throwable failure) {
        if (Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(ZonedTimes::usesUnknownZone)) {
            throw new MalformedValueException(0, "this JDK lacks the rules of a stored time zone", failure, true);
        }
    }

    /**
     * Returns whether {@code getRules} threw the exception, which happens only for an unknown zone from {@link #zone}.
     * An unknown zone that the write itself looks up by id remains an ordinary failure.
     */
    private static boolean usesUnknownZone(Throwable thrown) {
        return thrown instanceof ZoneRulesException
                && Arrays.stream(thrown.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals("java.time.ZoneRegion")
                                && frame.getMethodName().equals("getRules"));
    }

    private static boolean allows(ZoneId zone, LocalDateTime local, ZoneOffset offset) {
        try {
            return zone.getRules().isValidOffset(local, offset);
        } catch (ZoneRulesException unknown) {
            return false;
        }
    }

    private static void writeRegion(DataOutputStream out, String id) throws IOException {
        out.writeByte(REGION);
        out.writeUTF(id);
    }

    @SuppressWarnings("BanSerializableRead") // The stream is made here, and its filter admits only java.time.
    private static Object deserialize(Fields fields) {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(stream(fields)))) {
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("java.time.*;!*"));
            return in.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("cannot restore a time that the zone rules of this JDK do not allow", e);
        }
    }

    private static byte[] stream(Fields fields) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        fields.write(new DataOutputStream(block));
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(all);
        out.writeShort(ObjectStreamConstants.STREAM_MAGIC);
        out.writeShort(ObjectStreamConstants.STREAM_VERSION);
        out.writeByte(ObjectStreamConstants.TC_OBJECT);
        out.writeByte(ObjectStreamConstants.TC_CLASSDESC);
        out.writeUTF(FORM_CLASS);
        out.writeLong(FORM_VERSION);
        out.writeByte(ObjectStreamConstants.SC_EXTERNALIZABLE | ObjectStreamConstants.SC_BLOCK_DATA);
        // The class has no fields, no annotation and no superclass.
        out.writeShort(0);
        out.writeByte(ObjectStreamConstants.TC_ENDBLOCKDATA);
        out.writeByte(ObjectStreamConstants.TC_NULL);
        out.writeByte(ObjectStreamConstants.TC_BLOCKDATALONG);
        out.writeInt(block.size());
        block.writeTo(out);
        out.writeByte(ObjectStreamConstants.TC_ENDBLOCKDATA);
        return all.toByteArray();
    }
}
