package io.muster.serializer.eclipse;

import io.muster.spi.GraphSerializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.serializer.Serializer;
import org.eclipse.serializer.SerializerFoundation;
import org.eclipse.serializer.memory.XMemory;
import org.eclipse.serializer.persistence.binary.types.Binary;
import org.eclipse.serializer.persistence.binary.types.ChunksWrapper;

/**
 * Encodes one field.
 *
 * <pre>
 *  byte     format, 1
 *  boolean  whether the objects are big-endian
 *  text     the field's generic type
 *  int n, then n times: UTF class name, text shape (see {@link Classes#shape})
 *  text     Eclipse Serializer's type dictionary
 *  the objects, to the end
 * </pre>
 *
 * <p>A text is an int and that many bytes of UTF-8. Type ids are local to a serializer, so each call uses a new one.
 */
record GraphCodec(AllowList allowed) implements GraphSerializer.Codec {
    private static final byte FORMAT = 1;
    private static final boolean BIG_ENDIAN = ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN;

    /** Also decodes the result, because a snapshot that loads wrongly would replace the log. */
    @Override
    public byte[] encode(Object root) {
        Graph graph = new Graph(root, allowed);
        graph.requireAllowed();
        byte[] bytes = write(root, graph.classes());
        Graph copy = new Graph(decode(bytes), allowed);
        if (copy.digest() != graph.digest() || !copy.findsAllKeys()) {
            throw new IllegalStateException(
                    "the graph changes when it is saved and loaded. Look for an equals, hashCode"
                            + " or compareTo that reads a transient field,"
                            + " or for a key that was changed inside a map or set");
        }
        return bytes;
    }

    private byte[] write(Object root, List<Class<?>> classes) {
        SerializerFoundation<?> foundation =
                new Handlers(classes, allowed.loader()).configure(SerializerFoundation.New());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Serializer<Binary> serializer = Serializer.Binary(foundation);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            // The array lets the root be a cached object, such as a small Integer, which is not written by itself.
            Binary objects = serializer.serialize(new Object[] {root});
            out.writeByte(FORMAT);
            out.writeBoolean(BIG_ENDIAN);
            writeText(out, allowed.rootType());
            out.writeInt(classes.size());
            for (Class<?> type : classes) {
                out.writeUTF(type.getName());
                writeText(out, Classes.shape(type));
            }
            writeText(out, serializer.exportTypeDictionary());
            out.write(XMemory.toArray(objects.buffers()));
            objects.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Override
    public Object decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readByte() != FORMAT || in.readBoolean() != BIG_ENDIAN) {
                throw new IllegalStateException("the graph was written by a newer muster-serializer-eclipse, or on a"
                        + " processor with another byte order");
            }
            String rootType = readText(in);
            if (!rootType.equals(allowed.rootType())) {
                throw new IllegalStateException("the field was a " + rootType + " and is now a " + allowed.rootType()
                        + ". Start the previous build, and migrate to a new field");
            }
            List<Class<?>> classes = new ArrayList<>();
            for (int count = in.readInt(); count > 0; count--) {
                classes.add(unchanged(allowed.load(in.readUTF()), readText(in)));
            }
            Handlers handlers = new Handlers(classes, allowed.loader());
            SerializerFoundation<?> foundation = handlers.configure(SerializerFoundation.New(readText(in)));
            Object root = read(foundation, ByteBuffer.wrap(bytes).position(bytes.length - in.available()));
            handlers.fillCollections();
            return root;
        } catch (IOException e) {
            throw new UncheckedIOException("the graph is truncated", e);
        }
    }

    private static Object read(SerializerFoundation<?> foundation, ByteBuffer objects) {
        ByteBuffer direct =
                XMemory.allocateDirectNative(objects.remaining()).put(objects).flip();
        try {
            Object[] holder = Serializer.Binary(foundation).deserialize(ChunksWrapper.New(direct));
            return holder[0];
        } finally {
            XMemory.deallocateDirectByteBuffer(direct);
        }
    }

    private static Class<?> unchanged(Class<?> type, String stored) {
        String current = Classes.shape(type);
        if (!current.equals(stored)) {
            throw new IllegalStateException("class " + type.getName() + " has changed: the snapshot has {" + stored
                    + "} and this build has {" + current + "}. Start the previous build, and migrate to a new class");
        }
        return type;
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    @Override
    public long digest(Object root) {
        return new Graph(root, allowed).digest();
    }
}
