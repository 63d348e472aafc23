package io.muster.node.storage;

import io.muster.log.LogDevice;
import java.util.List;

/** A directory of a device that is used as a data directory of its own. */
record Subdirectory(LogDevice parent, String name) implements LogDevice {
    private String path(String inside) {
        return inside.isEmpty() ? name : name + "/" + inside;
    }

    @Override
    public List<String> list(String directory) {
        return parent.list(path(directory));
    }

    @Override
    public File create(String file, long size) {
        return parent.create(path(file), size);
    }

    @Override
    public File open(String file) {
        return parent.open(path(file));
    }

    @Override
    public void rename(String from, String to) {
        parent.rename(path(from), path(to));
    }

    @Override
    public void delete(String file) {
        parent.delete(path(file));
    }

    @Override
    public void forceDirectory(String directory) {
        parent.forceDirectory(path(directory));
    }

    @Override
    public boolean exists(String file) {
        return parent.exists(path(file));
    }

    @Override
    public long room(String directory) {
        return parent.room("");
    }
}
