package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.codec.type.MemberAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The classes have the form that Kotlin gives an {@code object}, and the usual forms of Java. */
class SingletonValuesTest {
    abstract static sealed class Payment {
        final int code;

        Payment(int code) {
            this.code = code;
        }
    }

    static final class Open extends Payment {
        static final Open INSTANCE = new Open();

        private Open() {
            super(1);
        }
    }

    static final class Refunded extends Payment {
        private Refunded() {
            super(2);
        }

        static final class Holder {
            static final Payment INSTANCE = new Refunded();
        }
    }

    static class Policy {}

    static final class Never extends Policy {
        static final Never INSTANCE = new Never();

        private Never() {}
    }

    static final class Token {
        static final Token NONE = new Token();

        private Token() {}

        static Token create() {
            return new Token();
        }
    }

    static final class Registry {
        static final Registry INSTANCE = new Registry();
        final List<String> names = new ArrayList<>();

        private Registry() {}
    }

    static final class Counter {
        static final Counter INSTANCE = new Counter();
        int count;

        private Counter() {}
    }

    static final class Guarded {
        static final Guarded INSTANCE = new Guarded();

        private Guarded() {
            if (INSTANCE != null) {
                throw new IllegalStateException("there is one already");
            }
        }
    }

    static final class Slot {
        private static final AtomicInteger NEXT = new AtomicInteger();
        static final List<Slot> ALL = List.of(new Slot(), new Slot());
        static final Slot FIRST = ALL.getFirst();
        final int number = NEXT.getAndIncrement();

        private Slot() {}
    }

    record Counts(Map<Payment, Integer> byPayment, Set<Payment> seen) {}

    static class Invoices {
        final List<Payment> payments = new ArrayList<>();
        Payment last = Open.INSTANCE;
        Policy policy = new Policy();
    }

    private static <T> T copy(Class<T> type, T value) {
        TypeCodec<T> codec = new Codecs().of(type, "value");
        return codec.decode(codec.encode(value));
    }

    private static LiveState live(Invoices bean) {
        return ObjectState.find(new Codecs(), Invoices.class, field -> true, "Invoices")
                .of(bean);
    }

    @Test
    void argumentsAndResultsKeepTheIdentityOfASingleton() {
        assertSame(Open.INSTANCE, copy(Payment.class, Open.INSTANCE));
        assertSame(Guarded.INSTANCE, copy(Guarded.class, Guarded.INSTANCE));
        assertSame(Refunded.Holder.INSTANCE, copy(Payment.class, Refunded.Holder.INSTANCE));
    }

    @Test
    void aSnapshotKeepsItWithoutAWarning() {
        Invoices saved = new Invoices();
        saved.payments.addAll(List.of(Open.INSTANCE, Refunded.Holder.INSTANCE, Open.INSTANCE));
        saved.last = Refunded.Holder.INSTANCE;
        saved.policy = Never.INSTANCE;
        Packer out = new Packer();
        live(saved).write(out);
        Invoices restored = new Invoices();
        live(restored).read(new Unpacker(out.toByteArray()));
        assertEquals(saved.payments, restored.payments);
        assertSame(saved.last, restored.last);
        assertSame(Never.INSTANCE, restored.policy);
        try (StateFindings findings = StateFindings.ofInspection()) {
            live(saved).inspect();
            assertEquals(List.of(), List.copyOf(findings.changes()));
        }
    }

    @Test
    void aClassWithOtherInstancesOrChangingContentIsCopied() {
        assertEquals(1, copy(Slot.class, Slot.ALL.getLast()).number);
        assertSame(Slot.FIRST, copy(Slot.class, Slot.FIRST));
        assertNotSame(Token.NONE, copy(Token.class, Token.create()));
        assertNotSame(Registry.INSTANCE, copy(Registry.class, Registry.INSTANCE));
        assertNotSame(Counter.INSTANCE, copy(Counter.class, Counter.INSTANCE));
    }

    @Test
    void theCopiesThatAnEarlierReleaseHasStoredAsKeysStayApart() throws ReflectiveOperationException {
        Payment second = (Payment)
                MemberAccess.factory(Open.class.getDeclaredConstructor()).make();
        Counts restored =
                copy(Counts.class, new Counts(Map.of(Open.INSTANCE, 1, second, 2), Set.of(Open.INSTANCE, second)));
        assertEquals(Set.of(1, 2), Set.copyOf(restored.byPayment().values()));
        assertEquals(2, restored.seen().size());
    }
}
