package io.muster.status;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MusterVersionTest {
    @Test
    void isTheVersionOfTheBuild() throws IOException {
        String parent = Files.readString(Path.of("pom.xml")).split("</parent>", 2)[0];
        assertTrue(parent.contains("<version>" + MusterVersion.CURRENT + "</version>"), MusterVersion.CURRENT);
    }
}
