package io.muster.testing.host;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.apply.JsonRollbacks;
import io.muster.apply.NewerCommands;
import io.muster.apply.WorkSource;
import io.muster.codec.RecentFailures;
import io.muster.codec.view.StateObject;
import io.muster.inspect.Inspectable;
import io.muster.inspect.Rewindable;
import io.muster.raft.InvariantViolation;
import io.muster.release.ApplicationCode;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import io.muster.testing.sim.SimScheduler;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command handler decorator that reports the results and state of one replica incarnation to its
 * {@link ReplicaComparison}.
 */
final class WatchedHandler
        implements CommandHandler,
                ApplicationCode.Provider,
                Inspectable,
                JsonRollbacks,
                Rewindable,
                NewerCommands,
                WorkSource,
                RecentFailures.Provider {
    private final CommandHandler replica;
    private final String incarnation;
    private final ReplicaComparison comparison;
    private final SimScheduler scheduler;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private long position;
    // The position of the last command within its entry; above 0 only in a bulk write.
    private int part;

    WatchedHandler(CommandHandler replica, String incarnation, ReplicaComparison comparison, SimScheduler scheduler) {
        this.replica = replica;
        this.incarnation = incarnation;
        this.comparison = comparison;
        this.scheduler = scheduler;
    }

    @Override
    public boolean rollsBackJson() {
        return JsonRollbacks.in(replica);
    }

    @Override
    public @Nullable ApplicationCode applicationCode() {
        return ApplicationCode.of(replica);
    }

    @Override
    public @Nullable RecentFailures recentFailures() {
        return RecentFailures.of(replica);
    }

    @Override
    public boolean startsWork(byte[] command) {
        return WorkSource.of(replica).startsWork(command);
    }

    @Override
    public boolean storesNothing(byte[] command) {
        return WorkSource.of(replica).storesNothing(command);
    }

    @Override
    public boolean hasChangeStreams() {
        return WorkSource.of(replica).hasChangeStreams();
    }

    @Override
    public boolean hasLargeBacklog() {
        return WorkSource.of(replica).hasLargeBacklog();
    }

    @Override
    public @Nullable String fullBacklog(byte[] command, boolean accepted) {
        return WorkSource.of(replica).fullBacklog(command, accepted);
    }

    /** Returns the index of the last applied command. */
    long position() {
        return position;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        byte[] given = command.clone();
        if (position != context.index()) {
            comparison.letTimePass(context.index());
        }
        byte[] result = within(command, context);
        comparison.timePassed(context.index());
        long before = position;
        position = context.index();
        part = position == before ? part + 1 : 0;
        try {
            comparison.applied(
                    before,
                    position,
                    part,
                    new ReplicaComparison.Step(
                            incarnation,
                            replica.describe(given),
                            given,
                            context.commandId(),
                            result.clone(),
                            replica.digests()));
        } catch (InvariantViolation found) {
            // The node would treat an exception here as a failure of the state machine.
            scheduler.fail(found);
        }
        return result;
    }

    /**
     * Applies a command with the context class loader set to that of this replica's application. All simulated nodes
     * run on the test thread, so the loader must be switched for each command.
     */
    private byte[] within(byte[] command, ApplyContext context) {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return replica.apply(command, context);
        } catch (CommandRejectedException e) {
            // This exception is a regular result of the command.
            throw e;
        } catch (RuntimeException | Error e) {
            String facts = incarnation + " halted at " + replica.describe(command) + ", which threw " + e;
            try {
                if (!(e instanceof Error) || applicationCode() == null) {
                    // The replica halts. Fail the test, since the remaining replicas would hide that.
                    throw new InvariantViolation("S20", facts);
                }
                comparison.threw(context, position == context.index() ? part + 1 : 0, facts);
            } catch (InvariantViolation found) {
                scheduler.fail(found);
            }

            throw e;
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    @Override
    public void batchApplied(long first, long last, long term) {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            replica.batchApplied(first, last, term);
        } catch (RuntimeException | Error e) {
            scheduler.fail(new InvariantViolation("S20", incarnation + " halted in its batch hook, which threw " + e));
            throw e;
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    @Override
    public void backupPending(boolean pending) {
        replica.backupPending(pending);
    }

    @Override
    public void opened(long lastIndex, long lastTerm) {
        replica.opened(lastIndex, lastTerm);
    }

    @Override
    public byte[] identity(byte[] command) {
        return replica.identity(command);
    }

    @Override
    public @Nullable String fault(byte[] command) {
        return replica.fault(command);
    }

    @Override
    public Set<Integer> commands() {
        return replica.commands();
    }

    @Override
    public int number(byte[] command) {
        return replica.number(command);
    }

    @Override
    public boolean hasNewer() {
        return replica instanceof NewerCommands service && service.hasNewer();
    }

    @Override
    public boolean isNewer(byte[] command) {
        return replica instanceof NewerCommands service && service.isNewer(command);
    }

    @Override
    public boolean hasApplied(int number) {
        return replica.hasApplied(number);
    }

    @Override
    public long digest() {
        return replica.digest();
    }

    @Override
    public SortedMap<String, Long> digests() {
        return replica.digests();
    }

    @Override
    public Rewindable.@Nullable Call callOf(byte[] command) {
        return Rewindable.of(replica).callOf(command);
    }

    /** The copy is compared like a replica, so that a rebuild that differs from the past fails the test. */
    @Override
    public boolean awaitsMigration() {
        return Rewindable.of(replica).awaitsMigration();
    }

    @Override
    public boolean isImport(byte[] command) {
        return Rewindable.of(replica).isImport(command);
    }

    @Override
    public void withCopy(Consumer<CommandHandler> use) {
        Rewindable.of(replica)
                .withCopy(copy ->
                        use.accept(new WatchedHandler(copy, incarnation + " (rewound)", comparison, scheduler)));
    }

    @Override
    public List<String> secrets(byte[] command) {
        return Inspectable.of(replica).secrets(command);
    }

    @Override
    public @Nullable String showCommand(byte[] command) {
        return replica.showCommand(command);
    }

    @Override
    public List<StateObject> stateObjects() {
        return Inspectable.of(replica).stateObjects();
    }

    @Override
    public OptionalLong boundedDigest() {
        return Inspectable.of(replica).boundedDigest();
    }

    @Override
    public @Nullable String showState(String prefix, int limit) {
        return replica.showState(prefix, limit);
    }

    @Override
    public String describe(byte[] command) {
        return replica.describe(command);
    }

    @Override
    public @Nullable String unsavable() {
        return replica.unsavable();
    }

    @Override
    public void save(OutputStream out) throws IOException {
        writer(replica::save).write(out);
    }

    @Override
    public void load(InputStream in) throws IOException {
        position = new DataInputStream(in).readLong();
        replica.load(in);
        try {
            comparison.loaded(position, incarnation, replica.digests());
        } catch (InvariantViolation found) {
            scheduler.fail(found);
        }
    }

    @Override
    public @Nullable StateWriter freeze() {
        StateWriter frozen = replica.freeze();
        return frozen == null ? null : writer(frozen);
    }

    /**
     * Returns a snapshot writer that first writes the index of the last applied command. A replica that loads the
     * snapshot needs this index to check that it skips no command.
     */
    private StateWriter writer(StateWriter ofReplica) {
        long now = position;
        return out -> {
            new DataOutputStream(out).writeLong(now);
            ofReplica.write(out);
        };
    }
}
