package io.muster.example;

import io.helidon.microprofile.config.ConfigCdiExtension;
import io.helidon.microprofile.server.JaxRsCdiExtension;
import io.helidon.microprofile.server.ServerCdiExtension;
import io.muster.cdi.extension.MusterExtension;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.glassfish.jersey.ext.cdi1x.internal.CdiComponentProvider;

/** Runs the checks of a test in a process of their own, because Helidon has one container for each JVM. */
final class HelidonProcess {
    private HelidonProcess() {}

    /** Fails the test unless the {@code main} method of a class succeeds. */
    static void run(Path directory, Class<?> main) throws IOException, InterruptedException {
        Commands.require(
                directory,
                directory.resolve("output.log"),
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Dmp.initializer.allow=true",
                        "-Dserver.port=0",
                        "-Dmuster.preset=testing",
                        "-Dmuster.node.id=n1",
                        "-Dmuster.node.port=0",
                        "-Dmuster.data.dir=memory:",
                        "-Dmuster.write.timeout=60s",
                        "-Dmuster.read.timeout=60s",
                        main.getName()));
    }

    /** Returns the initializer of that process's container, without beans. */
    @SuppressWarnings("unchecked") // generic array of extension classes
    static SeContainerInitializer container() {
        return SeContainerInitializer.newInstance()
                .disableDiscovery()
                .addExtensions(
                        ConfigCdiExtension.class,
                        ServerCdiExtension.class,
                        JaxRsCdiExtension.class,
                        CdiComponentProvider.class,
                        MusterExtension.class);
    }
}
