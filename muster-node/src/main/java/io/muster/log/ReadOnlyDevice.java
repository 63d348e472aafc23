package io.muster.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A read-only view of a data directory. It skips the cleanup that startup would do and rejects every other change.
 * Files are opened for reading, so a copy on read-only media works.
 */
public final class ReadOnlyDevice implements LogDevice {
    private final LogDevice files;

    /**
     * Looks at a directory.
     *
     * @param directory one that exists
     */
    public ReadOnlyDevice(Path directory) {
        this(FileDevice.reading(directory));
    }

    /**
     * Looks at the files of any device.
     *
     * @param files never written through this one
     */
    public ReadOnlyDevice(LogDevice files) {
        this.files = files;
    }

    private static UnsupportedOperationException refused(String name) {
        return new UnsupportedOperationException(name + " cannot be modified: the directory is opened read-only");
    }

    @Override
    public List<String> list(String directory) {
        return files.list(directory);
    }

    @Override
    public File create(String name, long size) {
        throw refused(name);
    }

    @Override
    public File open(String name) {
        return new ReadFile(name, files.open(name));
    }

    @Override
    public void rename(String from, String to) {
        throw refused(from);
    }

    @Override
    public void delete(String name) {
        // an unfinished file, which nobody reads either
    }

    @Override
    public void forceDirectory(String directory) {
        // whoever goes on with these files does it
    }

    @Override
    public boolean exists(String name) {
        return files.exists(name);
    }

    private record ReadFile(String name, File file) implements File {
        @Override
        public void write(long position, ByteBuffer... buffers) {
            throw refused(name);
        }

        @Override
        public int read(long position, ByteBuffer target) {
            return file.read(position, target);
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void force() {
            throw refused(name);
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
