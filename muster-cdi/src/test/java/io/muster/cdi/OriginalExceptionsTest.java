package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.MusterException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A caller gets an undeclared exception with its own type. */
@Tag("slow")
class OriginalExceptionsTest {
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
    public static class Mapper {
        public String code(MusterException failure) {
            return failure.code();
        }
    }

    @Test
    void aCallerGetsTheOriginalWhateverTheProgramNames() {
        try (Container container = Container.of(Dates.class, Mapper.class)) {
            Dates dates = container.get(Dates.class);
            assertEquals(
                    "x",
                    assertThrows(DateTimeParseException.class, () -> dates.set("x"))
                            .getParsedString());
            assertInstanceOf(
                    DateTimeParseException.class,
                    dates.setLater("x")
                            .handle((date, e) -> e.getCause())
                            .toCompletableFuture()
                            .join());
        }
    }
}
