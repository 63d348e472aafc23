package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.msgpack.core.buffer.MessageBuffer;

class ParameterNamesTest {
    @Test
    void theNamesComeFromTheTableOfVariables() throws NoSuchMethodException {
        Method method = MessageBuffer.class.getMethod("putLong", int.class, long.class);
        assertFalse(method.getParameters()[0].isNamePresent());
        assertEquals(List.of("index", "l"), ParameterNames.of(method));
    }
}
