package io.muster.testing.mutants;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles mutants in memory, against the class path of this JVM. */
final class MutantCompiler {
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Stays open, so that the jars of the class path are read only once. It is not thread-safe. */
    private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    private MutantCompiler() {}

    /**
     * Returns the class files of the mutated sources, by class name.
     *
     * @throws IllegalStateException if the mutant does not match its sources, or does not compile
     */
    static Map<String, byte[]> compile(Mutant mutant) throws IOException {
        return compile(mutant.id(), mutant.sources());
    }

    /** Compiles source texts, which are given by class name. An error message begins with the id. */
    static synchronized Map<String, byte[]> compile(String id, Map<String, String> texts) {
        StringWriter messages = new StringWriter();
        List<JavaFileObject> sources = new ArrayList<>();
        texts.forEach((type, text) -> sources.add(new Source(type, text)));
        Output output = new Output(FILES);
        List<String> options = List.of("-proc:none", "-nowarn", "-parameters");
        if (!COMPILER.getTask(messages, output, null, options, null, sources).call()) {
            throw new IllegalStateException(id + " does not compile: " + messages);
        }
        return output.classes();
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String type, String text) {
            super(URI.create("string:///" + type.replace('.', '/') + ".java"), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    /** Keeps the compiled classes in memory. */
    private static final class Output extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new LinkedHashMap<>();

        Output(JavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            written.put(className, bytes);
            return new SimpleJavaFileObject(URI.create("bytes:///" + className.replace('.', '/')), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return bytes;
                }
            };
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new LinkedHashMap<>();
            written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
            return classes;
        }
    }
}
