package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MethodFingerprintsTest {
    private static final String APPLICATION = """
            package shop;
            import io.muster.cdi.Write;
            import java.lang.annotation.*;
            import java.util.*;
            import java.util.function.*;
            @Retention(RetentionPolicy.RUNTIME) @interface PostConstruct {}
            @Retention(RetentionPolicy.RUNTIME) @Target(ElementType.TYPE_USE) @interface Max { int value(); }
            class Bank {
                static final int LIMIT = 101;
                static final Long START = 102L;
                List<@Max(103) Line> lines = new ArrayList<>(104);
                Rates rates;
                Fee fee;
                int total;
                /*first*/
                @Write void withdraw() { IntSupplier amount = () -> 201; total -= amount.getAsInt() + debit(); }
                private int debit() { return 202; }
                @Write int deposit(Shape shape, int times) {
                    IntSupplier amount = () -> credit() + 105;
                    total += amount.getAsInt() + rates.rate() + fee.value() + shape.area() + Texts.size();
                    switch (times) { case 106: total++; break; case 9000: total--; break; default: }
                    try { lines.size(); } catch (IllegalStateException e) { return new Named().value; }
                    /*lookup*/
                    return times > 0 ? deposit(shape, times - 1) : total;
                }
                private int credit() { return 107; }
                @PostConstruct void init() { total = 108; }
                public String toString() { return "109" + total; }
                int size() { return 203; }
            }
            record Line(int count) {}
            class Texts { static int size() { return 110; } }
            interface Rates { int rate(); }
            class FixedRates implements Rates { public int rate() { return 111; } }
            record Fee(int value) { Fee { value += 112; } }
            interface Shape { int area(); }
            class Square implements Shape { public int area() { return 113; } }
            class Named { int value = 114; }
            class Provider { int value = 115; }
            class Rest { int post(Bank bank) { bank.withdraw(); return bank.deposit(new Square(), 204); } }
            """;

    private static final String WRITE = """
            package io.muster.cdi;
            import java.lang.annotation.*;
            @Retention(RetentionPolicy.RUNTIME) public @interface Write { boolean rollback() default false; }
            """;

    private static final long OPEN = 0;

    private static byte[] writeAnnotation;

    @TempDir
    Path directory;

    @BeforeAll
    static void compileAnnotation(@TempDir Path out) throws Exception {
        Path source = Files.writeString(out.resolve("Write.java"), WRITE);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()));
        writeAnnotation = Files.readAllBytes(out.resolve("Write.class"));
    }

    private TestBuild build(String source) throws Exception {
        TestBuild build = TestBuild.empty(directory).with("io/muster/cdi/Write.class", "");
        Files.write(build.classes().resolve("io/muster/cdi/Write.class"), writeAnnotation);
        return build.compile(source).with("META-INF/services/io.muster.spi.ValueCodec", "shop.Provider # one");
    }

    private static Method method(Class<?> bean, String name) {
        return Stream.of(bean.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private long reach(String source) throws Exception {
        return reach(build(source).classes());
    }

    private static long reach(Path... locations) throws Exception {
        try (URLClassLoader loader = TestBuild.loader(locations)) {
            Class<?> bank = loader.loadClass("shop.Bank");
            return fingerprints(bank).reach(bank, method(bank, "deposit")).orElse(OPEN);
        }
    }

    private static MethodFingerprints fingerprints(Class<?> bank) {
        OwnClasses classes = new OwnClasses(
                ApplicationContent.of(List.of(bank)),
                field -> (field.getModifiers() & (Modifier.TRANSIENT | Modifier.STATIC)) == 0);
        WriteInputs inputs = new WriteInputs(classes, List.of());
        Stream.of(bank.getDeclaredMethods())
                .filter(each -> Declarations.has(each, "Write"))
                .forEach(each -> inputs.add(bank, each));
        return new MethodFingerprints(classes, inputs);
    }

    private long uses(String source, String name) throws Exception {
        try (URLClassLoader loader = TestBuild.loader(build(source).classes())) {
            Class<?> bank = loader.loadClass("shop.Bank");
            return fingerprints(bank).uses(method(bank, name));
        }
    }

    @Test
    void changesWithEverythingThatTheMethodReaches() throws Exception {
        long before = reach(APPLICATION);
        assertNotEquals(OPEN, before);
        for (int number = 101; number <= 115; number++) {
            assertNotEquals(before, reach(APPLICATION.replace("" + number, "99")), "constant " + number);
        }
        Map<String, String> edits = Map.of(
                "@Write int", "@Write(rollback = true) int",
                "int count", "long count",
                "int total;", "int total, more;",
                "times > 0", "times >= 0",
                "IllegalStateException", "RuntimeException");
        for (Map.Entry<String, String> edit : edits.entrySet()) {
            assertNotEquals(before, reach(APPLICATION.replace(edit.getKey(), edit.getValue())), edit.getValue());
        }
    }

    @Test
    void ignoresCommentsOtherMethodsAndCallers() throws Exception {
        long before = reach(APPLICATION);
        assertNotEquals(OPEN, before);
        assertEquals(
                before,
                reach(APPLICATION.replace("/*lookup*/", "\n// A comment.\n").replace("amount", "sum")));
        assertEquals(before, reach(APPLICATION.replaceAll("20[1-4]", "99") + "record Reply(int code) {}"));
        assertEquals(before, reach(APPLICATION.replaceAll("@Write void withdraw.*|bank.withdraw\\(\\);", "")));
        // The new method renumbers the lambdas, and moves the constants beyond the range of a short ldc.
        String texts = IntStream.range(0, 300).mapToObj(i -> "\"t" + i + "\"").collect(Collectors.joining(","));
        String added = "@Write Object open() { Runnable r = () -> total++; return List.of(" + texts + "); }";
        assertEquals(before, reach(APPLICATION.replace("/*first*/", added)));
    }

    @Test
    void aClosedReachIgnoresResourcesAndLibraries() throws Exception {
        TestBuild build = build(APPLICATION);
        long before = reach(build.classes());
        assertNotEquals(OPEN, before);
        assertEquals(
                before,
                reach(
                        build.with("index.html", "x").jar(0),
                        TestBuild.empty(directory).with("A.class", "1").jar(0)));
    }

    @Test
    void aLibraryOpensTheReachAlsoAsASubclassThatAnotherWriteStores() throws Exception {
        for (String moved : List.of("Texts.class", "FixedRates.class")) {
            Path own = build(APPLICATION.replace("/*first*/", "@Write void fix() { rates = new FixedRates(); }"))
                    .classes();
            Path library =
                    Files.createDirectories(TestBuild.empty(directory).classes().resolve("shop"));
            Files.move(own.resolve("shop").resolve(moved), library.resolve(moved));
            assertEquals(OPEN, reach(own, library.getParent()), moved);
        }
    }

    @Test
    void reflectionResourcesAndSettingsOpenTheReach() throws Exception {
        for (String lookup : List.of(
                "Class.forName(toString())",
                "getClass().getResource(toString())",
                "ServiceLoader.load(Rates.class)",
                "ResourceBundle.getBundle(toString())",
                "Long.getLong(toString())",
                "UnaryOperator<String> get = System::getenv",
                "new java.io.File(toString()).length()",
                "java.lang.invoke.MethodHandles.lookup()")) {
            assertEquals(
                    OPEN,
                    reach(APPLICATION.replace("/*lookup*/", "try { " + lookup + "; } catch (Exception e) {}")),
                    lookup);
        }
        String elsewhere = APPLICATION.replace("return 202;", "ServiceLoader.load(Rates.class); return 202;");
        assertEquals(reach(APPLICATION), reach(elsewhere));
    }

    @Test
    void onlyStateAndConstantsKeepTheReachClosed() throws Exception {
        String reading = APPLICATION.replace("/*lookup*/", "total += String.valueOf(x).length();");
        for (String field : List.of(
                "transient int x;",
                "static int x;",
                "static final int[] x = {1};",
                "static final List<String> x = new ArrayList<>();",
                "static final List<int[]> x = List.of();",
                "static final List<String> x = START > 0 ? new ArrayList<>() : List.of();",
                "enum Mode { ONE; int rate; } static final Mode x = Mode.ONE;",
                "int x; Bank(int injected) {}")) {
            assertEquals(OPEN, reach(reading.replace("/*first*/", field)), field);
        }
        for (String field : List.of(
                "int x; transient int unread = 1;",
                "static final Map<String, Line> x = Map.of();",
                "enum Mode { ONE } static final Mode x = Mode.values()[0];")) {
            assertNotEquals(OPEN, reach(reading.replace("/*first*/", field)), field);
        }
    }

    @Test
    void isOpenWithoutAClassFile() throws Exception {
        Path classes = build(APPLICATION).classes();
        try (URLClassLoader loader = TestBuild.loader(classes)) {
            Class<?> bank = loader.loadClass("shop.Bank");
            Method deposit = method(bank, "deposit");
            Files.delete(classes.resolve("shop/Bank.class"));
            assertTrue(fingerprints(bank).reach(bank, deposit).isEmpty());
            assertEquals(0, fingerprints(bank).uses(deposit));
        }
    }

    @Test
    void recognizesARenamedMethodByWhatItUses() throws Exception {
        long deposit = uses(APPLICATION, "deposit");
        assertEquals(deposit, uses(APPLICATION.replace("deposit", "pay"), "pay"));
        assertNotEquals(deposit, uses(APPLICATION.replace("credit() + 105", "105"), "deposit"));
        long withdraw = uses(APPLICATION, "withdraw");
        assertTrue(2 * Long.bitCount(deposit & withdraw) < Long.bitCount(deposit | withdraw));
    }
}
