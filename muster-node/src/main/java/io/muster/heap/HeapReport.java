package io.muster.heap;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * What one member knows of its heap, in bytes.
 *
 * @param member its node id
 * @param heap the size of its heap
 * @param measured what its last full collection has left, plus the counted change since then
 * @param bound like {@code measured}, but as if each later write of a bean had stored all that it could, and the
 *     application had grown too. It is never above what a collection has left plus those writes
 * @param retained what its last collection of any kind has left
 * @param led the number of static groups that it leads
 * @param groups the static groups for which it counts
 * @param tenured see {@link HeapMeter#tenured}
 */
public record HeapReport(
        String member, long heap, long measured, long bound, long retained, int led, Set<String> groups, long tenured) {
    /** Returns this report with other amounts added to {@code measured} and to {@code bound}. */
    public HeapReport plus(long toMeasured, long toBound) {
        return new HeapReport(member, heap, measured + toMeasured, bound + toBound, retained, led, groups, tenured);
    }

    /** Returns the body of a request or an answer. */
    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(member);
            out.writeLong(heap);
            out.writeLong(measured);
            out.writeLong(bound);
            out.writeLong(retained);
            out.writeInt(led);
            out.writeInt(groups.size());
            for (String group : new TreeSet<>(groups)) {
                out.writeUTF(group);
            }
            out.writeLong(tenured);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Reads what {@link #encode} has written, and ignores any bytes that follow. */
    public static HeapReport decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            String member = in.readUTF();
            long heap = in.readLong();
            long measured = in.readLong();
            long bound = in.readLong();
            long retained = in.readLong();
            int led = in.readInt();
            Set<String> groups = new HashSet<>();
            for (int left = in.readInt(); left > 0; left--) {
                groups.add(in.readUTF());
            }
            // The previous release sends no more.
            long tenured = in.available() == 0 ? heap : in.readLong();
            return new HeapReport(member, heap, measured, bound, retained, led, groups, tenured);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
