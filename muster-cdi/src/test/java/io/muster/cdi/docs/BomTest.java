package io.muster.cdi.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The BOM has no parent, so only this test keeps it in step with the build. */
class BomTest {
    @Test
    void listsEveryPublishedLibrary() throws IOException {
        Set<String> published = new TreeSet<>();
        for (String module : values(".", "module")) {
            if (!values(module, "maven.deploy.skip").contains("true")) {
                published.add(module);
            }
        }
        published.removeAll(List.of("muster-bom", "muster-archetype"));
        Set<String> listed = new TreeSet<>(values("muster-bom", "artifactId"));
        assertEquals(
                List.of(),
                published.stream().filter(module -> !listed.contains(module)).toList());
        for (String module : published) {
            assertEquals(1, values(module, "module.name").size(), module + " needs a module name");
        }
    }

    @Test
    void hasTheVersionOfTheBuild() throws IOException {
        assertEquals(
                values(".", "version").getFirst(),
                values("muster-bom", "version").getFirst());
    }

    private static List<String> values(String module, String element) throws IOException {
        // A module is a directory or a POM.
        Path pom = Checkout.ROOT.resolve(module.endsWith(".xml") ? module : module + "/pom.xml");
        return Pattern.compile("<" + Pattern.quote(element) + ">([^<]*)<")
                .matcher(Files.readString(pom))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
