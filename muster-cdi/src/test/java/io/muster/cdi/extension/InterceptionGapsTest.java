package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The subclasses stand for those of a container. {@code EveryCallTest} has a bridge that Weld itself misses. */
class InterceptionGapsTest {
    static class Hidden {
        List<String> seen = new ArrayList<>();

        public void accept(String name) {
            seen.add(name);
        }
    }

    /** The compiler adds two bridges, which both call the code of the superclass. */
    public static class Names extends Hidden implements Consumer<String> {}

    public static class WithoutBridges extends Names {}

    public static class Complete extends Names {
        @Override
        public void accept(String name) {
            seen.add("container");
        }
    }

    private static Names close(Names instance) {
        InterceptionGaps gaps = new InterceptionGaps(
                Names.class, instance.getClass(), method -> method.getName().equals("accept"));
        return (Names) gaps.close(instance, call -> {
            instance.seen.add("intercepted");
            return call.proceed();
        });
    }

    @Test
    void aCallThroughAMissedBridgeIsInterceptedOnce() {
        Names names = close(new WithoutBridges());
        Consumer<String> generic = names;
        names.accept("a");
        generic.accept("b");
        assertEquals(List.of("intercepted", "a", "intercepted", "b"), names.seen);
    }

    @Test
    void anInstanceWithoutGapsIsKept() {
        Names names = new Complete();
        assertSame(names, close(names));
    }
}
