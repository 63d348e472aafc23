package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.explore.Search;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the exhaustive search finds bugs that seeds find only through the single-node invariants. */
@Tag("deep")
class SearchTest {
    @ParameterizedTest
    @CsvSource({"MU13, S8", "MU14, S9"})
    void theExhaustiveSearchFindsBugsDeliberatelyPlantedInTheRaftCode(String id, String invariant) throws Exception {
        Mutant mutant = MutationGateTest.catalogue().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
        MutantLoader loader = new MutantLoader(MutantCompiler.compile(mutant), ClassLoader.getPlatformClassLoader());
        Object made = loader.loadClass(Search.class.getName()).getConstructor().newInstance();
        @SuppressWarnings("unchecked") // both loaders share the JDK's interfaces
        Function<List<String>, String> search = (Function<List<String>, String>) made;
        String violation = search.apply(List.of());
        assertTrue(violation.startsWith(invariant), id + " was found by: " + violation);
    }
}
