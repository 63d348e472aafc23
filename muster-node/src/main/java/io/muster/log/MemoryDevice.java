package io.muster.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * An in-memory {@link LogDevice} for nodes without a data directory. It has no I/O errors, and fsync does nothing.
 * Thread-safe.
 */
public final class MemoryDevice implements LogDevice {
    private static final class Content {
        private byte[] bytes;
        private int size;

        private Content(int size) {
            this.bytes = new byte[size];
            this.size = size;
        }
    }

    private final TreeMap<String, Content> files = new TreeMap<>();

    /** Creates an empty device. */
    public MemoryDevice() {}

    @Override
    public synchronized List<String> list(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        return files.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .filter(name -> name.indexOf('/') < 0)
                .toList();
    }

    @Override
    public synchronized File create(String name, long size) {
        Content content = new Content(Math.toIntExact(size));
        if (files.putIfAbsent(name, content) != null) {
            throw new UncheckedIOException(new IOException(name + " exists"));
        }
        return new Open(content);
    }

    @Override
    public synchronized File open(String name) {
        return new Open(find(name));
    }

    private Content find(String name) {
        Content content = files.get(name);
        if (content == null) {
            throw new UncheckedIOException(new IOException("no file " + name));
        }
        return content;
    }

    @Override
    public synchronized void rename(String from, String to) {
        files.put(to, find(from));
        files.remove(from);
    }

    @Override
    public synchronized void delete(String name) {
        files.remove(name);
    }

    @Override
    public void forceDirectory(String directory) {
        // nothing outlives the process
    }

    @Override
    public synchronized boolean exists(String name) {
        return files.containsKey(name);
    }

    private static final class Open implements File {
        private final Content content;

        private Open(Content content) {
            this.content = content;
        }

        @Override
        public void write(long position, ByteBuffer... buffers) {
            synchronized (content) {
                int at = Math.toIntExact(position);
                for (ByteBuffer buffer : buffers) {
                    int length = buffer.remaining();
                    int end = Math.addExact(at, length);
                    if (end > content.bytes.length) {
                        content.bytes = Arrays.copyOf(content.bytes, (int) Math.min(Integer.MAX_VALUE - 8, 2L * end));
                    }
                    buffer.get(content.bytes, at, length);
                    at = end;
                    content.size = Math.max(content.size, end);
                }
            }
        }

        @Override
        public int read(long position, ByteBuffer target) {
            synchronized (content) {
                int length = (int) Math.max(0, Math.min(target.remaining(), content.size - position));
                target.put(content.bytes, (int) Math.min(position, content.size), length);
                return length;
            }
        }

        @Override
        public long size() {
            synchronized (content) {
                return content.size;
            }
        }

        @Override
        public void force() {
            // nothing outlives the process
        }

        @Override
        public void close() {
            // There is no resource to release.
        }
    }
}
