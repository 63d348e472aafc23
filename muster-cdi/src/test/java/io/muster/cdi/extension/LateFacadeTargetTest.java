package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.enterprise.context.spi.CreationalContext;
import org.junit.jupiter.api.Test;

class LateFacadeTargetTest {
    private static final String JERSEY = "org.glassfish.jersey.ext.cdi1x.internal.CdiComponentProvider";

    private static void inject(String thrower, boolean stopping) {
        var failing = new ForwardingTarget<String>(null) {
            @Override
            public void inject(String instance, CreationalContext<String> context) {
                IllegalStateException failure = new IllegalStateException("shut down");
                failure.setStackTrace(new StackTraceElement[] {new StackTraceElement(thrower, "inject", null, 1)});
                throw failure;
            }
        };
        new LateFacadeTarget<>(failing, () -> stopping).inject("facade", null);
    }

    @Test
    void onlyAFailureOfJerseyDuringTheStopIsIgnored() {
        inject(JERSEY, true);
        assertThrows(IllegalStateException.class, () -> inject(JERSEY, false));
        assertThrows(IllegalStateException.class, () -> inject("com.acme.Extension", true));
    }
}
