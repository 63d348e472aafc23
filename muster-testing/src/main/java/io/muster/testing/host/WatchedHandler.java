package io.muster.testing.host;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.raft.InvariantViolation;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import io.muster.testing.sim.SimScheduler;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A command handler decorator that reports the results and state of one replica incarnation to its
 * {@link ReplicaComparison}.
 */
final class WatchedHandler extends ForwardingHandler {
    private final CommandHandler replica;
    private final HandlerTraits traits;
    private final String incarnation;
    private final ReplicaComparison comparison;
    private final SimScheduler scheduler;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private long position;
    // The position of the last command within its entry; above 0 only in a bulk write.
    private int part;

    WatchedHandler(CommandHandler replica, String incarnation, ReplicaComparison comparison, SimScheduler scheduler) {
        super(replica);
        this.replica = replica;
        HandlerTraits wrapped = HandlerTraits.of(replica);
        // A copy is compared like a replica, so that a rebuild that differs from the past fails the test.
        this.traits = wrapped.with(wrapped.past()
                .wrappingCopies(copy -> new WatchedHandler(copy, incarnation + " (rewound)", comparison, scheduler)));
        this.incarnation = incarnation;
        this.comparison = comparison;
        this.scheduler = scheduler;
    }

    @Override
    public HandlerTraits traits() {
        return traits;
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
                if (!(e instanceof Error) || traits.code() == null) {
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
