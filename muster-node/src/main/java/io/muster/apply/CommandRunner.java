package io.muster.apply;

import io.muster.ApplyHaltedException;
import io.muster.CommandRejectedException;
import io.muster.apply.entry.BulkFormat;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import io.muster.inspect.Inspectable;
import io.muster.raft.Entry;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.scope.ProbeScope;
import io.muster.scope.ReplayScope;
import io.muster.spi.CommandHandler;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the commands of a log entry on the handler, and tracks which one threw. Not thread-safe. */
final class CommandRunner {

    private final CommandHandler handler;
    // The command that the handler is running, or that has thrown.
    private byte @Nullable [] running;
    private boolean checking;

    // The scope of a check, which must not draw from the entry's own.
    private ProbeScope scope = new ProbeScope();
    // The command that the last check found to be fully known, which saves decoding it again.
    private byte @Nullable [] known;
    private final @Nullable ApplicationBuild build;

    CommandRunner(CommandHandler handler) {
        this.handler = handler;
        this.build = HandlerTraits.of(handler).build();
    }

    /**
     * Returns the result of a write.
     *
     * @throws CommandRejectedException if the handler rejects a write that is not a bulk write
     */
    byte[] run(Envelope.Command command, EntryContext context) {
        ReplayScope outer = ReplayScope.swap(context);
        try {
            return command.bulk() ? runAll(command, context) : invoke(command.bytes(), context);
        } finally {
            ReplayScope.swap(outer);
        }
    }

    /**
     * Applies the commands of a bulk write in order, and returns their results encoded as one array. All commands use
     * the same context, because separate contexts for one log entry would repeat the same random numbers and UUIDs.
     */
    private byte[] runAll(Envelope.Command bulk, EntryContext context) {
        List<byte @Nullable []> results = new ArrayList<>();
        for (byte[] command : bulk.commands()) {
            int published = context.notices().size();
            try {
                results.add(invoke(command, context));
            } catch (CommandRejectedException e) {
                context.discardNoticesFrom(published);
                results.add(null);
            }
        }
        return BulkFormat.pack(results);
    }

    private byte[] invoke(byte[] command, EntryContext context) {
        running = command;
        try {
            return handler.apply(command, context);
        } catch (OutOfMemoryError e) {
            HeapReserve.release();
            throw e;
        }
    }

    /**
     * Returns the part of a command that {@code code} does not know, or null. The check decodes the command, which runs
     * constructors of the application.
     */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // the array that was checked
    String unknownPart(ApplicationCode code, byte[] command, long millis) {
        running = command;
        checking = true;
        String unknown = command == known ? null : probe(code, command, millis);
        known = null;
        checking = false;
        end();
        return unknown;
    }

    private @Nullable String probe(ApplicationCode code, byte[] command, long millis) {
        scope = scope.at(millis, false);
        ReplayScope outer = ReplayScope.swap(scope);
        try {
            return code.unknownPart(command);
        } finally {
            ReplayScope.swap(outer);
        }
    }

    /** Forgets the last command, so that it is not blamed for a later failure. */
    void end() {
        running = null;
    }

    /** Returns the exception that reports what was thrown while an entry was applied. */
    ApplyHaltedException failure(Entry entry, Throwable thrown) {
        if (thrown instanceof WriteFailedException missed) {
            return missed;
        }
        if (thrown instanceof Error && running != null) {
            String detail =
                    handler.describe(running) + " threw " + thrown.getClass().getName();
            return new WriteFailedException(entry.index(), detail, null, masked(thrown, running));
        }
        if (running != null && (checking || MalformedValueException.isLocal(thrown))) {
            // Another replica may have decoded the command, so this one must not skip it on its own.
            return undecodable(entry, running, thrown);
        }
        ApplyHaltedException failure = new ApplyHaltedException(entry.index(), thrown.toString(), null);
        failure.initCause(thrown);
        return failure;
    }

    /**
     * Decodes the commands of a write without running them. Returns the failure if a value is rejected, or else null.
     *
     * @param active the code of the active release, or null if the group has none
     */
    @Nullable
    WriteFailedException check(Entry entry, Envelope.Command write, @Nullable ApplicationCode active, long logMillis) {
        scope = scope.at(Math.max(logMillis, write.millis()), active != null);
        ReplayScope outer = ReplayScope.swap(scope);
        try {
            return firstRejection(entry, write, active);
        } finally {
            ReplayScope.swap(outer);
        }
    }

    private @Nullable WriteFailedException firstRejection(
            Entry entry, Envelope.Command write, @Nullable ApplicationCode active) {
        for (byte[] command : write.commands()) {
            RuntimeException rejection =
                    active != null ? rejection(active, command) : build == null ? null : build.rejection(command);
            if (rejection != null) {
                return undecodable(entry, command, rejection);
            }
        }
        return null;
    }

    private @Nullable RuntimeException rejection(ApplicationCode active, byte[] command) {
        try {
            known = active.unknownPart(command) == null ? command : null;
            return null;
        } catch (RuntimeException e) {
            return e;
        } catch (Error e) {
            // An error says nothing about the value. If it recurs, it is the failure of the write.
            return null;
        }
    }

    /** An error of the JVM quotes no values, and may have left no room to look for them. */
    private Throwable masked(Throwable thrown, byte[] command) {
        if (thrown instanceof OutOfMemoryError || thrown instanceof StackOverflowError) {
            return thrown;
        }
        Inspectable view = HandlerTraits.of(handler).state();
        List<String> secrets = new ArrayList<>();
        try {
            secrets.addAll(view.secrets(command));
            secrets.addAll(SensitiveValues.inState(view.stateObjects()));
        } catch (RuntimeException | Error undecodable) {
            // Decoding may be what has failed, and a second failure must not replace the first.
            secrets.add(Secrets.UNKNOWN);
        }
        return Secrets.masked(thrown, secrets);
    }

    private WriteFailedException undecodable(Entry entry, byte[] command, Throwable cause) {
        return new WriteFailedException(
                entry.index(), handler.describe(command) + " has a value that cannot be decoded", null, cause);
    }
}
