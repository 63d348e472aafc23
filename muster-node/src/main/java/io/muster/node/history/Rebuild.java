package io.muster.node.history;

import io.muster.ApplyHaltedException;
import io.muster.ServiceException;
import io.muster.apply.ReleaseTracker;
import io.muster.apply.ReplicatedState;
import io.muster.apply.UnreadableStateException;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.HandlerTraits;
import io.muster.heap.HeapBudget;
import io.muster.inspect.History;
import io.muster.node.divergence.ReplicaBuilds;
import io.muster.node.release.OutlineFile;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.release.ApplicationCode;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseLedger;
import io.muster.release.Trial;
import io.muster.spi.CommandHandler;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies the retained past of a group to a new handler. It calls no batch hook, and drops what the writes publish. */
final class Rebuild {
    private static final int BATCH_ENTRIES = 1024;

    private final Timeline timeline;
    private final ReplicaBuilds builds;
    private final OutlineFile outlines;
    private final HeapBudget heap;
    private final long index;
    private final long millis;
    private final String moment;

    // Whether a switch has left out idempotency keys that the first state of this rebuild lacks too.
    private boolean lacksKeys;

    // The last entry that is known to precede the wanted time. The first entry of a term has no time.
    private long timed;

    // The release of the wanted moment if it is not this build, and the test of the writes that both apply alike.
    private ReleaseTracker.@Nullable StandIn standIn;
    private Predicate<String> unchanged = _ -> true;

    Rebuild(
            Timeline timeline,
            ReplicaBuilds builds,
            OutlineFile outlines,
            HeapBudget heap,
            long index,
            @Nullable Instant time) {
        this.timeline = timeline;
        this.builds = builds;
        this.outlines = outlines;
        this.heap = heap;
        this.index = time == null && index != History.LATEST ? index : timeline.end;
        this.millis = time == null ? Long.MAX_VALUE : time.isBefore(Instant.EPOCH) ? -1 : time.toEpochMilli();
        this.moment = time == null ? "index " + this.index : time.toString();
    }

    /** Returns the rewound state, or empty if this must be called once more with a new handler. */
    Optional<History.Rewound> into(CommandHandler handler) {
        if (index > timeline.end) {
            throw History.refusal(
                    "group " + timeline.log.name() + " ends at index " + timeline.end + ". Ask for an earlier one");
        }
        Timeline.Start start = timeline.starts().reversed().stream()
                .filter(each -> each.index() <= index && each.millis() <= millis)
                .findFirst()
                .orElseThrow(() -> timeline.missing(moment, -1));
        ApplicationCode code = HandlerTraits.of(handler).code();
        GroupStateMachine live = timeline.log.group.state();
        LocalRelease release = code != null && live instanceof ReleasedState released
                ? new LocalRelease(code, released.release().text(), released.release()::nanoTime)
                : null;
        ReplicatedState state = new ReplicatedState(timeline.log.name(), handler, ApplyLimits.DEFAULT, release);
        state.releases().reportProgressTo(timeline.allowance::check);
        if (standIn != null) {
            state.releases().standIn(standIn);
        }
        lacksKeys = false;
        try {
            timed = start.index();
            load(start, state);
            // The decision to void a write comes after that write, and may come after the wanted moment.
            state.decidedBy(timeline.voidsAfter(start.index())::get);
            replay(state, handler);
        } catch (IOException | UnreadableStateException | ApplyHaltedException | IllegalStateException e) {
            timeline.allowance.check();
            if (standIn != null) {
                throw needsRelease(standIn.release(), "cannot load its state");
            }
            requireBuild(state);
            throw new IllegalStateException("the rebuild has failed after index " + state.applied(), e);
        }
        timeline.allowance.check();
        ReleaseLedger ledger = state.releases().ledger();
        if (standIn == null && !state.releases().runsActiveRelease()) {
            standIn = new ReleaseTracker.StandIn(ledger.active(), ledger.opened(), false);
            unchanged = outlines.appliesLike(timeline.log.id(), ledger.active());
            return Optional.empty();
        }
        requireBuild(state);
        Trial loaded = state.releases().trial();
        if (standIn != null && loaded != null && !loaded.losses().isEmpty()) {
            throw needsRelease(standIn.release(), "lacks " + loaded.losses());
        } else if (standIn != null && HandlerTraits.of(handler).past().awaitsMigration()) {
            throw needsRelease(standIn.release(), "has migrated the state since");
        }
        if (state.releases().loadedBase() != null) {
            throw History.refusal(
                    "a switch of releases was in progress at " + moment + ". Ask for a moment before or after it");
        }
        return Optional.of(new History.Rewound(
                handler, state.applied(), Instant.ofEpochMilli(state.logMillis()), timeline.allowance::check));
    }

