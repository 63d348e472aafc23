package io.muster.service.outbox.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.IdempotencyConflictException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.internal.Bytes;
import io.muster.service.topic.internal.StoredPublication;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SenderTest {
    private static final RowAction PUBLISH =
            new RowAction.Publish(new StoredPublication("t", "String", Bytes.of(new byte[] {1})));

    private static Sender.Verdict verdictOn(RuntimeException failure) {
        Clients failing = new Clients(null, null, () -> {
            throw failure;
        });
        Row row = new Row(
                new RowId("b", 0),
                new Target("publish", "t"),
                Bytes.of(RowAction.CODEC.encode(PUBLISH)),
                0,
                0,
                0,
                false);
        return new Sender(failing, null, null).send(row).verdict();
    }

    private static Sender.Verdict verdictOn(String code, ServiceException.Reason reason) {
        return verdictOn(new ServiceException(code, reason, "planned"));
    }

    @Test
    void onlyARefusalThatEveryNodeWouldRepeatIsFinal() {
        assertEquals(Sender.Verdict.REFUSED, verdictOn("MUSTER-0881", ServiceException.Reason.CONFLICT));
        assertEquals(Sender.Verdict.REFUSED, verdictOn(new IdempotencyConflictException("k", null)));
        assertEquals(Sender.Verdict.LATER, verdictOn("MUSTER-0801", ServiceException.Reason.MISUSE));
        assertEquals(Sender.Verdict.LATER, verdictOn("MUSTER-0912", ServiceException.Reason.UNAVAILABLE));
        assertEquals(Sender.Verdict.LATER, verdictOn(new OverloadedException("a queue", Duration.ZERO, null)));
    }

    @Test
    void anAttemptWithAnUnknownOutcomeStaysInDoubt() {
        assertEquals(Sender.Verdict.UNKNOWN, verdictOn("MUSTER-0918", ServiceException.Reason.UNKNOWN));
        assertEquals(Sender.Verdict.UNKNOWN, verdictOn(new IllegalStateException()));
    }
}
