package io.muster.serializer.eclipse;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import org.eclipse.serializer.memory.XMemory;
import org.jspecify.annotations.Nullable;

/**
 * Stores a record as its components, and loads it like any other class: without its constructor.
 *
 * <p>The constructor cannot be used, because in a cycle the components are incomplete when the record must exist. The
 * JDK tells the offsets of a record's fields only to code with an {@code --add-exports} flag. So the offsets are taken
 * from a generated plain class with the same fields, which the JVM lays out in the same way.
 */
final class RecordHandler<T> extends PartsHandler<T> {
    private static final ClassValue<long[]> OFFSETS = new ClassValue<>() {
        @Override
        protected long[] computeValue(Class<?> type) {
            return Arrays.stream(new TwinLoader().define(Classes.fields(type)).getDeclaredFields())
                    .mapToLong(XMemory::objectFieldOffset)
                    .toArray();
        }
    };

    RecordHandler(Class<T> type) {
        super(type);
    }

    @Override
    long variant(Object instance) {
        return 0;
    }

    @Override
    @Nullable
    Object[] parts(Object instance) {
        return Graph.fieldValues(instance);
    }

    @Override
    Object empty(long variant) {
        return XMemory.instantiateBlank(type());
    }

    @Override
    void fill(Object instance, Object[] parts) {
        List<Field> fields = Classes.fields(type());
        long[] offsets = OFFSETS.get(type());
        for (int i = 0; i < offsets.length; i++) {
            long at = offsets[i];
            Object part = parts[i];
            switch (fields.get(i).getType().getName()) {
                case "boolean" -> XMemory.set_boolean(instance, at, (Boolean) part);
                case "byte" -> XMemory.set_byte(instance, at, (Byte) part);
                case "short" -> XMemory.set_short(instance, at, (Short) part);
                case "char" -> XMemory.set_char(instance, at, (Character) part);
                case "int" -> XMemory.set_int(instance, at, (Integer) part);
                case "long" -> XMemory.set_long(instance, at, (Long) part);
                case "float" -> XMemory.set_float(instance, at, (Float) part);
                case "double" -> XMemory.set_double(instance, at, (Double) part);
                default ->
                    XMemory.setObject(instance, at, fields.get(i).getType().cast(part));
            }
        }
    }

    /** Defines one class that has fields and nothing else; see chapter 4 of the JVM specification. */
    private static final class TwinLoader extends ClassLoader {
        private static final int JAVA_8 = 52;
        private static final int UTF8 = 1;
        private static final int CLASS = 7;

        Class<?> define(List<Field> fields) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeInt(0xCAFEBABE);
                shorts(out, 0, JAVA_8, 5 + 2 * fields.size());
                constant(out, "Twin");
                out.writeByte(CLASS);
                shorts(out, 1);
                constant(out, "java/lang/Object");
                out.writeByte(CLASS);
                shorts(out, 3);
                for (Field field : fields) {
                    constant(out, field.getName());
                    constant(out, (field.getType().isPrimitive() ? field.getType() : Object.class).descriptorString());
                }
                shorts(out, Modifier.FINAL, 2, 4, 0, fields.size());
                for (int i = 0; i < fields.size(); i++) {
                    shorts(out, Modifier.PRIVATE | Modifier.FINAL, 5 + 2 * i, 6 + 2 * i, 0);
                }
                shorts(out, 0, 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return defineClass("Twin", bytes.toByteArray(), 0, bytes.size());
        }

        private static void constant(DataOutputStream out, String text) throws IOException {
            out.writeByte(UTF8);
            out.writeUTF(text);
        }

        private static void shorts(DataOutputStream out, int... values) throws IOException {
            for (int value : values) {
                out.writeShort(value);
            }
        }
    }
}
