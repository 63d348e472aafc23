package io.muster.node.release;

import io.muster.CommandRejectedException;
import io.muster.MusterConfig;
import io.muster.apply.ReleaseTracker;
import io.muster.apply.ReplicatedState;
import io.muster.apply.UnreadableStateException;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codes.NodeCodes;
import io.muster.node.divergence.BuildsFile;
import io.muster.node.storage.Generation;
import io.muster.node.storage.NodeStorage;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseKey;
import io.muster.release.Trial;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotReader;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares the build of a starting node with the data in its directory, before any thread runs.
 *
 * <p>Without an active release, no trial precedes the use of the data, so a build that would misread it must not start.
 * The only node of a development cluster must start whatever has changed, so it examines its data beforehand.
 *
 * @param thorough whether the check also loads the data, to find out whether the build can use it
 */
public record StoredDataCheck(MusterConfig config, NodeStorage storage, OutlineFile outlines, boolean thorough) {
    private static final int PAGE_BYTES = 1 << 20;

    /**
     * Checks each group's data against its handler, and records the handlers' outlines as those of the last build. The
     * handlers' states are left unchanged.
     *
     * @param ids the id of each group
     * @return why the build does not fit the data, starting with an error code, or null
     */
    public @Nullable String check(Map<String, CommandHandler> handlers, Map<String, Integer> ids) {
        for (Map.Entry<String, CommandHandler> group : handlers.entrySet()) {
            String problem = check(group.getKey(), Objects.requireNonNull(ids.get(group.getKey())), group.getValue());
            if (problem != null) {
                return NodeCodes.TRIAL_FAILED + " this build cannot take the state of group " + group.getKey() + ": "
                        + problem;
            }
        }
        return null;
    }

    private @Nullable String check(String group, int id, CommandHandler handler) {
        CodeOutline found = group.startsWith("muster-") || config.client()
                ? null
                : CodeOutline.of(HandlerTraits.of(handler).build());
        if (found == null) {
            boolean lostItsCode = thorough && outlines.active(id) != 0 && !Generation.hasEnded(storage.restored(id));
            return lostItsCode ? "it has no replicated bean left" : null;
        }
        CodeOutline own = found.with(ReleaseKey.of(config).text());
        Restored restored = storage.restored(id);
        if (Generation.hasEnded(restored)) {
            // The recorded release is that of the retired group.
            outlines.onActive(id, 0);
        }
        long active = outlines.active(id);
        byte[] encoded = own.encode();
        byte[] stored = outlines.get(id, active == 0 ? OutlineFile.LAST_BUILD : active);
        if (!Arrays.equals(stored, encoded) && restored.terms().lastIndex() > 1 && (thorough || active == 0)) {
            String problem = stored == null ? null : misread(own, CodeOutline.decode(stored));
            problem = problem == null && thorough ? load(group, id, handler, restored, active != 0) : problem;
            if (problem != null) {
                return problem;
            }
        }
        long directoryId = storage.metadata().metadata().directoryId();
        List<Long> starts = storage.metadata().metadata().incarnations();
        if (starts.size() > 1) {
            outlines.keepFingerprint(
                    id,
                    starts.get(1) ^ directoryId,
                    () -> new BuildsFile(storage.files(), directoryId).of(id).build());
        }
        outlines.put(id, OutlineFile.LAST_BUILD, encoded);
        return null;
    }

    private static @Nullable String misread(CodeOutline own, CodeOutline stored) {
        String problem = own.misreadState(stored);
        return problem == null ? own.misreadWrites(stored) : problem;
    }

    private @Nullable String load(String group, int id, CommandHandler handler, Restored restored, boolean released) {
        ApplicationCode code = HandlerTraits.of(handler).code();
        SnapshotMark mark = restored.snapshot();
        try {
            String problem = mark == null ? null : loadSnapshot(group, id, handler, mark, released && code != null);
            long last = restored.terms().lastIndex();
            for (long next = mark == null ? 1 : mark.last().index() + 1; problem == null && next <= last; ) {
                List<Entry> page = storage.log().read(id, next, last, PAGE_BYTES);
                next = page.getLast().index() + 1;
                problem = page.stream()
                        .filter(entry -> entry.kind() == EntryKind.COMMAND)
                        .flatMap(entry -> Envelope.commands(entry.payload().toArray()).stream())
                        .map(command -> unknownPart(handler, released ? code : null, command))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
            }
            return problem;
        } catch (UnreadableStateException e) {
            // A damaged snapshot is not reported as a mismatch, because damage is no reason to discard the data.
            return e.getCause() instanceof SnapshotDamagedException ? null : e.getMessage();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private @Nullable String loadSnapshot(
            String group, int id, CommandHandler handler, SnapshotMark mark, boolean released) throws IOException {
        ByteArrayOutputStream initial = new ByteArrayOutputStream();
        handler.save(initial);
        ApplicationCode code = HandlerTraits.of(handler).code();
        ReplicatedState state = new ReplicatedState(
                group, handler, ApplyLimits.DEFAULT, code == null ? null : new LocalRelease(code, "", () -> 0));
        if (released) {
            state.releases().standIn(ReleaseTracker.StandIn.ANY);
        }
        try (SnapshotReader reader = storage.snapshots().read(id, mark.last()).orElseThrow()) {
            Trial trial = state.load(reader).releases().trial();
            return trial == null ? null : trial.withoutDerived(writer(id)).problem(false);
        } catch (IllegalStateException e) {
            return e.getMessage();
        } finally {
            handler.load(new ByteArrayInputStream(initial.toByteArray()));
        }
    }

    private @Nullable CodeOutline writer(int id) {
        byte[] encoded = outlines.get(id, outlines.active(id));
        return encoded == null ? null : CodeOutline.decode(encoded);
    }

    private static @Nullable String unknownPart(
            CommandHandler handler, @Nullable ApplicationCode code, byte[] command) {
        try {
            String unknown = code == null ? null : code.unknownPart(command);
            if (code == null) {
                var _ = handler.showCommand(command);
            }
            return unknown == null ? null : "the log has " + unknown + ", which it does not know";
        } catch (CommandRejectedException e) {
            return null;
        } catch (RuntimeException e) {
            return e.getMessage();
        }
    }
}
