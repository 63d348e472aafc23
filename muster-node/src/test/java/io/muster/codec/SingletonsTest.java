package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The classes have the form that Kotlin gives an {@code object}, and the usual forms of Java. */
class SingletonsTest {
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
        return ObjectState.build(new Codecs(), Invoices.class, field -> true, "Invoices")
                .of(bean);
    }

    @Test
    void argumentsAndResultsKeepTheIdentityOfASingleton() {
        assertSame(Open.INSTANCE, copy(Payment.class, Open.INSTANCE));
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
        assertNotSame(Token.NONE, copy(Token.class, Token.create()));
        assertNotSame(Registry.INSTANCE, copy(Registry.class, Registry.INSTANCE));
        assertNotSame(Counter.INSTANCE, copy(Counter.class, Counter.INSTANCE));
    }
}
