package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks how a catalogue names its mutants, classes and tests. */
class MutantTest {
    private static List<Mutant> parse(String text) {
        return Mutant.parse(text.lines().toList());
    }

    @Test
    void idsMayHaveGapsButMustBeUnique() {
        String mutant = " Fault.\nin Replica\n- line\n";
        assertEquals(2, parse("MU900" + mutant + "MU7" + mutant).size());
        Exception twice = assertThrows(IllegalArgumentException.class, () -> parse("MU7" + mutant + "MU7" + mutant));
        assertTrue(twice.getMessage().contains("MU7"), twice::getMessage);
    }

    @Test
    void theTokensChooseAmongClassesWithOneSimpleName() throws IOException {
        List<Sources.Source> namesakes = Sources.MAIN.named("package-info");
        assertTrue(namesakes.size() > 1);
        Mutant mutant =
                parse("MU1 Fault.\nin package-info\n- package io.muster.raft;").getFirst();
        assertEquals(Set.of("io.muster.raft.package-info"), mutant.sources().keySet());
    }

    @Test
    void aQuotationMustOccurExactlyOnce() {
        Mutant many = parse("MU1 Fault.\nin Replica\n- return").getFirst();
        assertThrows(IllegalStateException.class, many::sources);
        Mutant none = parse("MU1 Fault.\nin Replica\n- noSuchName()").getFirst();
        Exception absent = assertThrows(IllegalStateException.class, none::sources);
        assertTrue(absent.getMessage().startsWith("MU1: these tokens occur 0 times"), absent::getMessage);
    }

    @Test
    void anEditReplacesOnlyTheQuotedTokensAndMayEndInAComment() {
        Mutant.Edit edit = new Mutant.Edit("Any", List.of("a && b"), List.of("a // without b"));
        String source = "if (a\n && b) run();";
        assertEquals(
                "if ( a // without b\n) run();",
                edit.applyAt(edit.placesIn(source).getFirst(), source));
    }

    @Test
    void aMissingClassIsReportedWithItsMutant() {
        Mutant mutant = parse("MU1 Fault.\nin NoSuchClass\n- line").getFirst();
        Exception missing = assertThrows(IllegalStateException.class, mutant::sources);
        assertTrue(missing.getMessage().matches("MU1: .*NoSuchClass.*"), missing::getMessage);
    }

    @Test
    void aTestNeedsOnlyAsMuchOfItsPackageAsMakesItUnique() {
        String qualified = MutantTest.class.getName() + "$Nested#method(java.nio.file.Path)";
        assertEquals("MutantTest$Nested#method(java.nio.file.Path)", Sources.TESTS.shorten(qualified));
        assertEquals(qualified, Sources.TESTS.qualify(Sources.TESTS.shorten(qualified)));
        assertEquals("raft.package-info", Sources.MAIN.shorten("io.muster.raft.package-info"));
        assertThrows(IllegalArgumentException.class, () -> Sources.MAIN.qualify("package-info"));
        assertThrows(IllegalArgumentException.class, () -> Sources.TESTS.qualify("NoSuchTest"));
    }
}
