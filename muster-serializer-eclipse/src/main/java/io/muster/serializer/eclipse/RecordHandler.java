package io.muster.serializer.eclipse;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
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

    /** Defines one class that has fields and nothing else. */
    private static final class TwinLoader extends ClassLoader {
        Class<?> define(List<Field> fields) {
            byte[] bytes = ClassFile.of().build(ClassDesc.of("Twin"), twin -> {
                twin.withFlags(Modifier.FINAL);
                for (Field field : fields) {
                    Class<?> type = field.getType().isPrimitive() ? field.getType() : Object.class;
                    twin.withField(
                            field.getName(),
                            ClassDesc.ofDescriptor(type.descriptorString()),
                            Modifier.PRIVATE | Modifier.FINAL);
                }
            });
            return defineClass("Twin", bytes, 0, bytes.length);
        }
    }
}
