package io.muster.node.release;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.state.ReleaseView;
import io.muster.question.Asked;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes releases to people: by a label with the version and the first start, and by the files in which two differ.
 * It asks each member that announces another release. The label of the active release is stored, because it is needed
 * when no node runs that release. The {@code ReleaseAgent} calls {@link #step}; any thread may call the other methods.
 *
 * <pre>
 * description = str label, (str file, int hash), ...
 * </pre>
 */
final class ReleaseLabels {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int VERSION_CHARS_MAX = 64;
    private static final int NAMES_MAX = 5;

    private record Description(String label, SortedMap<String, Long> files) {}

    private final ReleasedGroup group;
    private final OutlineFile file;
    private final Map<Long, Description> known = new ConcurrentHashMap<>();
    private final Map<ReleaseLedger.Announcement, Asked<byte[]>> answers = new HashMap<>();
    // The stored label of the active release. The event loop builds messages, and must not wait for the file.
    private volatile Map<Long, @Nullable String> stored;

    ReleaseLabels(ReleasedGroup group, OutlineFile file) {
        this.group = group;
        this.file = file;
        LocalRelease own = group.state().release();
        String label = Objects.requireNonNullElseGet(file.label(group.id(), own.id()), () -> firstLabel(group));
        SortedMap<String, Long> files = new TreeMap<>(own.code().files());
        files.put("property muster.release", (long) own.text().hashCode());
        known.put(own.id(), new Description(label, files));
        file.putLabel(group.id(), own.id(), label);
        long active = file.active(group.id());
        stored = Collections.singletonMap(active, file.label(group.id(), active));
    }

    private static String firstLabel(ReleasedGroup group) {
        LocalRelease own = group.state().release();
        String version = own.text().isEmpty() ? own.code().version() : own.text();
        String start = "first started on " + group.node().config().node().id() + " at "
                + group.host().clock().instant().truncatedTo(ChronoUnit.SECONDS);
        if (version == null) {
            return start;
        }
        // A slash would make the rest of a message count as a path, which only administrators may see.
        String shown = version.substring(0, Math.min(version.length(), VERSION_CHARS_MAX))
                .replace('/', '-');
        return ReleaseEntry.text("version " + shown + ", " + start);
    }

    /** Returns the description of this node's release, or null if {@code release} is another. */
    byte @Nullable [] encode(long release) {
        Description own = release == group.own() ? known.get(release) : null;
        if (own == null) {
            return null;
        }
        Packer out = new Packer();
        out.string(own.label);
        own.files.forEach((name, hash) -> {
            out.string(name);
            out.integer(hash);
        });
        return out.toByteArray();
    }

    private static Description decode(byte[] encoded) {
        Unpacker in = new Unpacker(encoded);
        Description description = new Description(ReleaseEntry.text(in.string()), new TreeMap<>());
        while (!in.isAtEnd()) {
            description.files.put(in.string(), in.integer());
        }
        return description;
    }

    /** Asks for the descriptions that are missing, and forgets those of releases that no member runs. */
    void step(ReleaseView view, Runnable wake) {
        ReleaseLedger ledger = view.ledger();
        Collection<ReleaseLedger.Announcement> announced =
                ledger.announcements().values();
        answers.keySet().retainAll(announced);
        answers.values().removeIf(answer -> answer.isDone() && !ReleaseRequests.hasReplied(answer));
        known.keySet()
                .removeIf(release -> release != group.own()
                        && release != ledger.active()
                        && announced.stream().noneMatch(each -> each.release() == release));
        ledger.announcements().forEach((member, each) -> {
            if (!known.containsKey(each.release())
                    && member != group.node().self()
                    && group.node().alive(member)) {
                ask(ReleasedGroup.nameOf(view, member), each, wake);
            }
        });

        Description active = known.get(ledger.active());
        if (active != null && file.label(group.id(), ledger.active()) == null) {
            file.putLabel(group.id(), ledger.active(), active.label);
            file.save();
        }
        stored = Collections.singletonMap(ledger.active(), file.label(group.id(), ledger.active()));
    }

    private void ask(String member, ReleaseLedger.Announcement announced, Runnable wake) {
        Asked<byte[]> answer = answers.computeIfAbsent(announced, _ -> {
            Asked<byte[]> sent = ReleaseRequests.askRelease(group, member, -announced.release(), TIMEOUT);
            sent.onAnswer(_ -> wake.run());
            return sent;
        });
        byte[] encoded = ReleaseRequests.outline(answer);
        if (encoded != null) {
            known.put(announced.release(), decode(encoded));
        }
    }

    /** Returns the name of a release, followed by its label if that is known. */
    String describe(long release) {
        Description found = known.get(release);
        String label = found == null ? stored.get(release) : found.label;
        return ReleaseLedger.name(release) + (label == null ? "" : " (" + label + ")");
    }

    /** Names the files in which some releases differ from one. The text is empty if none is known. */
    String differences(long release, Collection<Long> others) {
        Description one = known.get(release);
        Set<String> names = new TreeSet<>();
        for (long each : others) {
            Description other = known.get(each);
            if (one != null && other != null) {
                Stream.concat(one.files.keySet().stream(), other.files.keySet().stream())
                        .filter(name -> !Objects.equals(one.files.get(name), other.files.get(name)))
                        .forEach(names::add);
            }
        }
        return ReleaseEntry.text(names.stream().limit(NAMES_MAX).collect(Collectors.joining(", ")))
                + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }
}
