package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The numbers are what released versions have recorded for the application. Never change them. */
@Tag("slow")
class FormerReachTest {
    private static final String APPLICATION = """
            package shop;
            class Bank {
                int total = 101;
                Fee fee;
                int deposit() { return total += fee.value() + 102; }
                int withdraw() { return total -= 103; }
                int tax() { return total -= Integer.getInteger("tax"); }
                /*more*/
            }
            class Fee { int value() { return 104; } }
            class Waived extends Fee { int value() { return 0; } }
            class Stock { int count; int add() { return count += 105; } }
            class Other { int value = 106; }
            """;
    private static final Map<String, Long> OF_775DAC3B = Map.of(
            "tax",
            4198240773840694045L,
            "deposit",
            5298995679153708727L,
            "withdraw",
            4937072676129332387L,
            "add",
            6847209644346985061L);
    private static final long DEPOSIT_OF_6B11F25F = 4081555612850810556L;
    private static final Set<String> CLOSED = Set.of("deposit", "withdraw", "add");

    @TempDir
    Path directory;

    private URLClassLoader build(String source, String rates) throws IOException {
        return TestBuild.loader(TestBuild.empty(directory)
                .compile(source)
                .with("rates.txt", rates)
                .classes());
    }

    private static MethodFingerprints fingerprints(OwnClasses classes) {
        return new MethodFingerprints(classes, new WriteInputs(classes, List.of()));
    }

    private Set<String> unchanged(String old, String edited, String rates, String... identical) throws Exception {
        try (URLClassLoader loader = build(APPLICATION.replace(old, edited), rates)) {
            List<Class<?>> beans = List.of(loader.loadClass("shop.Bank"), loader.loadClass("shop.Stock"));
            OwnClasses classes = new OwnClasses(ApplicationContent.of(beans), field -> true);
            List<FormerReach.Write> writes = beans.stream()
                    .flatMap(bean -> Stream.of(bean.getDeclaredMethods()))
                    .map(each -> new FormerReach.Write(
                            each.getName(),
                            each.getDeclaringClass(),
                            each,
                            OF_775DAC3B.getOrDefault(each.getName(), 0L)))
                    .toList();
            Set<Class<?>> same = new HashSet<>();
            for (String name : identical) {
                same.add(loader.loadClass("shop." + name));
            }
            return new FormerReach(classes, Map.of()).unchanged(writes, fingerprints(classes), same);
        }
    }

    @Test
    void provesClosedWritesAlthoughOtherCodeOrFilesHaveChanged() throws Exception {
        assertEquals(CLOSED, unchanged("106", "7", "1"));
        assertEquals(CLOSED, unchanged("/*more*/", "void clear() { total = 0; }", "2"));
    }

    @Test
    void provesNoWriteWhoseReachHasChanged() throws Exception {
        assertEquals(Set.of("withdraw", "add"), unchanged("102", "7", "1"));
        assertEquals(Set.of("withdraw", "add"), unchanged("102", "7", "2"));
        assertEquals(Set.of("add"), unchanged("101", "7", "1"));
        assertEquals(Set.of("add"), unchanged("Waived extends Fee", "Waived", "1"));
    }

    @Test
    void twoWritesProveNothingAboutCodeThatBothReach() throws Exception {
        assertEquals(Set.of(), unchanged("104", "7", "2"));
    }

    @Test
    void identicalClassFilesProveAClosedReachThatLiesWithinThem() throws Exception {
        assertEquals(Set.of("deposit", "withdraw"), unchanged("105", "7", "2", "Bank", "Fee", "Waived"));
        assertEquals(Set.of(), unchanged("105", "7", "2", "Bank", "Fee"));
    }

    @Test
    void thePresentHashIsTheReleasedOne() throws Exception {
        try (URLClassLoader loader = build(APPLICATION, "2")) {
            Class<?> bank = loader.loadClass("shop.Bank");
            OwnClasses classes = new OwnClasses(ApplicationContent.of(List.of(bank)), field -> true);
            assertEquals(
                    OptionalLong.of(DEPOSIT_OF_6B11F25F),
                    fingerprints(classes).reach(bank, bank.getDeclaredMethod("deposit")));
        }
    }
}
