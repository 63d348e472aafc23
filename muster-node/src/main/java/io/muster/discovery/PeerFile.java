package io.muster.discovery;

import io.muster.platform.TextFiles;
import io.muster.transport.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses a file of peer addresses: {@code host:port} values separated by line breaks or commas. A node id before an
 * address, as in {@code muster.peers}, is allowed and ignored. A {@code #} starts a comment.
 */
final class PeerFile {
    /** The maximum file size, which exceeds any realistic list of peers. */
    private static final int BYTES_MAX = 64 << 10;

    private PeerFile() {}

    /** Reads all addresses. Any invalid line fails the whole read, because the file may be only partly written. */
    static List<PeerAddress> read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException(file + " is longer than " + BYTES_MAX + " bytes: it cannot be a list of peers");
        }
        List<PeerAddress> all = new ArrayList<>();
        int number = 0;
        String text;
        try {
            text = TextFiles.decodeList(bytes);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        for (String line : text.split("\\R", -1)) {
            number++;
            for (String word : line.replaceFirst("#.*", "").split(",", -1)) {
                String peer = word.strip();
                if (!peer.isEmpty()) {
                    all.add(address(file + ", line " + number, peer));
                }
            }
        }
        if (all.isEmpty()) {
            throw new IOException(file + " lists no peers: write one host:port per line");
        }
        return all;
    }

    static PeerAddress address(String where, String peer) throws IOException {
        PeerAddress address =
                PeerAddress.parse("", peer.substring(peer.indexOf('=') + 1).strip());
        if (address == null || address.host().chars().anyMatch(Character::isWhitespace)) {
            throw new IOException(where + ": '" + peer + "' is not an address: use host:port");
        }
        return address;
    }
}
