package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ApplicationFailedException;
import io.muster.MusterException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code that expects an undeclared exception as {@link ApplicationFailedException} still gets that. */
@Tag("slow")
class WrappedExceptionsTest {
    @ApplicationScoped
    public static class Dates {
        private LocalDate last;

        @Replicated
        public void set(String text) {
            last = LocalDate.parse(text);
        }

        @Replicated
        public CompletionStage<LocalDate> setLater(String text) {
            set(text);
            return CompletableFuture.completedStage(last);
        }
    }

    @ApplicationScoped
    public static class Form {
        @Inject
        Dates dates;

        public CompletionStage<Boolean> isWrapped() {
            return dates.setLater("x").handle((date, e) -> e.getCause() instanceof ApplicationFailedException);
        }
    }

    @ApplicationScoped
    public static class Mapper {
        public String code(MusterException failure) {
            return failure.code();
        }
    }

    /** Calls from a thread whose stack has no class that names the wrapper. */
    static final class Unaware {
        private Unaware() {}

        static String thrownBy(Dates dates) {
            return thrownIn(CompletableFuture.runAsync(() -> dates.set("x"), Thread::startVirtualThread));
        }

        static String thrownLaterBy(Dates dates) {
            return thrownIn(CompletableFuture.supplyAsync(() -> dates.setLater("x"), Thread::startVirtualThread)
                    .join());
        }

        static String thrownIn(CompletionStage<?> stage) {
            return stage.handle((nothing, e) -> e.getCause().getClass().getSimpleName())
                    .toCompletableFuture()
                    .join();
        }
    }

    @Test
    void onlyACallerThatNamesTheWrapperGetsIt() {
        try (Container container = Container.of(Dates.class)) {
            Dates dates = container.get(Dates.class);
            ApplicationFailedException wrapper = assertThrows(ApplicationFailedException.class, () -> dates.set("x"));
            assertEquals(DateTimeParseException.class.getName(), wrapper.className());
            assertEquals(
                    "x",
                    assertInstanceOf(DateTimeParseException.class, wrapper.getCause())
                            .getParsedString());
            assertEquals("DateTimeParseException", Unaware.thrownBy(dates));
        }
    }

    @Test
    void aBeanThatNamesTheWrapperGetsItInAStage() {
        try (Container container = Container.of(Dates.class, Form.class)) {
            assertEquals(
                    true,
                    container.get(Form.class).isWrapped().toCompletableFuture().join());
            assertEquals("ApplicationFailedException", Unaware.thrownBy(container.get(Dates.class)));
        }
    }

    @Test
    void aCallerThatNamesTheWrapperGetsItInAStage() {
        try (Container container = Container.of(Dates.class)) {
            Dates dates = container.get(Dates.class);
            assertEquals("ApplicationFailedException", Unaware.thrownIn(dates.setLater("x")));
            assertEquals("DateTimeParseException", Unaware.thrownLaterBy(dates));
        }
    }

    @Test
    void aBeanThatNamesTheSuperclassGetsTheWrapper() {
        try (Container container = Container.of(Dates.class, Mapper.class)) {
            assertEquals("ApplicationFailedException", Unaware.thrownBy(container.get(Dates.class)));
        }
    }

    @Test
    void theKeyDecidesIfItIsSet() {
        try (Container container = Container.with(Map.of("muster.exceptions", "wrapped"), Dates.class)) {
            assertEquals("ApplicationFailedException", Unaware.thrownBy(container.get(Dates.class)));
        }
        try (Container container = Container.with(Map.of("muster.exceptions", "original"), Dates.class)) {
            Dates dates = container.get(Dates.class);
            assertThrows(DateTimeParseException.class, () -> dates.set("x"));
        }
    }
}
