package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import java.lang.invoke.MethodHandles;
import org.junit.jupiter.api.Test;

class FinalFieldsTest {
    /** Every JDK refuses to set the field of a record, with the exception that JDK 26 can throw for any class. */
    record Refused(int value) {}

    @Test
    void aJvmThatSetsFinalFieldsIsAccepted() {
        assertDoesNotThrow(() -> FinalFields.requireSettable(MethodHandles.lookup()));
    }

    @Test
    void aRefusalNamesTheOptionThatLiftsIt() {
        String message = assertThrows(
                        ServiceException.class,
                        () -> FinalFields.requireSettable(MethodHandles.lookup(), Refused.class))
                .toString();
        assertTrue(message.contains("MUSTER-1514"), message);
        assertTrue(message.contains("--enable-final-field-mutation=ALL-UNNAMED"), message);
    }
}
