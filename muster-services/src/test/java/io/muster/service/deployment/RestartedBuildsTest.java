package io.muster.service.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.deployment.Shop.Narrow;
import io.muster.service.deployment.Shop.Wide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node without peers knows the order of its builds from its data directory alone. */
@Tag("slow")
class RestartedBuildsTest {

    private static final Narrow.Parcel NARROW = new Narrow.Parcel("a", Narrow.Speed.NORMAL);
    private static final Wide.Parcel WIDE = Wide.parcel("a", "V");

    @TempDir
    Path directory;

    private Services start() {
        return Services.start(
                MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(directory),
                Service.COLLECTIONS);
    }

    private <T> void store(Class<T> type, T value) {
        try (Services services = start()) {
            services.collections().map("m", String.class, type).put("a", value);
        }
    }

    private void rewriteWithTheNarrowBuild() {
        try (Services services = start()) {
            var map = services.collections().map("m", String.class, Narrow.Parcel.class);
            assertEquals(NARROW, map.computeIfPresent("a", (key, value) -> value));
        }
    }

    @Test
    void aRollbackKeepsTheNewField() {
        store(Narrow.Parcel.class, NARROW);
        store(Wide.Parcel.class, WIDE);
        assertEquals(
                "MUSTER-0971",
                assertThrows(ServiceException.class, this::rewriteWithTheNarrowBuild)
                        .code());
    }

    @Test
    void aLaterBuildDiscardsTheFieldThatItHasRemoved() {
        store(Wide.Parcel.class, WIDE);
        rewriteWithTheNarrowBuild();
    }

    @Test
    void aDamagedFileDoesNotStopTheNode() throws IOException {
        store(Narrow.Parcel.class, NARROW);
        Path file = directory.resolve("definitions.state");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 4;
        Files.write(file, bytes);
        rewriteWithTheNarrowBuild();
    }
}
