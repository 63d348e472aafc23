package io.muster.codec.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.Sensitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SensitiveValuesTest {
    record Login(String user, @Sensitive Object password) {}

    static final class Account {
        final String owner;
        final String pin;

        Account(String owner, @Sensitive String pin) {
            this.owner = owner;
            this.pin = pin;
        }
    }

    @Test
    void findsValuesInContainersAndInACycle() {
        List<Object> event = new ArrayList<>();
        event.add(event);
        event.add(Map.of("key", Optional.of(new Login("anna", "hunter2".toCharArray()))));
        event.add(new Object[] {new Login("bert", List.of(12345)), new Account("carl", "7391"), null});

        assertEquals(Set.of("hunter2", "12345", "7391"), Set.copyOf(SensitiveValues.in(event)));
    }

    @Test
    void onlyAFailureThatQuotesASecretIsCopied() {
        Exception cause = new Exception("wrong hunter2");
        Exception failure = new IllegalStateException("refused", cause);
        cause.initCause(failure);

        Throwable masked = Secrets.masked(failure, List.of("hunter2"));

        assertEquals(failure.toString(), masked.toString());
        assertEquals(List.of(failure.getStackTrace()), List.of(masked.getStackTrace()));
        assertEquals("java.lang.Exception: wrong ***", masked.getCause().toString());
        assertSame(failure, Secrets.masked(failure, List.of("hunter3")));
    }
}
