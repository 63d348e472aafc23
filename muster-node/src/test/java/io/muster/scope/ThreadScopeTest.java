package io.muster.scope;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ThreadScopeTest {
    private final ThreadScope<String> scope = new ThreadScope<>();

    @Test
    void aNestedBindingEndsWithItsCall() {
        scope.where("outer").run(() -> {
            assertEquals("inner", scope.where("inner").call(scope::current));
            assertEquals("outer", scope.current());
        });
        assertNull(scope.current());
    }

    /** A carrier that another thread runs has the bindings that a subtask would inherit. */
    @Test
    void anotherThreadDoesNotSeeAnInheritedBinding() {
        ScopedValue.Carrier inherited = scope.where("of the parent");
        assertNull(CompletableFuture.supplyAsync(() -> inherited.call(scope::current), Thread::startVirtualThread)
                .join());
    }
}
