package io.muster.cdi.extension.validation.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.bytecode.ClassFile;
import java.lang.classfile.Opcode;
import org.junit.jupiter.api.Test;

/** Covers the methods of newer JDKs, which a test bean cannot call. */
class NondeterminismTest {
    @Test
    void aUuidOfAGivenTimeIsRandom() {
        assertEquals(Nondeterminism.Kind.UUID, Nondeterminism.of(uuidFactory("ofEpochMillis", "J")));
        assertNull(Nondeterminism.of(uuidFactory("nameUUIDFromBytes", "[B")));
    }

    private static ClassFile.Use uuidFactory(String name, String parameter) {
        return new ClassFile.Use(Opcode.INVOKESTATIC, "java/util/UUID", name, "(" + parameter + ")Ljava/util/UUID;");
    }
}
