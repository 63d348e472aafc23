package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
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
                static long start = 102L;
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
                    try { lines.size(); } catch (IllegalStateException e) { return "shop.Named".length(); }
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
            record Fee(int value) {}
            class Fees { Fee produce() { return new Fee(112); } }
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
        return build.compile(source).with("META-INF/services/a.B", "shop.Provider # one");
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
            List<Class<?>> beans = List.of(bank, loader.loadClass("shop.Rest"));
            Map<Class<?>, List<Class<?>>> producers =
                    Map.of(loader.loadClass("shop.Fee"), List.of(loader.loadClass("shop.Fees")));
            long hash = MethodFingerprints.of(List.of(bank), beans, producers).reach(bank, method(bank, "deposit"));
            assertNotEquals(0, hash);
            return hash;
        }
    }

    private long uses(String source, String name) throws Exception {
        try (URLClassLoader loader = TestBuild.loader(build(source).classes())) {
            return MethodFingerprints.uses(method(loader.loadClass("shop.Bank"), name));
        }
    }

    @Test
    void changesWithEverythingThatTheMethodReaches() throws Exception {
        long before = reach(APPLICATION);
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
    void changesWithResourcesAndLibrariesButNotWithConfiguration() throws Exception {
        TestBuild build = build(APPLICATION);
        long before = reach(build.classes());
        assertEquals(before, reach(build.with("application.yaml", "x").jar(0)));
        assertNotEquals(
                before,
                reach(
                        build.classes(),
                        TestBuild.empty(directory).with("A.class", "1").jar(0)));
        assertNotEquals(before, reach(build.with("rates.csv", "19").classes()));
    }

    @Test
    void followsALibraryBackToOwnClasses() throws Exception {
        String source = APPLICATION.replace("return 110;", "return new Callback().value;")
                + "class Callback { int value = 5; }";
        long[] hashes = new long[2];
        for (int i = 0; i < 2; i++) {
            Path own = build(source.replace("value = 5", "value = " + i)).classes();
            Path library =
                    Files.createDirectories(TestBuild.empty(directory).classes().resolve("shop"));
            Files.move(own.resolve("shop/Texts.class"), library.resolve("Texts.class"));
            hashes[i] = reach(own, library.getParent());
        }
        assertNotEquals(hashes[0], hashes[1]);
    }

    @Test
    void coversAllOwnClassesIfReachedCodeLooksUpByName() throws Exception {
        for (String lookup : List.of(
                "Class.forName(toString())",
                "getClass().getClassLoader().loadClass(toString())",
                "ServiceLoader.load(Rates.class)",
                "getClass().getMethod(toString()).invoke(this)",
                "java.lang.invoke.MethodHandles.lookup()")) {
            String source = APPLICATION.replace("/*lookup*/", "try { " + lookup + "; } catch (Exception e) {}");
            assertNotEquals(reach(source), reach(source.replace("204", "99")), lookup);
        }
        String elsewhere = APPLICATION.replace("return 202;", "ServiceLoader.load(Rates.class); return 202;");
        assertEquals(reach(APPLICATION), reach(elsewhere));
    }

    @Test
    void isZeroWithoutAClassFile() throws Exception {
        Path classes = build(APPLICATION).classes();
        try (URLClassLoader loader = TestBuild.loader(classes)) {
            Class<?> bank = loader.loadClass("shop.Bank");
            Method deposit = method(bank, "deposit");
            Files.delete(classes.resolve("shop/Bank.class"));
            assertEquals(
                    0, MethodFingerprints.of(List.of(bank), List.of(), Map.of()).reach(bank, deposit));
            assertEquals(0, MethodFingerprints.uses(deposit));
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
