package io.muster.node.history;

import io.muster.CommandId;
import io.muster.apply.Envelope;
import io.muster.codec.view.ArgumentSearch;
import io.muster.codec.view.Excerpt;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One search of a group's retained writes. */
final class WriteSearch {
    /** The entries that are read in ascending order before a descending search looks at older ones. */
    private static final int WINDOW = 4096;

    private static final int PAGE_CHARS = 1 << 20;

    private record Match(CommandId id, History.LoggedWrite write) {}

    private final Timeline timeline;
    private final Rewindable code;
    private final History.Search search;
    private final Map<CommandId, History.LoggedWrite> found = new LinkedHashMap<>();
    private long characters;

    WriteSearch(Timeline timeline, Rewindable code, History.Search search) {
        this.timeline = timeline;
        this.code = code;
        this.search = search;
    }

    History.WritePage run() {
        long first = timeline.firstIndex();
        boolean up = search.oldestFirst();
        long next = up
                ? Math.max(first, search.from())
                : search.from() == 0 ? timeline.end : Math.min(timeline.end, search.from());
        while (next >= first && next <= timeline.end && !isFull() && !timeline.allowance.isHalfUsed()) {
            next = up ? ascend(next) : descend(Math.max(first, next - WINDOW + 1), next);
        }
        Set<Long> voided = new HashSet<>();
        found.values().stream().mapToLong(History.LoggedWrite::index).min().ifPresent(oldest -> timeline.voidsAfter(
                        oldest)
                .values()
                .forEach(each -> voided.addAll(each.content().indexes())));
        Comparator<History.LoggedWrite> order = Comparator.comparingLong(History.LoggedWrite::index);
        return new History.WritePage(
                found.values().stream()
                        .sorted(up ? order : order.reversed())
                        .map(each -> new History.LoggedWrite(
                                each.index(),
                                each.time(),
                                each.method(),
                                each.calls(),
                                voided.contains(each.index()),
                                each.arguments()))
                        .toList(),
                next < first || next > timeline.end ? 0 : next);
    }

    private boolean isFull() {
        return found.size() >= search.limit() || characters >= PAGE_CHARS;
    }

    private long ascend(long index) {
        Entry entry = timeline.from(index, timeline.end);
        Match match = entry == null ? null : match(entry);
        if (match != null) {
            add(match);
        }
        return 1 + (entry == null ? timeline.end : entry.index());
    }

    /** Adds the last matches of a range that fit the page, and returns the index at which the search continues. */
    private long descend(long low, long high) {
        Deque<Match> last = new ArrayDeque<>();
        long held = 0;
        long next = low - 1;
        for (Entry entry = timeline.from(low, high); entry != null; entry = timeline.from(entry.index() + 1, high)) {
            Match match = match(entry);
            if (match != null) {
                last.add(match);
                held += match.write.arguments().length();
            }
            while (last.size() > search.limit() - found.size() || (held > PAGE_CHARS && last.size() > 1)) {
                History.LoggedWrite dropped = last.remove().write;
                held -= dropped.arguments().length();
                next = dropped.index();
            }
        }
        last.forEach(this::add);
        return next;
    }

    /** A write that its node has sent again is logged twice, and has run at the first index. */
    private void add(Match match) {
        found.merge(match.id, match.write, (one, other) -> one.index() < other.index() ? one : other);
        characters += match.write.arguments().length();
    }

    private @Nullable Match match(Entry entry) {
        Instant time = Instant.ofEpochMilli(RetainedFile.millisOf(entry));
        if (entry.kind() != EntryKind.COMMAND || time.isBefore(search.since()) || !time.isBefore(search.before())) {
            return null;
        }
        List<Rewindable.Call> calls = Envelope.commands(entry.payload().toArray()).stream()
                .flatMap(command -> Stream.ofNullable(callOf(command)))
                .toList();
        return calls.isEmpty()
                ? null
                : new Match(
                        Envelope.commandId(entry.payload()),
                        new History.LoggedWrite(
                                entry.index(),
                                time,
                                calls.getFirst().method(),
                                calls.size(),
                                false,
                                show(calls.getFirst())));
    }

    /** Returns the call in a command if it matches. */
    private Rewindable.@Nullable Call callOf(byte[] command) {
        try {
            Rewindable.Call call = code.callOf(command);
            return call != null
                            && call.target().equals(search.target())
                            && (search.method().isEmpty() || call.method().equalsIgnoreCase(search.method()))
                            && (search.text().isEmpty() || ArgumentSearch.contains(call.arguments(), search.text()))
                    ? call
                    : null;
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError undecodable) {
            return null;
        }
    }

    private static String show(Rewindable.Call call) {
        try {
            return Excerpt.json(call.arguments().apply(new Excerpt(Excerpt.COMMAND_ELEMENTS)));
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError undecodable) {
            // The failure may quote a sensitive value.
            return Excerpt.json("(this build cannot decode them)");
        }
    }
}
