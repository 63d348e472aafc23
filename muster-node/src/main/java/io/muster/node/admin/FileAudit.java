package io.muster.node.admin;

import io.muster.inspect.Erasure.Holder;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.node.history.Retention;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the files of a data directory that are not known to be free of deleted values.
 *
 * @param erased by group id, the index from which snapshots hold no deleted value
 */
record FileAudit(String member, Map<Integer, Long> erased) {
    private static final int NAMED_MAX = 50;
    private static final List<String> DIRECTORIES = List.of("log", "snap", "kept", "history");

    /** Files that hold only names, numbers and hashes. */
    private static final Pattern METADATA =
            Pattern.compile("(node\\.(lock|id|diary)|(placement|definitions|names|verified-\\w+)\\.state|builds"
                    + "|code-outlines|promises|(outcomes|replay)--?\\d+)(\\.tmp)?"
                    + "|snap/(elsewhere|[0-9a-f-]+\\.(stop|snap\\.bad))|lost\\+found");

    /** Files whose owners report a failure of their erasure. */
    private static final Pattern REWRITTEN = Pattern.compile("log/[0-9a-f-]+\\.(seg|tmp)");

    private static final Pattern SNAPSHOT = Pattern.compile(
            "snap/([0-9a-f]{8})(?:-([0-7][0-9a-f]{15})-[0-9a-f-]+\\.(?:snap|tmp|part)|\\.delta(?:\\.tmp)?)");

    List<Holder> of(LogDevice device, Path directory) {
        List<String> unsafe = Stream.concat(
                        list(device, directory, "").stream().filter(name -> !DIRECTORIES.contains(name)),
                        DIRECTORIES.stream()
                                .flatMap(sub ->
                                        list(device, directory, sub).stream().map(name -> sub + "/" + name)))
                .filter(name -> !isSafe(name))
                .sorted()
                .toList();
        List<Holder> holders = new ArrayList<>();
        unsafe.stream().limit(NAMED_MAX).forEach(name -> holders.add(Holder.failure(member, name, remedy(name))));
        if (unsafe.size() > NAMED_MAX) {
            holders.add(Holder.failure(member, unsafe.size() - NAMED_MAX + " more files", "remove the others first"));
        }
        return holders;
    }

    /** Lists a real directory itself, because a device omits subdirectories. */
    private static List<String> list(LogDevice device, Path directory, String sub) {
        if (!(device instanceof FileDevice) || !Files.isDirectory(directory.resolve(sub))) {
            return device.list(sub);
        }
        try (Stream<Path> files = Files.list(directory.resolve(sub))) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isSafe(String name) {
        if (name.startsWith("history/")) {
            return Retention.owns(name.substring("history/".length()));
        }
        Matcher snapshot = SNAPSHOT.matcher(name);
        if (!snapshot.matches()) {
            return METADATA.matcher(name).matches() || REWRITTEN.matcher(name).matches();
        }
        Long from = erased.get(Integer.parseUnsignedInt(snapshot.group(1), 16));
        return from != null && (snapshot.group(2) == null || Long.parseLong(snapshot.group(2), 16) >= from);
    }

    private static String remedy(String name) {
        if (SNAPSHOT.matcher(name).matches()) {
            return "do not delete this snapshot: it goes once its group is erased, or retired if it no longer runs";
        }
        if (name.matches("blobs-.*\\.mv")) {
            return "the cache of closed workflows has unerased free space: stop the member, delete it, and start";
        }
        if (name.matches("(damaged|outdated|superseded)-\\d+|kept/.*|export-.*\\.tmp")) {
            return "the member does not need this copy of earlier data: delete it";
        }
        return "Muster cannot erase it: replace the member if a custom storage owns it, and otherwise delete it";
    }
}
