package io.muster.read;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The in-memory {@link ClientSession}. It takes no lock, because all callers outside requests share one instance. */
final class Positions implements ClientSession {
    private final Map<String, Position> byGroup = new ConcurrentHashMap<>();
    private final AtomicLong uses = new AtomicLong(1);

    private static final class Position {
        final AtomicReference<@Nullable SessionToken> token = new AtomicReference<>();
        volatile long lastUse;
    }

    @Override
    public Optional<SessionToken> token(String group) {
        Position position = byGroup.get(group);
        return position == null ? Optional.empty() : Optional.ofNullable(position.token.get());
    }

    @Override
    public List<SessionToken> tokens() {
        SortedMap<Long, SessionToken> byUse = new TreeMap<>();
        for (Position position : byGroup.values()) {
            SessionToken token = position.token.get();
            if (token != null) {
                byUse.put(position.lastUse, token);
            }
        }
        return List.copyOf(byUse.values());
    }

    @Override
    public void saw(SessionToken token) {
        Position position = byGroup.computeIfAbsent(token.group(), _ -> new Position());
        // The text of a session holds the groups that were used last.
        if (position.lastUse != uses.get()) {
            position.lastUse = uses.incrementAndGet();
        }
        SessionToken before;
        do {
            before = position.token.get();
            if (before != null && !before.cluster().equals(token.cluster())) {
                throw new SessionTokenException("group " + token.group() + " of cluster " + token.cluster()
                        + " was already seen in cluster " + before.cluster());
            }
        } while ((before == null || before.index() < token.index()) && !position.token.compareAndSet(before, token));
    }

    @Override
    public void forget(String group) {
        byGroup.remove(group);
    }

    @Override
    public void forget(SessionToken token) {
        Position position = byGroup.get(token.group());
        SessionToken current = position == null ? null : position.token.get();
        if (position != null && token.equals(current)) {
            position.token.compareAndSet(current, null);
        }
    }

    @Override
    public String toString() {
        return "session at " + tokens();
    }
}
