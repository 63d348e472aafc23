package io.muster.service.internal.sql;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The execution or entity that an SQL step belongs to. Its encoded form is stored in the application's database.
 *
 * @param kind {@link #EXECUTION}, {@link #ENTITY} or {@link #UNNAMED}
 * @param type the name of the workflow, job or entity type
 * @param key the key of the execution, or the id of the entity
 * @param run the id of the execution's run, or the empty string
 */
public record StepOwner(String kind, String type, String key, String run) {
    /** The kind of a workflow execution or job. */
    public static final String EXECUTION = "execution";

    /** The kind of an entity. */
    public static final String ENTITY = "entity";

    /** The kind for a row of {@code muster_effect} that records no owner. The owner's key is then the row's key. */
    static final String UNNAMED = "row";

    /** Returns an id that all runs under one key share. */
    String id() {
        return HexFormat.of().toHexDigits(SqlOperation.digest(kind + '\0' + type + '\0' + key));
    }

    /** Returns a copy without the run id, which stands for several runs under the same key. */
    StepOwner withoutRun() {
        return new StepOwner(kind, type, key, "");
    }

    byte[] encoded() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            for (String text : List.of(kind, type, key, run)) {
                out.writeUTF(text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns the owner that begins at an offset, or null if the bytes are damaged. */
    static @Nullable StepOwner decode(byte[] bytes, int offset) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, offset, bytes.length))) {
            return new StepOwner(in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF());
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public String toString() {
        return kind + " " + (type.isEmpty() ? "" : type + "/") + key;
    }
}
