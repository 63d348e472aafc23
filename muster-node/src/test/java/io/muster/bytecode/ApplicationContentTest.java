package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ApplicationContentTest {
    private static final String APPLICATION = """
            package shop;
            class Shop { Object rates() { return new Rates(); } }
            class Rates { String[] files = {"rates.csv", "/limits.csv", "data", "", "application.yaml"}; int v = 19; }
            class Plugin { int value() { return 77; } }
            """;

    @TempDir
    Path directory;

    private TestBuild build;

    /** Prints the hash of the application on the system class path. */
    static final class Print {
        public static void main(String[] arguments) throws Exception {
            System.out.print(
                    ApplicationContent.of(List.of(Class.forName("shop.Shop"))).hash());
        }
    }

    @BeforeEach
    void compile() throws IOException {
        build = TestBuild.empty(directory).compile(APPLICATION).with("shop/rates.csv", "19");
    }

    private static long hash(Path... locations) throws Exception {
        try (URLClassLoader loader = TestBuild.loader(locations)) {
            ApplicationContent content = ApplicationContent.of(List.of(loader.loadClass("shop.Shop")));
            assertNull(content.unreadable());
            return content.hash();
        }
    }

    private Path library(String name, String content) throws IOException {
        return TestBuild.empty(directory).with(name, content).jar(0);
    }

    @Test
    void changesWithResourcesAndClassesThatNothingNames() throws Exception {
        long before = hash(build.classes());
        long resource = hash(build.with("shop/rates.csv", "21").classes());
        assertNotEquals(before, resource);
        assertNotEquals(
                resource, hash(build.compile(APPLICATION.replace("77", "78")).classes()));
    }

    @Test
    void changesWithLibrariesAlsoThoseOfTheManifest() throws Exception {
        Path library = library("tax/Tax.class", "1");
        long before = hash(build.classes(), library);
        assertNotEquals(before, hash(build.classes(), library("tax/Tax.class", "2")));
        build.with("META-INF/MANIFEST.MF", "Class-Path: missing.jar " + library.getFileName() + "\n");
        assertEquals(before, hash(build.jar(0)));
    }

    @Test
    void ignoresConfigurationAndBuildMetadata() throws Exception {
        long before = hash(build.classes());
        for (String name : List.of(
                "META-INF/microprofile-config-prod.properties",
                "application.yaml",
                "muster.properties",
                "log4j2.xml",
                "keystore.p12",
                ".env",
                "META-INF/maven/shop/pom.properties",
                "META-INF/SHOP.SF",
                "META-INF/jandex.idx",
                "git.properties")) {
            assertEquals(before, hash(build.with(name, "x").classes()), name);
        }
        assertEquals(before, hash(build.jar(0)));
    }

    @Test
    void countsFilesThatOnlyResembleConfiguration() throws Exception {
        ApplicationContent before = content();
        for (String name : List.of(
                "rules/application.yaml", "application-fees.properties", "partner.pem", ".rules/fees", "prices.log")) {
            build.with(name, "x");
            ApplicationContent after = content();
            assertNotEquals(before.hash(), after.hash(), name);
            assertEquals(before.formerHash(), after.formerHash(), name);
            assertNotEquals(before.hash(), after.formerHash(), name);
            assertTrue(after.files().containsKey(name), name);
            before = after;
        }
    }

    @Test
    void countsConfigurationThatACommandNames() throws Exception {
        for (String read : List.of(
                "getClass().getResource(\"/application-prod.properties\")",
                "getClass().getResource(\"/application-\" + stage + \".properties\")",
                "java.util.ResourceBundle.getBundle(\"application-prod\")")) {
            build.compile("package shop; class Shop { String log() { return \"logging.properties\"; }"
                    + " public Object apply(String stage) { return " + read + "; } }");
            long before = content().hash();
            build.with("logging.properties", read);
            assertEquals(before, content().hash(), read);
            build.with("application-prod.properties", read);
            assertNotEquals(before, content().hash(), read);
        }
    }

    @Test
    void countsTheKeysAndLogsOfANodeOnlyIfACommandMayReadThem() throws Exception {
        String source = "package shop; class Shop { public Object apply(String name) { return %s; } }";
        build.compile(source.replace("%s", "name"));
        assertEquals(hashBeside("tls/n1.p12", "a"), hashBeside("n2.log", "b"));
        assertNotEquals(hashBeside("fees.txt", "a"), hashBeside("fees.txt", "b"));
        for (String read : List.of("getClass().getResource(name)", "\"partner.pem\"")) {
            build.compile(source.replace("%s", read));
            assertNotEquals(hashBeside("partner.pem", "a"), hashBeside("partner.pem", "b"), read);
        }
    }

    private long hashBeside(String file, String text) throws Exception {
        Path beside = TestBuild.empty(directory).with(file, text).classes();
        try (URLClassLoader loader = TestBuild.loader(build.classes(), beside)) {
            return ApplicationContent.ofMachine(loader.loadClass("shop.Shop")).hash();
        }
    }

    private ApplicationContent content() throws Exception {
        try (URLClassLoader loader = TestBuild.loader(build.classes())) {
            return ApplicationContent.ofMachine(loader.loadClass("shop.Shop"));
        }
    }

    @Test
    void summarizesManyFilesAndReadsTheVersion() throws Exception {
        assertNull(content().version());
        build.with("META-INF/maven/shop/shop/pom.properties", "version=1.2\n");
        assertEquals("1.2", content().version());
        build.with("META-INF/MANIFEST.MF", "Implementation-Version: 1.3\r\n").with("zone.yaml", "a");
        assertEquals("1.3", content().version());
        for (int i = 0; i < 300; i++) {
            build.with("web/" + i, "x");
        }
        assertEquals(256, content().files().size());
        assertTrue(content().files().keySet().containsAll(List.of("zone.yaml", "shop/*.class", "other files")));
    }

    @Test
    void isEqualForRebuiltJarsTheirDirectoryAndNestedJars() throws Exception {
        assertEquals(hash(build.jar(0)), hash(build.jar(1)));
        assertEquals(hash(build.jar(0)), hash(build.classes()));
        TestBuild library = TestBuild.empty(directory).with("tax/Tax.class", "1");
        long flat = hash(build.classes(), library.jar(0));
        Files.move(library.jar(1), build.classes().resolve("log4j-tax.jar"));
        assertEquals(flat, hash(build.jar(0)));
        assertEquals(flat, hash(build.classes()));
    }

    @Test
    void dependsOnOrderOnlyIfOneFileHidesAnother() throws Exception {
        Path one = library("tax/Tax.class", "1");
        Path two = library("tax/Tax.class", "2");
        assertNotEquals(hash(build.classes(), one, two), hash(build.classes(), two, one));
        one = library("META-INF/LICENSE", "1");
        two = library("META-INF/LICENSE", "2");
        assertEquals(hash(build.classes(), one, two), hash(two, one, build.classes()));
    }

    @Test
    void ignoresMusterButNotApplicationsInItsPackages() throws Exception {
        long before = hash(build.classes());
        assertEquals(
                before, hash(build.classes(), location(io.muster.Group.class), location(io.muster.raft.Role.class)));
        assertNotEquals(before, hash(build.classes(), library("io/muster/example/Bank.class", "1")));
    }

    @Test
    void coversAPropertiesFileInALibrary() throws Exception {
        long before = hash(build.classes(), library("shop/rates.properties", "vat=19"));
        assertNotEquals(before, hash(build.classes(), library("shop/rates.properties", "vat=21")));
    }

    @Test
    void countsOnlyClassesAndNamedResourcesBesideData() throws Exception {
        long before = hash(build.with("data/node.id", "a").classes());
        build.with("data/node.id", "b")
                .with("data/log/1", "x")
                .with("shop.pid", "7")
                .with("application.yaml", "x");
        assertEquals(before, hash(build.classes()));
        long relative = hash(build.with("shop/rates.csv", "21").classes());
        assertNotEquals(before, relative);
        long absolute = hash(build.with("limits.csv", "5").classes());
        assertNotEquals(relative, absolute);
        assertNotEquals(
                absolute, hash(build.compile(APPLICATION.replace("77", "78")).classes()));
    }

    @Test
    void ignoresNewFilesInTheWorkingDirectory() throws Exception {
        String before = hashInWorkingDirectory();
        build.with("shop.pid", "7").with("data/node.id", "a");
        assertEquals(before, hashInWorkingDirectory());
        build.with("shop/rates.csv", "21");
        assertNotEquals(before, hashInWorkingDirectory());
    }

    private String hashInWorkingDirectory() throws Exception {
        String printer = Print.class.getName().replace('.', '/') + ".class";
        Files.createDirectories(build.classes().resolve(printer).getParent());
        Files.write(build.classes().resolve(printer), Classes.bytes(Print.class));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = "." + File.pathSeparator + location(ApplicationContent.class);
        Process process = new ProcessBuilder(java, "-cp", classPath, Print.class.getName())
                .directory(build.classes().toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor());
        return output;
    }

    private static Path location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @Test
    void listsTheLocationOfTheClassFilesIfTheLoaderHasNoPath() throws Exception {
        long before = withoutPath(true).hash();
        build.compile(APPLICATION.replace("19", "21"));
        long changed = withoutPath(true).hash();
        assertNotEquals(before, changed);
        build.with("shop/unnamed.csv", "21");
        assertNotEquals(changed, withoutPath(true).hash());
        assertNull(withoutPath(true).unreadable());
    }

    @Test
    void namesAnUnreadableClass() throws Exception {
        assertEquals("shop.Shop", withoutPath(false).unreadable());
    }

    @Test
    void namesAClassWhoseLoaderCannotBeListed() throws Exception {
        assertEquals("shop.Shop", withoutPath(ApplicationContentTest::opaque).unreadable());
    }

    private static URL opaque(URL file) {
        try {
            return URL.of(URI.create("opaque:" + file.getPath()), new URLStreamHandler() {
                @Override
                protected URLConnection openConnection(URL any) throws IOException {
                    return file.openConnection();
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ApplicationContent withoutPath(boolean resources) throws Exception {
        return withoutPath(url -> resources ? url : null);
    }

    private ApplicationContent withoutPath(UnaryOperator<URL> served) throws Exception {
        // The loader stays open, because the content reads class files later. A directory holds no handle.
        URLClassLoader files = TestBuild.loader(build.classes());
        ClassLoader loader = new ClassLoader(null) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                try {
                    byte[] bytes = Files.readAllBytes(build.classes().resolve(name.replace('.', '/') + ".class"));
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }

            @Override
            protected URL findResource(String name) {
                return Optional.ofNullable(files.findResource(name)).map(served).orElse(null);
            }
        };
        return ApplicationContent.of(List.of(loader.loadClass("shop.Shop")));
    }

    @Test
    void findsTheFileOfContainerUrls() throws Exception {
        Path jar = Files.move(build.jar(0), directory.resolve("a b+c.jar")).toRealPath();
        String path = jar.toUri().getRawPath();
        for (String url : List.of("wsjar:file:" + path + "!/", "jar:nested:" + path + "/!lib/a.jar!/", "vfs:" + path)) {
            assertEquals(jar, ClassPath.path(url), url);
        }
    }
}
