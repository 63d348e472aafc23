package io.muster.node.groups;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.duty.ConfinedTo;
import io.muster.node.client.StatusView;
import io.muster.node.clock.TickClock;
import io.muster.node.loop.LeaderReport;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.StateCopies;
import io.muster.node.storage.Generation;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.wire.DirectCall;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients who leads each group. A member sends the {@link LeaderReport}s of the groups that it leads with a
 * quorum to all its clients, after a change and three times in an election timeout. The message is not answered.
 *
 * <pre>
 * message  int count, then that many bin configurations; int count, then that many reports
 * report   int group, int commit index, int term, int number of its configuration, int ms since the quorum answered
 * </pre>
 */
@ConfinedTo("loop")
public final class ClientDirectory {
    /** The topic of the message. */
    public static final String TOPIC = "muster.clients.leaders";

    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

    private record Led(LeaderReport report, long contactNanos) {}

    /** A period in which only outdated reports of a group have arrived, without a longer gap. */
    private record Older(long first, long last) {
        Older until(long now, long gapMax) {
            return new Older(now - last > gapMax ? now : first, now);
        }
    }

    private final NodeAccess node;
    private final StatusView view;
    private final TickClock clock;
    private final Map<Integer, LocalGroup> groups = new TreeMap<>();
    private final long periodNanos;
    private Map<Integer, Led> sent = Map.of();
    private final Map<Integer, Older> olderSince = new TreeMap<>();
    private @Nullable String regression;
    private long checkAt;
    private long sendAt;

    public ClientDirectory(NodeAccess node, GroupTable table, StatusView view, TickClock clock) {
        this.view = view;
        this.clock = clock;
        this.node = node;
        table.staticGroups().values().forEach(group -> groups.put(group.driver().id(), group));
        this.periodNanos = node.ports().config().timing().electionTimeout().toNanos() / 3;
        this.checkAt = node.environment().nanoTime();
        this.sendAt = checkAt;
    }

    /** Sends the reports that are due. Called on every tick. */
    public void tick(long now) {
        if (node.ports().clients().count() == 0 || now - checkAt < 0) {
            return;
        }
        checkAt = now + POLL_NANOS;
        Map<Integer, Led> led = new TreeMap<>();
        boolean due = now - sendAt >= 0;
        for (LocalGroup group : groups.values()) {
            PublishedStatus seen = group.driver().published();
            if (view.leadingTerm(seen, now) > 0) {
                LeaderReport report = LeaderReport.of(seen.status());
                Led last = sent.get(group.driver().id());
                led.put(group.driver().id(), new Led(report, view.contactNanos(seen.status(), now)));
                due |= last == null
                        || last.report.commit().term() != report.commit().term()
                        || !last.report.members().equals(report.members());
            }
        }
        if (due) {
            sent = led;
            sendAt = now + periodNanos;
        }
        List<Long> clients = node.ports().clients().take(due);
        if (!led.isEmpty() && !clients.isEmpty()) {
            DirectCall.Request message = DirectCall.Request.of(0, 1, TOPIC, encode(led));
            clients.forEach(client -> node.ports().send(client, message));
        }
    }

    private static byte[] encode(Map<Integer, Led> led) {
        List<Membership> configurations = led.values().stream()
                .map(each -> each.report.members())
                .distinct()
                .toList();
        Packer out = new Packer();
        out.integer(configurations.size());
        configurations.forEach(members -> out.binary(members.encode().toArray()));
        out.integer(led.size());
        led.forEach((id, each) -> {
            out.integer(id);
            out.integer(each.report.commit().index());
            out.integer(each.report.commit().term());
            out.integer(configurations.indexOf(each.report.members()));
            out.integer(each.contactNanos / 1_000_000);
        });
        return out.toByteArray();
    }

    /** Passes the reports of a member to the groups of this client. Later versions may append to the message. */
    public void receive(long leader, byte[] message) {
        try {
            Unpacker in = new Unpacker(message);
            List<Membership> configurations = new ArrayList<>();
            for (long left = in.integer(); left > 0; left--) {
                configurations.add(Membership.decode(Payload.wrap(in.binary())));
            }
            for (long left = in.integer(); left > 0; left--) {
                LocalGroup group = groups.get(in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE));
                EntryId commit = new EntryId(in.integer(), in.integer());
                Membership members = configurations.get(in.integer(0, configurations.size() - 1));
                long contact = node.environment().nanoTime() - in.integer() * 1_000_000;
                if (group != null) {
                    accept(group, new LeaderReport(leader, commit, members, false, clock.tickAt(contact)));
                }
            }
        } catch (MalformedValueException | IllegalArgumentException e) {
            System.getLogger(NodeLogger.NAME).log(Level.DEBUG, "ignored an unreadable list of leaders", e);
        }
    }

    private void accept(LocalGroup group, LeaderReport report) {
        int id = group.driver().id();
        LeaderReport before = group.driver().placement().report();
        if (report.commit().term() > before.commit().term()
                && report.commit().index() < before.commit().index()) {
            // The log has gone back, because a new leader reports only after committing all entries of earlier terms.
            regression = shorterLog(group);
            return;
        }
        if (Generation.isEstablished(before.commit().index())
                && Generation.compare(report.commit().term(), before.commit().term()) > 0) {
            regression = "group " + group.handle().name() + " has begun again";
            return;
        }
        if (group.driver().onReport(report)) {
            olderSince.remove(id);
            if (!before.members().equals(report.members())) {
                node.ports().membersChanged();
            }
            if (before.commit().index() != report.commit().index()) {
                announceMissed(group, report.commit().index());
            }
            return;
        }
        // A deposed leader stops reporting within an election timeout. Outdated reports that go on for longer show that
        // the log has gone back.
        long now = node.environment().nanoTime();
        Older older = olderSince.merge(id, new Older(now, now), (known, _) -> known.until(now, 3 * periodNanos));
        if (older.last - older.first > 9 * periodNanos) {
            regression = shorterLog(group);
        }
    }

    private static String shorterLog(LocalGroup group) {
        return "the log of group " + group.handle().name() + " is shorter than this client has seen it";
    }

    /** Tells the application that entries have committed whose events this client does not get, as on a standby. */
    private void announceMissed(LocalGroup group, long index) {
        if (group.handle().name().startsWith("muster-")) {
            return;
        }
        int id = group.driver().id();

        node.loop()
                .applier(id)
                .offer(new ApplyTask.Run(id, group.state(), _ -> StateCopies.passed(group.state(), index)));
    }

    /** Returns how this client has found that a leader's log went back in time, or null if it has not. */
    public @Nullable String regression() {
        return regression;
    }
}
