package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MutantSampleTest {
    private final List<Mutant> all = Mutant.parse(IntStream.range(0, 1_000)
            .boxed()
            .flatMap(i -> Stream.of("MU" + i + " A fault.", i < 10 ? "in log.Replay" : "in Replica", "- a", "+ b"))
            .toList());

    private List<Mutant> select(Long seed, String... changed) {
        return all.stream()
                .filter(new MutantSample(seed, List.of(changed))::includes)
                .toList();
    }

    @Test
    void aSampleHasAllMutantsOfAChangedClassAndSomeOthers() {
        List<Mutant> sample = select(1L, "Replay");
        assertEquals(all.subList(0, 10), sample.subList(0, 10));
        assertTrue(sample.size() > 35 && sample.size() < 85, sample.size() + " mutants");
    }

    @Test
    void theSeedDecidesTheSample() {
        assertEquals(select(1L), select(1L));
        assertNotEquals(select(1L), select(2L));
        assertEquals(all, select(null));
    }
}
