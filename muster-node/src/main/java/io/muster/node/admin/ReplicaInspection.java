package io.muster.node.admin;

import io.muster.Administration;
import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.apply.entry.Envelope;
import io.muster.codec.view.Excerpt;
import io.muster.codes.NodeCodes;
import io.muster.log.LogStore;
import io.muster.node.backup.BackupCall;
import io.muster.node.call.LockedSection;
import io.muster.node.call.LoopRequest;
import io.muster.node.client.ReplicaQuery;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Entry;
import io.muster.raft.Membership;
import io.muster.raft.TermRuns;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.CommandHandler;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One call that reads or compacts the log of a local replica, or reads its state. Runs on the caller's thread. */
final class ReplicaInspection {
    private static final int LIMIT_MAX = 1000;
    private static final int PAGE_BYTES = 1 << 20;

    private record Stored(long first, long last, List<Entry> entries) {}

    private final BackupCall call;
    private final LocalGroup group;
    private final String name;

    ReplicaInspection(BackupCall call, String name) {
        LockedSection.forbid("an administration call");
        this.call = call;
        this.name = name;
        this.group = call.parts().table().require(name);
        if (!group.handle().isLocal()) {
            throw group.driver().placement().notHere();
        }
    }

    long compact() {
        SnapshotStore store = call.parts().snapshots();
        int id = group.driver().id();
        long included = store.marks(id).stream()
                .mapToLong(mark -> mark.last().index())
                .max()
                .orElse(0);
        while (true) {
            call.offer(new LoopRequest.Run(
                    () -> store.marks(id).forEach(group.driver().log()::compact)));
            long first = read(0, 0).first();
            if (first > included) {
                return first;
            }
            call.pause("the log of group '" + name + "' was not compacted");
        }
    }

    Administration.LogPage log(long from, int limit) {
        checkLimit(limit);
        if (from < 0) {
            throw new IllegalArgumentException("from is " + from + ": use an index, or 0 for the last entries");
        }
        // Read the commit index before the entries, so that no entry is shown as committed and then replaced.
        long commit = Math.min(group.status().commit(), group.status().durable());
        Stored stored = read(from, limit);
        List<Administration.LogEntry> shown = new ArrayList<>();
        long characters = 0;
        for (Entry entry : stored.entries()) {
            String json = content(entry);
            shown.add(new Administration.LogEntry(
                    entry.index(),
                    entry.term(),
                    entry.kind().name(),
                    entry.payload().size(),
                    json));
            characters += json.length();
            if (characters > PAGE_BYTES) {
                break;
            }
        }
        return new Administration.LogPage(stored.first(), stored.last(), commit, shown);
    }

    private Stored read(long from, int limit) {
        int id = group.driver().id();
        CompletableFuture<Stored> result = new CompletableFuture<>();
        Consumer<LogStore> query = log -> {
            TermRuns terms = log.restored(id).terms();
            long first = terms.base().index() + 1;
            long last = terms.lastIndex();
            long start = Math.max(first, from == 0 ? last - limit + 1 : from);
            List<Entry> entries =
                    start > last ? List.of() : log.read(id, start, Math.min(last, start + limit - 1), PAGE_BYTES);
            result.complete(new Stored(first, last, entries));
        };
        call.offer(new LoopRequest.Run(() -> group.driver().log().query(query)));
        while (!result.isDone()) {
            call.pause("the log of group '" + name + "' was not read");
        }
        return result.resultNow();
    }

    private String content(Entry entry) {
        return switch (entry.kind()) {
            case COMMAND -> commands(entry.payload().toArray());
            case CONFIG -> {
                Map<String, String> members = new TreeMap<>();
                Membership.decode(entry.payload())
                        .members()
                        .forEach(member -> members.put(
                                MemberInfo.of(member).id(), member.standing().name()));
                yield Excerpt.json(Map.of("members", members));
            }
            case SESSION ->
                Envelope.isRelease(entry.payload())
                        ? Excerpt.json(Map.of(
                                "release",
                                Envelope.decodeRelease(entry.payload())
                                        .getClass()
                                        .getSimpleName()))
                        : "{}";
            case NOOP -> "{}";
        };
    }

    private String commands(byte[] envelope) {
        List<byte[]> commands = Envelope.commands(envelope);
        StringJoiner shown = new StringJoiner(",", "[", "]");
        for (int i = 0; i < commands.size(); i++) {
            if (i == Excerpt.COMMAND_ELEMENTS || shown.length() > PAGE_BYTES) {
                shown.add(Excerpt.json(Excerpt.more(commands.size() - i)));
                break;
            }
            shown.add(command(commands.get(i)));
        }
        Instant time = Instant.ofEpochMilli(ByteBuffer.wrap(envelope).getLong());
        return "{\"time\":\"%s\",\"commandId\":\"%s\",\"commands\":%s}"
                .formatted(time, Envelope.commandId(envelope), shown);
    }

    private String command(byte[] command) {
        CommandHandler handler = group.state().handler();
        try {
            String json = handler.showCommand(command);
            return json != null ? json : Excerpt.json(handler.describe(command));
        } catch (RuntimeException e) {
            // Shows neither the command nor the error message: without the type, sensitive values cannot be masked.
            return Excerpt.json("a command of " + command.length + " bytes that this node cannot decode");
        }
    }

    Administration.StateExcerpt state(String prefix, int limit) {
        checkLimit(limit);
        requireState(group);
        return group.handle().read(Consistency.LOCAL, call.remaining(), (ReplicaQuery<Administration.StateExcerpt>)
                () -> {
                    String json = group.state().handler().showState(prefix, limit);
                    if (json == null) {
                        throw unshown(group, "it is not kept in fields that Muster saves. Query it in the application");
                    }
                    return new Administration.StateExcerpt(group.state().applied(), json);
                });
    }

    /** Refuses to show the state of a group that this node does not apply. */
    static void requireState(LocalGroup group) {
        if (group.state().isWitness()) {
            throw unshown(group, "this node is a witness. Call another member");
        }
        if (group.state().standing().isStandby()) {
            throw unshown(group, "this node is on standby. Call one that runs the active release");
        }
    }

    private static ServiceException unshown(LocalGroup group, String why) {
        return new ServiceException(
                NodeCodes.STATE_NOT_SHOWN,
                ServiceException.Reason.CONFLICT,
                "the state of group '" + group.handle().name() + "' cannot be shown: " + why);
    }

    private static void checkLimit(int limit) {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new IllegalArgumentException("limit is " + limit + ": use 1 to " + LIMIT_MAX);
        }
    }
}
