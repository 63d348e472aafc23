package io.muster.testing.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Map;

/**
 * Loads its own copy of all Muster classes, substituting the mutated ones. This isolates a mutant from other mutants
 * and from other tests in the same process.
 */
final class MutantLoader extends ClassLoader {
    private static final String OURS = "io.muster.";

    private final Map<String, byte[]> mutated;
    private final ClassLoader more;

    /** Creates a loader of the given class files. {@code more} supplies the unit tests of other modules. */
    MutantLoader(Map<String, byte[]> mutated, ClassLoader more) {
        super("mutant", MutantLoader.class.getClassLoader());
        this.mutated = mutated;
        this.more = more;
    }

    /** Supplies the class files of the other modules' tests, which the codec reads. */
    @Override
    protected URL findResource(String name) {
        return name.endsWith(".class") ? more.getResource(name) : null;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = mutated.get(name);
        if (bytes == null) {
            bytes = healthy(name);
        }
        return defineClass(name, bytes, 0, bytes.length, domain(name));
    }

    /** Returns a domain with the jar or directory of the original class, in which the codec looks for subtypes. */
    private ProtectionDomain domain(String name) {
        URL file = classFile(name);
        if (file == null) {
            return null;
        }
        String url = file.toString();
        String root =
                url.substring(0, url.length() - (name + ".class").length()).replaceAll("^jar:|!/$", "");
        try {
            return new ProtectionDomain(new CodeSource(URI.create(root).toURL(), (CodeSigner[]) null), null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private URL classFile(String name) {
        return getResource(name.replace('.', '/') + ".class");
    }

    private byte[] healthy(String name) throws ClassNotFoundException {
        URL url = classFile(name);
        if (url == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = url.openStream()) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
