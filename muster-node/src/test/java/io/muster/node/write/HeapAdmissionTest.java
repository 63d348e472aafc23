package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.CommandId;
import io.muster.NotReadyException;
import io.muster.apply.entry.Envelope;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapReport;
import io.muster.heap.JvmHeap;
import io.muster.node.fixture.Numbered;
import io.muster.raft.Payload;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HeapAdmissionTest {
    private static final String GROUP = "muster-data";
    private static final CommandId ID = new CommandId(7, 1);

    private final HeapBudget budget = new HeapBudget(1000, new JvmHeap());
    private final HeapAdmission admission = new HeapAdmission(GROUP, new Numbered(), budget, () -> 0);

    private void report(long measured, long bound) {
        HeapReport report = new HeapReport("n1", 1000, measured, bound, measured, 0, Set.of(GROUP), 1000);
        budget.publish(new HeapBudget.View(List.of(report), GROUP, false));
    }

    private static Payload write(int bytes) {
        return Payload.wrap(Envelope.command(ID, 0, null, new byte[bytes]));
    }

    @Test
    void aLargeWriteOfAServiceWaitsUntilADoubtfulHeapIsMeasured() {
        report(500, 900);
        assertInstanceOf(NotReadyException.class, admission.refusal(ID, write(2000)));
        assertNull(admission.refusal(ID, write(10)));

        report(500, 500);
        assertNull(admission.refusal(ID, write(2000)));
    }
}
