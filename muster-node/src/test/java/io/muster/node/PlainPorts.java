package io.muster.node;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.wire.Call;
import io.muster.wire.Passport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A node with a name for everybody, and connections to all or to nobody.
 *
 * @param connected whether a call can be sent
 * @param sent the calls that were
 * @param config of a node n1
 * @param metrics its counters
 * @param silenceNanos how long ago those were heard to whom it is connected
 * @param acquaintances whom it has met; it knows the commands 1 and 2
 */
record PlainPorts(
        boolean connected,
        long silenceNanos,
        List<Call> sent,
        MusterConfig config,
        NodeMetrics metrics,
        Acquaintances acquaintances)
        implements NodePorts {
    PlainPorts(boolean connected) {
        this(connected, "muster.limits.when-full", "wait");
    }

    /** With one key more. */
    PlainPorts(boolean connected, String key, String value) {
        this(
                connected,
                MusterConfig.read(
                                Map.of("muster.preset", "testing", "muster.node.id", "n1", key, value)::get, List.of())
                        .orThrow());
    }

    private PlainPorts(boolean connected, MusterConfig config) {
        this(
                connected,
                0,
                new ArrayList<>(),
                config,
                new NodeMetrics(),
                new Acquaintances(
                        config,
                        Set.of(1, 2),
                        new DiaryKeeper(DiaryFile.inMemory(Diary.fresh(1, false)), Surroundings.REAL),
                        Surroundings.REAL));
    }

    /** A peer has said what its build can apply. */
    void meets(long peer, boolean witness, Integer... commands) {
        Passport.Wish none = Passport.Wish.NOTHING;
        List<String> no = List.of();
        acquaintances
                .introductions()
                .note(
                        peer,
                        new Passport(5, 1, "", 1, none, 0, false, no, 0, witness, 0, no, List.of(), Set.of(commands)));
    }

    @Override
    public long self() {
        return 1;
    }

    @Override
    public UUID cluster() {
        return new UUID(1, 2);
    }

    @Override
    public boolean send(long peer, Call call) {
        return connected && sent.add(call);
    }

    @Override
    public boolean connected(long peer) {
        return connected;
    }

    @Override
    public long silenceNanos(long peer) {
        return connected ? silenceNanos : Long.MAX_VALUE;
    }

    @Override
    public String nameOf(long key) {
        return "n" + key;
    }

    @Override
    public @Nullable String addressOf(long key) {
        return null;
    }

    @Override
    public void membersChanged() {}

    @Override
    public void distrust(long key) {}

    @Override
    public @Nullable MusterException full(@Nullable CommandId id, LongSupplier underway) {
        return null;
    }

    @Override
    public boolean stopping() {
        return false;
    }
}
