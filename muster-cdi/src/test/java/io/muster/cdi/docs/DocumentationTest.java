package io.muster.cdi.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the Java blocks, links and class names in the README and the manual. */
@Tag("slow")
class DocumentationTest {
    private static final Path ROOT = Checkout.ROOT;
    private static final Pattern BLOCK =
            Pattern.compile("^```(?:java\\n|diff\\n(?= package ))(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern TYPE =
            Pattern.compile("^(?:public |final |sealed )*(?:class|interface|record|enum) (\\w+)", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern FENCED = Pattern.compile("^```.*?^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);
    private static final Pattern JAVA_LINE = Pattern.compile("(?m)^ {4,}(@[A-Z].*|[^\"{ ].*[;{](\\s*//.*)?)$");
    private static final Pattern SIDEBAR_ENTRY =
            Pattern.compile("(?m)^[|*] \\[.+?\\]\\((\\S+?\\.md)\\)(?:.*\\]\\((reference/\\S+\\.md)\\) \\|$)?");
    private static final String MANUAL = "src/site/markdown";
    private static final String EXAMPLE = "muster-helidon-example";

    /** A code block as a source file. */
    private static final class Block extends SimpleJavaFileObject {
        private final String code;

        Block(String type, String code) {
            super(URI.create("string:///" + type + ".java"), Kind.SOURCE);
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }
    }

    @Test
    void everyJavaBlockCompilesAndDeploysWithoutAFinding(@TempDir Path out) throws IOException {
        int blocks = 0;
        List<String> findings = new ArrayList<>();
        for (Path page : pages()) {
            // one directory per page, so that a block can use the classes of earlier blocks
            Path classes = Files.createTempDirectory(out, "page");
            Matcher block = BLOCK.matcher(Files.readString(page));
            while (block.find()) {
                blocks++;
                // A diff of a class is compiled as its result.
                String code = block.group(1);
                compile(
                        page,
                        block.group().startsWith("```diff") ? code.replaceAll("(?m)^-.*|^[+ ]", "") : code,
                        classes);
            }
            Findings.of(classes).forEach(each -> findings.add(page.getFileName() + ": " + each));
        }
        assertEquals(List.of(), findings);
        assertTrue(blocks > 0, "no Java block found under " + ROOT);
    }

    private static void compile(Path page, String code, Path out) {
        Matcher type = TYPE.matcher(code);
        assertTrue(type.find(), page + ": a java block must be a whole compilation unit:\n" + code);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        String classPath = out + File.pathSeparator + System.getProperty("java.class.path");
        List<String> options = List.of("--release", "25", "-proc:none", "-d", out.toString(), "-cp", classPath);
        List<JavaFileObject> units = List.of(new Block(type.group(1), code));
        boolean compiled =
                compiler.getTask(messages, null, null, options, null, units).call();
        assertTrue(compiled, () -> page + " does not compile:\n" + messages + "\n" + code);
    }

    /** Only a block that is marked as Java is compiled, and so must show its imports. */
    @Test
    void everyJavaExampleIsInAJavaBlock() throws IOException {
        List<String> unchecked = new ArrayList<>();
        for (Path page : pages()) {
            String rest = BLOCK.matcher(Files.readString(page)).replaceAll("");
            JAVA_LINE.matcher(rest).results().forEach(line -> unchecked.add(page.getFileName() + ":" + line.group()));
        }
        assertEquals(List.of(), unchecked);
    }

    @Test
    void everyLinkLeadsToAFileAndHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            Matcher link = LINK.matcher(prose(page));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                String anchor = link.group(2);
                if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
                    broken.add(ROOT.relativize(page) + " -> " + link.group());
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    /** Returns the anchors that GitHub derives from the headings of a page. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(prose(page))
                .results()
                .map(heading -> heading.group(1).strip().toLowerCase(Locale.ROOT))
                .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page)).replaceAll("");
    }

    /** Readers copy these values. The delay doubles from one second. */
    @Test
    void theRetriesOfEveryExampleOutlastAnOutageOfHours() throws IOException {
        Pattern retries = Pattern.compile("@(?:Job|Activity)\\(.*retries = (\\d+)(?:, maxDelay = \"(\\w+)\")?");
        for (Path page : pages()) {
            for (Matcher found = retries.matcher(Files.readString(page)); found.find(); ) {
                long max = found.group(2) == null
                        ? 60
                        : MusterConfig.duration(found.group(2)).toSeconds();
                long seconds = LongStream.iterate(1, delay -> Math.min(2 * delay, max))
                        .limit(Long.parseLong(found.group(1)))
                        .sum();
                assertTrue(seconds >= 6 * 3600, page + ": " + found.group() + " lasts " + seconds + " s");
            }
        }
    }

    @Test
    void everyPageIsInTheSidebarOnce() throws IOException {
        List<Path> sidebar = new ArrayList<>();
        for (String first : List.of("index.md", "catalogs.md", "internals.md")) {
            sidebar.addAll(part(first));
        }
        List<Path> wrong = pages().stream()
                .filter(page -> page.startsWith(ROOT.resolve(MANUAL)))
                .filter(page -> Collections.frequency(sidebar, page) != 1)
                .toList();
        assertEquals(List.of(), wrong, "list each page once, on the first page of its part or directory");
    }

    @Test
    void noPageForUsersNamesACommit() throws IOException {
        Pattern commit = Pattern.compile("`(?=\\w*\\d)(?=\\w*[a-f])[0-9a-f]{7,8}`");
        List<Path> forUsers = pages();
        forUsers.removeAll(part("internals.md"));
        List<String> named = new ArrayList<>();
        for (Path page : forUsers) {
            commit.matcher(prose(page)).results().forEach(each -> named.add(page.getFileName() + " " + each.group()));
        }
        assertEquals(List.of(), named);
    }

    /** Returns the first page of a part of the site, and the pages of its sidebar. */
    private static List<Path> part(String first) throws IOException {
        Path index = ROOT.resolve(MANUAL).resolve(first);
        return Stream.concat(Stream.of(index), sidebar(index).stream()).toList();
    }

    /** Returns the pages that the site's {@code config.js} takes from an index. */
    private static List<Path> sidebar(Path index) throws IOException {
        List<Path> listed = new ArrayList<>();
        Matcher entry = SIDEBAR_ENTRY.matcher(Files.readString(index));
        while (entry.find()) {
            Path page = index.resolveSibling(entry.group(1));
            listed.add(page);
            if (page.endsWith("index.md")) {
                listed.addAll(sidebar(page));
            } else if (entry.group(2) != null) {
                listed.add(index.resolveSibling(entry.group(2)));
            }
        }
        return listed;
    }

    @Test
    void everyLinkOfAReleasedVersionStillResolves() throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : Files.readAllLines(ROOT.resolve("src/site/released-links.txt"))) {
            String[] parts = link.split("#", 2);
            Path page = ROOT.resolve(MANUAL).resolve(parts[0]);
            if (!Files.isRegularFile(page)
                    || (parts.length == 2 && !anchors(page).contains(parts[1]))) {
                broken.add(link);
            }
        }
        assertEquals(List.of(), broken, "released messages and alert rules name these pages and headings");
    }

    @Test
    void everyClassOnTheArchitecturePageExists() throws IOException {
        Set<String> sources = new HashSet<>();
        try (Stream<Path> files = Files.walk(ROOT)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".java"))
                    .forEach(name -> sources.add(name.substring(0, name.length() - ".java".length())));
        }
        String page = Files.readString(ROOT.resolve(MANUAL).resolve("architecture.md"));
        List<String> named = Pattern.compile("`([A-Z]\\w*)(?:\\.step\\(.*?\\))?`")
                .matcher(page)
                .results()
                .map(found -> found.group(1))
                .filter(name -> !name.equals(name.toUpperCase(Locale.ROOT)))
                .toList();
        assertTrue(named.size() > 20, named::toString);
        assertEquals(
                List.of(),
                named.stream().filter(name -> !sources.contains(name)).toList());
    }

    private static List<Path> pages() throws IOException {
        List<String> outside =
                List.of("README.md", "CONTRIBUTING.md", "SECURITY.md", "src/README.md", EXAMPLE + "/README.md");
        List<Path> pages = new ArrayList<>(outside.stream().map(ROOT::resolve).toList());
        try (Stream<Path> manual = Files.walk(ROOT.resolve(MANUAL))) {
            manual.filter(page -> page.toString().endsWith(".md")).sorted().forEach(pages::add);
        }
        assertFalse(pages.isEmpty());
        return pages;
    }
}
