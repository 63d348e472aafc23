package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

/** The class directory of a small application. */
record TestBuild(Path classes) {

    static TestBuild empty(Path parent) throws IOException {
        return new TestBuild(Files.createTempDirectory(parent, "classes"));
    }

    /** Returns a loader that sees only the JDK and the given locations. */
    static URLClassLoader loader(Path... locations) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path location : locations) {
            urls.add(location.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    TestBuild compile(String source) throws IOException {
        Path file = Files.writeString(classes.resolveSibling("Source.java"), source);
        String out = classes.toString();
        String[] arguments = {"-proc:none", "-g", "-cp", out, "-d", out, file.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        return this;
    }

    TestBuild with(String name, String content) throws IOException {
        Files.createDirectories(classes.resolve(name).getParent());
        Files.writeString(classes.resolve(name), content);
        return this;
    }

    /** Packs the directory into a jar with a new name. The time also decides the order of the entries. */
    Path jar(long time) throws IOException {
        Path jar = Files.createTempFile(classes.getParent(), "build", ".jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar));
                Stream<Path> walk = Files.walk(classes)) {
            List<Path> files = walk.skip(1).toList();
            for (Path file : time % 2 == 0 ? files : files.reversed()) {
                boolean directory = Files.isDirectory(file);
                String name = classes.relativize(file).toString().replace('\\', '/');
                ZipEntry entry = new ZipEntry(directory ? name + "/" : name);
                entry.setTime(time * 1_000_000_000_000L);
                out.putNextEntry(entry);
                out.write(directory ? new byte[0] : Files.readAllBytes(file));
            }
        }
        return jar;
    }
}
