package io.muster.mvstore;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

/**
 * Removes the commit that follows the last fsynced version from a closed MVStore file.
 *
 * <p>MVStore accepts a commit (a chunk) if its first and last blocks are present, although a power failure can lose the
 * blocks between them. This class erases the header of that chunk and points the file header at the fsynced one. The
 * change can be undone, so that a file that still does not open is left as it was found.
 */
final class TornCommit {
    private static final int BLOCK = 4096;
    private static final int HEADER_BLOCKS = 2;
    private static final String VERSION = "version";
    private static final String CHUNK = "chunk";

    private final Path file;
    /** The previous content of the overwritten blocks, by block number. */
    private final Map<Long, byte[]> replaced = new TreeMap<>();

    TornCommit(Path file) {
        this.file = file;
    }

    /**
     * Cuts the file back to a version.
     *
     * @return false if nothing was changed, because that version is missing, more than one commit follows it, or the
     *     file was closed cleanly after it
     */
    boolean cut(long forced) throws IOException {
        try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
            long blocks = data.length() / BLOCK;
            Map<String, String> header = new HashMap<>();
            for (int block = 0; block < Math.min(blocks, HEADER_BLOCKS) && header.isEmpty(); block++) {
                header.putAll(fileHeader(read(data, block)));
            }
            if (header.containsKey("clean") && version(header) > forced) {
                return false;
            }
            List<Long> torn = new ArrayList<>();
            boolean found = false;
            for (long block = HEADER_BLOCKS; block < blocks; block++) {
                Map<String, String> chunk = firstLine(read(data, block), CHUNK + ":");
                long version = version(chunk);
                if (version > forced + 1) {
                    return false;
                } else if (version == forced + 1) {
                    torn.add(block);
                } else if (version == forced && !header.isEmpty()) {
                    found = true;
                    header.put(CHUNK, chunk.getOrDefault(CHUNK, ""));
                    header.put("block", Long.toHexString(block));
                }
            }
            if (!found) {
                return false;
            }
            header.put(VERSION, Long.toHexString(forced));
            header.remove("clean");
            for (long block : torn) {
                replace(data, block, new byte[BLOCK]);
            }
            for (int block = 0; block < HEADER_BLOCKS; block++) {
                replace(data, block, encode(header));
            }
            return true;
        }
    }

    /** Restores what {@link #cut} overwrote. */
    void undo() throws IOException {
        try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
            for (Map.Entry<Long, byte[]> block : replaced.entrySet()) {
                write(data, block.getKey(), block.getValue());
            }
        }
    }

    private void replace(RandomAccessFile data, long block, byte[] bytes) throws IOException {
        replaced.put(block, read(data, block));
        write(data, block, bytes);
    }

    private static void write(RandomAccessFile data, long block, byte[] bytes) throws IOException {
        data.seek(block * BLOCK);
        data.write(bytes);
        data.getFD().sync();
    }

    private static byte[] read(RandomAccessFile data, long block) throws IOException {
        byte[] bytes = new byte[BLOCK];
        data.seek(block * BLOCK);
        data.readFully(bytes);
        return bytes;
    }

    /** Returns the attributes of a file header without its checksum; empty if the checksum is wrong. */
    private static Map<String, String> fileHeader(byte[] block) {
        Map<String, String> header = new HashMap<>(firstLine(block, "H:"));
        header.remove("fletcher");
        return firstLine(encode(header), "H:").equals(firstLine(block, "H:")) ? header : Map.of();
    }

    /** Returns the attributes in the first line of a block; empty if it is not a header with that prefix. */
    private static Map<String, String> firstLine(byte[] block, String prefix) {
        String text = new String(block, StandardCharsets.ISO_8859_1);
        int end = text.indexOf('\n');
        try {
            return text.startsWith(prefix) && end > 0
                    ? DataUtils.parseMap(text.substring(0, end).trim())
                    : Map.of();
        } catch (MVStoreException e) {
            return Map.of();
        }
    }

    private static long version(Map<String, String> chunk) {
        try {
            return Long.parseLong(chunk.getOrDefault(VERSION, "-1"), 16);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static byte[] encode(Map<String, String> header) {
        StringBuilder text = DataUtils.appendMap(new StringBuilder(), new HashMap<>(header));
        byte[] bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
        DataUtils.appendMap(text, "fletcher", DataUtils.getFletcher32(bytes, 0, bytes.length));
        return Arrays.copyOf(text.append('\n').toString().getBytes(StandardCharsets.ISO_8859_1), BLOCK);
    }
}
