package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.Bytes;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RunRandomTest {
    @Test
    void theSequenceThatOpenWorkflowsDependOnStaysTheSame() {
        Bytes secret = RunRandom.secret(Bytes.of(new byte[] {1}), "run");
        var random = RunRandom.of(new Steps.Run("key", "run", 1, 7, secret, Instant.EPOCH));

        assertEquals(0x2a51a75d, random.nextInt());
        assertEquals(0xd88f17ad, random.nextInt());
    }
}
