package io.muster.read;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The in-memory {@link ClientSession}. One lock suffices, because a client rarely makes concurrent calls. */
final class Positions implements ClientSession {
    private final Map<String, SessionToken> byGroup = new LinkedHashMap<>();

    @Override
    public synchronized Optional<SessionToken> token(String group) {
        return Optional.ofNullable(byGroup.get(group));
    }

    @Override
    public synchronized List<SessionToken> tokens() {
        return List.copyOf(byGroup.values());
    }

    @Override
    public synchronized void saw(SessionToken token) {
        SessionToken before = byGroup.get(token.group());
        if (before != null && !before.cluster().equals(token.cluster())) {
            throw new SessionTokenException("group " + token.group() + " of cluster " + token.cluster()
                    + " was already seen in cluster " + before.cluster());
        }
        // to the end: the groups that were used last are those that travel
        byGroup.remove(token.group());
        byGroup.put(token.group(), before == null || before.index() < token.index() ? token : before);
    }

    @Override
    public synchronized void forget(String group) {
        byGroup.remove(group);
    }

    @Override
    public synchronized void forget(SessionToken token) {
        byGroup.remove(token.group(), token);
    }

    @Override
    public String toString() {
        return "session at " + tokens();
    }
}
