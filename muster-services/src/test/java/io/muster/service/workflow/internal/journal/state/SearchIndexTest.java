package io.muster.service.workflow.internal.journal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SearchIndexTest {
    /** Counts how many executions a search examines. */
    private static final class CountingAttributes extends TreeMap<String, String> {
        private static final long serialVersionUID = 1L;
        private final AtomicInteger reads;

        CountingAttributes(AtomicInteger reads, String region) {
            this.reads = reads;
            put("region", region);
        }

        @Override
        public Set<Map.Entry<String, String>> entrySet() {
            reads.incrementAndGet();
            return super.entrySet();
        }
    }

    @Test
    void aPageOfAHundredThousandExecutionsExaminesOnlyItself() {
        AtomicInteger reads = new AtomicInteger();
        SearchIndex index = new SearchIndex();
        CountingAttributes attributes = new CountingAttributes(reads, "eu");
        for (int i = 0; i < 100_000; i++) {
            index.add(
                    new SearchIndex.Item(i, new RunKey("order", "k" + i), attributes),
                    i % 1000 == 0 ? WorkflowState.FAILED : WorkflowState.COMPLETED);
        }
        reads.set(0);
        WorkflowSearch failed = WorkflowSearch.ALL
                .withAttribute("region", "eu")
                .withState(WorkflowState.FAILED)
                .withBefore(Instant.ofEpochMilli(50_000));
        assertEquals(List.of(new RunKey("order", "k49000"), new RunKey("order", "k48000")), index.find(failed, 2));
        assertEquals(
                new RunKey("order", "k99999"),
                index.find(WorkflowSearch.ALL, 10).getFirst());
        assertTrue(reads.get() <= 22, reads + " executions were examined");
    }
}
