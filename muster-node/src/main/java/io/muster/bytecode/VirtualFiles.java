package io.muster.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists a deployment in WildFly's virtual file system. It uses reflection, because only the server has that API. */
final class VirtualFiles {
    private static final Pattern DEPLOYMENT = Pattern.compile("(vfs:.*?\\.[ewj]ar)(/.*)?");

    private VirtualFiles() {}

    /** Returns the URL of the outermost archive of a URL, or null if it is not in the virtual file system. */
    static @Nullable String deployment(String url) {
        Matcher archive = DEPLOYMENT.matcher(url);
        return archive.matches() ? archive.group(1) : null;
    }

    /** Lists the archive at a URL that {@link #deployment} has returned. */
    static Listing list(String url) throws IOException {
        try {
            URI uri = URI.create(url.replace(" ", "%20"));
            ClassLoader server = uri.toURL().openConnection().getClass().getClassLoader();
            Object root = Class.forName("org.jboss.vfs.VFS", true, server)
                    .getMethod("getChild", URI.class)
                    .invoke(null, uri);
            return addChildren(root, "", new Listing()).withoutMuster();
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new IOException("cannot list " + url, e);
        }
    }

    private static Listing addChildren(Object directory, String prefix, Listing listing) throws IOException {
        for (Object child : (List<?>) call(directory, "getChildren")) {
            String name = prefix + call(child, "getName");
            if (!(Boolean) call(child, "isDirectory")) {
                listing.add(name, -1, () -> (InputStream) call(child, "openStream"));
            } else if (name.endsWith(".jar") || name.endsWith(".war")) {
                listing.addNested(name, addChildren(child, "", new Listing()));
            } else {
                addChildren(child, name + "/", listing);
            }
        }
        return listing;
    }

    private static Object call(Object file, String method) throws IOException {
        try {
            return file.getClass().getMethod(method).invoke(file);
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot read " + file, e);
        }
    }
}
