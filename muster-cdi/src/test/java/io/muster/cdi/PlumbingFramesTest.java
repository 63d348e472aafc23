package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.extension.model.ClassMembers;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

/** The services cannot see this module, and recognize its frames in a stack trace by their names. */
class PlumbingFramesTest {
    @Test
    void theStoredTraceOfAFailedActivityLeavesOutTheClassThatCallsTheBean() throws ReflectiveOperationException {
        Method isPlumbing = Class.forName("io.muster.service.workflow.internal.StackTraces")
                .getDeclaredMethod("isPlumbing", String.class);
        isPlumbing.setAccessible(true);
        assertEquals(true, isPlumbing.invoke(null, ClassMembers.class.getName()));
    }
}
