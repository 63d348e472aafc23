package io.muster.node.history;

import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.codec.view.ArgumentSearch;
import io.muster.codec.view.Excerpt;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One search of a group's retained writes. */
final class WriteSearch {
    /** The entries that are read in ascending order before a descending search looks at older ones. */
    private static final int WINDOW = 4096;

    private static final int PAGE_CHARS = 1 << 20;

    /** How many entries before a page are searched for the first use of its idempotency keys. */
    private static final int LOOK_BACK = 4 * WINDOW;

    private record Match(CommandId id, History.LoggedWrite write, Envelope.@Nullable Key key) {}

    /** The first use of an idempotency key, and the time until which it makes others repeats. */
    private record FirstUse(long index, long untilMillis) {}

    private final Timeline timeline;
    private final Rewindable code;
    private final History.Search search;
    private final Map<CommandId, Match> found = new LinkedHashMap<>();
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
        List<Match> matches = found.values().stream()
                .sorted(Comparator.comparingLong(match -> match.write.index()))
                .toList();
        List<History.LoggedWrite> writes = matches.isEmpty() ? List.of() : marked(matches);
        return new History.WritePage(
                up ? writes : writes.reversed(),
                next < first || next > timeline.end ? 0 : next,
                timeline.unbrokenStart());
    }

    /** Marks the voided writes and the repeats among matches in ascending order. */
    private List<History.LoggedWrite> marked(List<Match> matches) {
        long oldest = matches.getFirst().write.index();
        Set<Long> voided = new HashSet<>();
        timeline.voidsAfter(oldest)
                .values()
                .forEach(each -> voided.addAll(each.content().indexes()));
        Map<String, FirstUse> uses = usesBefore(oldest, matches);
        List<History.LoggedWrite> writes = new ArrayList<>();
        for (Match match : matches) {
            History.LoggedWrite each = match.write;
            writes.add(new History.LoggedWrite(
                    each.index(),
                    each.time(),
                    each.method(),
                    each.calls(),
                    voided.contains(each.index()),
                    each.arguments(),
                    use(uses, match.key, each.index(), each.time().toEpochMilli())));
        }
        return writes;
    }

    private Map<String, FirstUse> usesBefore(long oldest, List<Match> matches) {
        Set<String> wanted = matches.stream()
                .flatMap(match -> Stream.ofNullable(match.key))
                .map(Envelope.Key::value)
                .collect(Collectors.toSet());
        Map<String, FirstUse> uses = new HashMap<>();
        long from = wanted.isEmpty() ? oldest : Math.max(timeline.firstIndex(), oldest - LOOK_BACK);
        for (Entry entry = timeline.from(from, oldest - 1);
                entry != null;
                entry = timeline.from(entry.index() + 1, oldest - 1)) {
            Envelope.Key key = entry.kind() == EntryKind.COMMAND ? Envelope.keyOf(entry.payload()) : null;
            if (key != null && wanted.contains(key.value())) {
                use(uses, key, entry.index(), RetainedFile.millisOf(entry));
            }
        }
        return uses;
    }

    /** Records a use of a key, and returns the index of the first use that it repeats, or 0. */
    private static long use(Map<String, FirstUse> uses, Envelope.@Nullable Key key, long index, long millis) {
        if (key == null) {
            return 0;
        }
        FirstUse first = uses.get(key.value());
        if (first != null && millis < first.untilMillis) {
            return first.index;
        }
        uses.put(key.value(), new FirstUse(index, millis + key.windowMillis()));
        return 0;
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
        found.merge(match.id, match, (one, other) -> one.write.index() < other.write.index() ? one : other);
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
                                show(calls.getFirst()),
                                0),
                        Envelope.keyOf(entry.payload()));
    }

    /** Returns the call in a command if it matches. */
    private Rewindable.@Nullable Call callOf(byte[] command) {
        try {
            Rewindable.Call call = code.callOf(command);
            return call != null
                            && call.target().equals(search.target())
                            && (search.method().isEmpty() || call.method().equalsIgnoreCase(search.method()))
                            && (search.text().isEmpty() || ArgumentSearch.contains(call.arguments(), search.text()))
                            && (search.key() == null || ArgumentSearch.hasValue(call.arguments(), search.key()))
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
