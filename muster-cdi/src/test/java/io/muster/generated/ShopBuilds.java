package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Builds editions of the shop. Each distinct source file is compiled once. */
final class ShopBuilds {
    private final Path directory;
    private final Map<String, List<Path>> compiled = new HashMap<>();

    ShopBuilds(Path directory) {
        this.directory = directory;
    }

    ShopBuild build(ShopEdition edition) throws IOException, ClassNotFoundException {
        Map<String, String> sources = edition.sources();
        if (!compiled.keySet().containsAll(sources.values())) {
            compile(sources);
        }
        Path home = Files.createTempDirectory(directory, "build");
        Path classes = Files.createDirectory(home.resolve("shop"));
        for (String source : sources.values()) {
            for (Path file : compiled.get(source)) {
                Files.copy(file, classes.resolve(file.getFileName()));
            }
        }
        for (Map.Entry<String, String> resource : edition.resources().entrySet()) {
            Files.createDirectories(home.resolve(resource.getKey()).getParent());
            Files.writeString(home.resolve(resource.getKey()), resource.getValue());
        }
        return new ShopBuild(
                edition,
                new URLClassLoader(new URL[] {home.toUri().toURL()}, getClass().getClassLoader()));
    }

    private void compile(Map<String, String> sources) throws IOException {
        Path out = Files.createTempDirectory(directory, "source");
        List<String> arguments = new ArrayList<>(List.of("-g", "-parameters", "-proc:none", "-d", out.toString()));
        for (Map.Entry<String, String> source : sources.entrySet()) {
            arguments.add(Files.writeString(out.resolve(source.getKey() + ".java"), source.getValue())
                    .toString());
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler().run(null, said, said, arguments.toArray(String[]::new)),
                () -> said.toString(StandardCharsets.UTF_8));
        try (Stream<Path> files = Files.list(out.resolve("shop"))) {
            compiled.putAll(files.collect(Collectors.groupingBy(
                    file -> sources.get(file.getFileName().toString().replaceFirst("[.$].*", "")))));
        }
    }
}