    private void load(Timeline.Start start, ReplicatedState state) throws IOException {
        if (start.index() == 0) {
            return;
        }
        LiveLog.Snapshot newest = timeline.log.snapshot();
        long liveBytes = newest == null ? 0 : newest.content().bytes();
        // Spares the node the collections of a load that cannot succeed.
        if (!heap.fitsHere(start.file() == null ? liveBytes : start.file().bytes())) {
            throw HeapGuard.full();
        }
        InputStream stored = start.snapshot() == null ? null : timeline.log.open(start.snapshot());
        if (stored == null && start.file() != null) {
            stored = start.file().openState(timeline.archive.device);
        }
        if (stored == null) {
            throw timeline.missing(moment, -1);
        }
        try (InputStream in = new FilterInputStream(stored) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                timeline.allowance.check();
                return super.read(target, offset, length);
            }
        }) {
            state.load(in);
        }
    }

    private void replay(ReplicatedState state, CommandHandler handler) throws IOException {
        ApplicationCode code = HandlerTraits.of(handler).code();
        while (state.applied() < index) {
            Entry entry = timeline.from(state.applied() + 1, index);
            if (entry == null || entry.index() != state.applied() + 1) {
                throw timeline.missing(moment, state.applied());
            }
            if (RetainedFile.millisOf(entry) > millis) {
                return;
            }
            if (lacksKeys
                    && entry.kind() == EntryKind.COMMAND
                    && Envelope.keyOf(entry.payload()) != null
                    && state.releases().runsActiveRelease()
                    && state.releases().ledger().pending() == null) {
                // The write may repeat one whose key is missing, and would then run twice.
                throw timeline.missing(moment, state.applied());
            }
            timed = millis == Long.MAX_VALUE || RetainedFile.millisOf(entry) > 0 ? entry.index() : timed;
            if (standIn != null && entry.kind() == EntryKind.COMMAND && entry.index() > standIn.opened()) {
                requireUnchanged(entry, handler, standIn.release());
            }
            state.apply(entry);
            Thread.interrupted();
            if (state.releases().missingKeys() != 0) {
                state.releases().loadKeys(null, true);
                lacksKeys = true;
            }
            if (code != null && entry.index() % BATCH_ENTRIES == 0) {
                code.discardReplay();
            }
        }
    }

    private void requireUnchanged(Entry entry, CommandHandler handler, long release) {
        for (byte[] command : Envelope.commands(entry.payload().toArray())) {
            boolean alike = HandlerTraits.of(handler).past().isImport(command)
                    ? Objects.requireNonNull(HandlerTraits.of(handler).code()).unknownPart(command) == null
                    : unchanged.test(handler.describe(command));
            if (!alike) {
                throw needsRelease(release, "may apply " + handler.describe(command) + " differently");
            }
        }
    }

    private void requireBuild(ReplicatedState state) {
        long active = state.releases().ledger().active();
        if (!state.releases().runsActiveRelease()) {
            throw needsRelease(active, "cannot load its state");
        }
        RetainedFile file = timeline.archive.holding(timed);
        long build = file == null || file.tag() == builds.build() ? builds.buildAt(timed) : file.tag();
        if (active == 0 && build != builds.build()) {
            throw needs("build " + Long.toHexString(build) + ", which this node does not run");
        }
    }

    private ServiceException needsRelease(long release, String why) {
        String label = outlines.label(timeline.log.id(), release);
        return needs("release " + ReleaseLedger.name(release) + (label == null ? "" : " (" + label + ")")
                + ", because this node's build " + why);
    }

    private ServiceException needs(String build) {
        return History.refusal("group " + timeline.log.name() + " at " + moment + " needs " + build
                + ". Start one member with that build while the others serve, and give --url its address and"
                + " another member's");
    }
}
