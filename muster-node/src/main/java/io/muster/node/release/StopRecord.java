package io.muster.node.release;

import io.muster.log.ChecksumLayout;
import io.muster.log.LogDevice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file that a replica leaves at an orderly stop, as proof that it has applied no later command. It exists only
 * while the node cannot apply commands of that release, so a start with the same release deletes it first. A damaged
 * file proves nothing and is ignored.
 *
 * <pre>
 * snap/GROUP.stop   directory id u64 | release u64 | opened u64 | last command u64 | crc32c u32
 * </pre>
 *
 * @param directoryId the id of the data directory, which changes if the cluster finds it to be an old copy
 * @param opened the index at which the release opened
 */
record StopRecord(long directoryId, long release, long opened, long lastCommand) {

    private static final String DIRECTORY = "snap";
    private static final int CONTENT = 4 * Long.BYTES;

    private static String name(int group) {
        return "%s/%08x.stop".formatted(DIRECTORY, group);
    }

    /**
     * Returns the group's stop record at startup if it is still valid. Otherwise deletes it durably and returns null.
     */
    static @Nullable StopRecord recover(LogDevice files, ReleasedGroup group, long directoryId) {
        if (!files.exists(name(group.id()))) {
            return null;
        }
        byte[] content = ChecksumLayout.LAST.read(files, name(group.id()), CONTENT + Integer.BYTES);
        if (content != null && content.length == CONTENT) {
            ByteBuffer in = ByteBuffer.wrap(content);
            StopRecord found = new StopRecord(in.getLong(), in.getLong(), in.getLong(), in.getLong());
            if (found.directoryId == directoryId && found.release != group.own()) {
                return found;
            }
        }
        delete(files, group.id());
        return null;
    }

    private static void delete(LogDevice files, int group) {
        files.delete(name(group));
        files.forceDirectory(DIRECTORY);
    }

    void write(LogDevice files, int group) {
        if (files.exists(name(group))) {
            delete(files, group);
        }
        ByteBuffer out = ByteBuffer.allocate(CONTENT);
        out.putLong(directoryId).putLong(release).putLong(opened).putLong(lastCommand);
        try (LogDevice.File file = files.create(name(group), 0)) {
            file.write(0, ChecksumLayout.LAST.seal(out.array()));
            file.force();
        }
        files.forceDirectory(DIRECTORY);
    }
}
