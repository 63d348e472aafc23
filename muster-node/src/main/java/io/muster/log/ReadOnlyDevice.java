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

    /** Creates a read-only view of an existing data directory. */
    public ReadOnlyDevice(Path directory) {
        this(FileDevice.reading(directory));
    }

    /** Creates a read-only view of the files of the given device. */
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
        // Only unfinished files are deleted, and those are never read.
    }

    @Override
    public void forceDirectory(String directory) {
        // The next node that opens these files syncs them.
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
