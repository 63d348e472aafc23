package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClassFileTest {
    private static final int JAVA_21 = 65;

    /** Serves the same bytes under every compiler: classes with one field of the class {@code app.Line}. */
    private static final class Loader extends ClassLoader {
        private final int versionOfFiles;

        Loader(int versionOfFiles) {
            this.versionOfFiles = versionOfFiles;
        }

        @Override
        protected Class<?> findClass(String name) {
            byte[] file = file(name.replace('.', '/'), JAVA_21);
            return defineClass(name, file, 0, file.length);
        }

        @Override
        public InputStream getResourceAsStream(String name) {
            return new ByteArrayInputStream(file(name.replace(".class", ""), versionOfFiles));
        }

        private static byte[] file(String name, int version) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeInt(0xCAFEBABE);
                out.writeInt(version);
                out.writeShort(7);
                for (String text : List.of(name, "java/lang/Object", "line", "Lapp/Line;")) {
                    out.writeByte(1);
                    out.writeUTF(text);
                }
                out.write(new byte[] {7, 0, 1, 7, 0, 2});
                // Access, this, super, no interface, one field, no method, no attribute.
                for (int value : new int[] {0x21, 5, 6, 0, 1, 0, 3, 4, 0, 0, 0}) {
                    out.writeShort(value);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }
    }

    @Test
    void readsTheFilesOfAFutureJdk() throws Exception {
        Class<?> order = new Loader(JAVA_21 + 100).loadClass("app.Order");
        assertEquals(
                Set.of("app.Line", "app.Order", "java.lang.Object"),
                ClassFile.of(order).references());
    }

    /** Nodes store these values, and compare them with those of older nodes. */
    @Test
    void fingerprintsKeepTheirReleasedValues() throws Exception {
        Class<?> order = new Loader(JAVA_21).loadClass("app.Order");
        assertEquals(
                List.of(-7981825857695453683L, 3123297091L, -942509507581007561L),
                List.of(CodeFingerprint.of(order, List.of()), ReleaseFingerprint.of(order), CodeSources.hash(order)));
    }
}
