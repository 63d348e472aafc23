package io.muster.codec.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.Sensitive;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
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
    void aSensitiveFlagHidesBothWords() {
        Login login = new Login("anna", true);
        assertEquals(
                "Login[user=anna, password=***] is ***",
                Secrets.masked(login + " is false", SensitiveValues.in(login)));
    }

    @Test
    void findsAValueInAnAtomicReference() {
        assertEquals(List.of("hunter2"), SensitiveValues.in(new AtomicReference<>(new Login("anna", "hunter2"))));
    }

    @Test
    void theTextIsLeftOutIfASearchCannotFinish() {
        List<Object> unreadable = new AbstractList<>() {
            @Override
            public Object get(int index) {
                throw new IllegalStateException("not loaded");
            }

            @Override
            public int size() {
                return 1;
            }
        };
        List<Login> many = Stream.generate(() -> new Login("anna", "hunter2"))
                .limit(200_001)
                .toList();
        Exception failure = new IllegalStateException("wrong hunter3", new ArithmeticException("hunter3"));
        for (Object event : List.of(new Login("anna", unreadable), many)) {
            Throwable masked = Secrets.masked(failure, SensitiveValues.in(event));
            assertEquals("java.lang.IllegalStateException: " + Secrets.LEFT_OUT, masked.toString());
            assertEquals(
                    "java.lang.ArithmeticException: " + Secrets.LEFT_OUT,
                    masked.getCause().toString());
            assertEquals(List.of(failure.getStackTrace()), List.of(masked.getStackTrace()));
        }
        assertSame(failure, Secrets.masked(failure, SensitiveValues.in(unreadable)));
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
