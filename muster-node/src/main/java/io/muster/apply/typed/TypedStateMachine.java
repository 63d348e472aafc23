package io.muster.apply.typed;

import io.muster.ApplicationFailedException;
import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.StateMachine;
import io.muster.apply.entry.Fingerprint;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.apply.handler.WorkSource;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.codec.Codecs;
import io.muster.codec.CommandSchema;
import io.muster.codec.FailureDetails;
import io.muster.codec.RecentFailures;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.ObjectState;
import io.muster.codec.type.ZonedTimes;
import io.muster.codec.view.ArgumentSearch;
import io.muster.codec.view.Excerpt;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.JsonWrite;
import io.muster.codec.view.StateObject;
import io.muster.inspect.Inspectable;
import io.muster.inspect.Rewindable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.HookBuffers;
import io.muster.spi.QueryHandler;
import io.muster.spi.StateWriter;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a typed {@link StateMachine} to a byte-level handler, and encodes commands and decodes results for callers.
 * Codecs are built once from the declared command and result types.
 *
 * <p>{@link #apply} is confined to the applier;
 * {@link #encode} and {@link #result} are thread-safe.
 */
public final class TypedStateMachine implements HandlerTraits.Provider, Inspectable, Rewindable {

    private final StateMachine<Object, @Nullable Object> machine;
    private final TypeCodec<Object> commands;
    private final TypedResults results;
    private final @Nullable TypedQueries queries;
    private final MachineState state;
    private final HandlerTraits traits;
    private final RecentFailures recent = new RecentFailures();
    private final HookBuffers buffers = new HookBuffers();
    /** Why only a new process can load a state, or null. */
    private volatile @Nullable String tainted;

    private String lastCommand = "";

    private TypedStateMachine(
            StateMachine<Object, @Nullable Object> machine,
            MachineState state,
            TypedSignature signature,
            @Nullable TypedQueries queries) {
        this.machine = machine;
        this.state = state;
        this.commands = signature.input();
        this.results = signature.output();
        this.queries = queries;
        ApplicationBuild build = new ApplicationBuild(
                () -> Digests.then(
                        ReleaseFingerprint.of(machine.getClass()),
                        Fingerprint.of(Objects.requireNonNullElse(machine.codeVersion(), ""))),
                CommandSchema.of(commands),
                () -> TypedCode.outline(machine, commands, results.values(), state),
                commands::decode);
        if (MachineState.overrides(machine, "batchApplied", long.class, long.class, long.class)) {
            buffers.record(machine.getClass(), machine, state instanceof MachineState.ByParts, _ -> false);
        }
        String version = machine.codeVersion();
        ApplicationCode code = version == null || state.unsavable() != null
                ? null
                : new TypedCode(machine.getClass(), version, commands, state, buffers);
        this.traits = new HandlerTraits(code, build, this, this, WorkSource.NONE, recent, ServiceRules.NONE);
    }

    /**
     * Wraps a newly constructed state machine and builds its codecs.
     *
     * @throws IllegalArgumentException if a type argument is unknown or cannot be encoded, or if the state
     *     machine cannot load its own snapshot
     */
    public static TypedStateMachine of(StateMachine<?, ?> machine) {
        Class<?> type = machine.getClass();
        String name = type.getSimpleName().isEmpty() ? type.getName() : type.getSimpleName();
        Codecs codecs = new Codecs();
        TypedSignature signature = TypedSignature.of(type, name, TypedSignature.Kind.COMMANDS, codecs);
        TypedQueries queries = machine instanceof QueryHandler<?, ?> handler
                ? new TypedQueries(handler, TypedSignature.of(type, name, TypedSignature.Kind.QUERIES, new Codecs()))
                : null;
        return new TypedStateMachine(untyped(machine), MachineState.of(machine, name, codecs), signature, queries);
    }

    /** Casts away the type arguments. This is safe because the codecs enforce the command and result types. */
    @SuppressWarnings("unchecked")
    private static StateMachine<Object, @Nullable Object> untyped(StateMachine<?, ?> machine) {
        return (StateMachine<Object, @Nullable Object>) machine;
    }

    /**
     * Returns the typed queries of the state machine.
     *
     * @throws IllegalStateException if it has none
     */
    public TypedQueries queries() {
        if (queries == null) {
            throw new IllegalStateException(machine.getClass().getName()
                    + " has no typed queries: let it implement QueryHandler, or call Group.read with a lambda");
        }
        return queries;
    }

    /** Answers the query of another node under the shared lock, or returns null if this build does not know it. */
    public byte @Nullable [] answer(byte[] query) {
        return queries == null ? null : queries.answer(query);
    }

    /**
     * Encodes a command on the caller's thread.
     *
     * @throws CommandRejectedException if it cannot be encoded
     */
    public byte[] encode(Object command) {
        try {
            return commands.encode(command);
        } catch (NotEncodableException e) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, String.valueOf(e.getMessage()), null);
        }
    }

    /**
     * Decodes a result of {@link #apply} from any node. If the command failed, rethrows its exception, even a checked
     * one.
     *
     * @throws ApplicationFailedException if the command failed with an exception that cannot be rebuilt
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // the caller knows R
    public <R extends @Nullable Object> R result(CommandResult result) {
        return result(result.bytes(), null);
    }

    /**
     * Decodes a result like {@link #result(CommandResult)}, and gives an exception its stack trace and cause.
     *
     * @param thrown the exceptions of the entry, or null if the command has not failed
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"}) // the caller knows R and its nulls
    public <R extends @Nullable Object> R result(byte[] outcome, RecentFailures.@Nullable OfEntry thrown) {
        return (R) results.open(outcome, thrown == null ? null : thrown.next(outcome));
    }

    /** Returns whether a result of {@link #apply} is an exception. */
    public static boolean isFailure(byte[] outcome) {
        return TypedResults.isFailure(outcome);
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        Object decoded;
        try {
            decoded = commands.decode(command);
        } catch (MalformedValueException e) {
            if (Unpacker.wellFormed(command)) {
                // Halt this replica: the bytes may be a command of another build, which other replicas apply.
                throw e;
            }
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, String.valueOf(e.getMessage()), null);
        }
        if (decoded == null) {
            return results.failure(new NullPointerException("null command"));
        }
        lastCommand = decoded.getClass().getSimpleName();
        Object value;
        try {
            value = machine.apply(decoded, context);
        } catch (Exception e) {
            ZonedTimes.rethrowIfZoneIsUnknown(e);
            byte[] outcome = results.failure(e);
            recent.add(
                    context.index(), outcome, FailureDetails.of(e, TypedStateMachine.class, results.failures()), null);
            return outcome;
        }
        return results.value(value);
    }

    @Override
    public void batchApplied(long first, long last, long term) {
        try {
            machine.batchApplied(first, last, term);
        } catch (Exception e) {
            throw TypedResults.<RuntimeException>rethrow(e);
        }
        buffers.onBatchApplied();
    }

    /** Drops what the commands since the last batch hook have prepared for it, because their batch has failed. */
    public void discardBatch() {
        tainted = buffers.reset();
    }

    /** Encodes the commands of a bulk write on the caller's thread. */
    public List<byte[]> encodeAll(List<?> all) {
        return all.stream().map(this::encode).toList();
    }

    @Override
    public @Nullable String fault(byte[] command) {
        try {
            return commands.decode(command) == null ? "null" : null;
        } catch (MalformedValueException e) {
            return e.getMessage();
        }
    }

    /** Returns the exceptions behind the latest results. */
    public RecentFailures recentFailures() {
        return recent;
    }

    /** Returns the wrapped state machine. */
    public StateMachine<?, ?> machine() {
        return machine;
    }

    @Override
    public long digest() {
        return machine.digest();
    }

    @Override
    public String describe(byte[] command) {
        try {
            Object decoded = commands.decode(command);
            return machine.getClass().getSimpleName() + ".apply("
                    + (decoded == null ? null : decoded.getClass().getSimpleName()) + ")";
        } catch (MalformedValueException e) {
            return HandlerTraits.Provider.super.describe(command);
        } catch (Error e) {
            // Decoding runs the application's constructors, and this may be the command that has failed in one.
            return "the decoding of a command for " + machine.getClass().getSimpleName();
        }
    }

    @Override
    public Rewindable.@Nullable Call callOf(byte[] command) {
        Object decoded = commands.decode(command);
        return decoded == null
                ? null
                : new Rewindable.Call(
                        machine.getClass().getSimpleName(),
                        decoded.getClass().getSimpleName(),
                        excerpt ->
                                Collections.singletonMap("command", ArgumentSearch.view(excerpt, commands, command)));
    }

    @Override
    public List<String> secrets(byte[] command) {
        return JsonValues.secrets(commands, command);
    }

    @Override
    public @Nullable String showCommand(byte[] command) {
        return Excerpt.ofCommand(commands, commands.decode(command));
    }

    @Override
    public @Nullable String showState(String prefix, int limit) {
        String owner = machine.getClass().getSimpleName();
        return state instanceof MachineState.ByFields saved
                ? Excerpt.json(new Excerpt(limit).fields(owner, saved.fields(), machine, prefix))
                : null;
    }

    @Override
    public List<StateObject> stateObjects() {
        return state instanceof MachineState.ByFields saved
                ? List.of(new StateObject(machine.getClass().getSimpleName(), saved.fields(), machine, this::writes))
                : List.of();
    }

    private List<JsonWrite> writes() {
        return List.of(new JsonWrite(
                "apply",
                List.of(new JsonWrite.Parameter("command", commands, false)),
                arguments -> encode(Optional.ofNullable(arguments.getFirst())
                        .orElseThrow(
                                () -> new IllegalArgumentException("the parameter command is null. Give a command"))),
                results.values(),
                (outcome, _) -> results.open(outcome, null)));
    }

    @Override
    public @Nullable String unsavable() {
        return tainted == null ? state.unsavable() : tainted;
    }

    @Override
    public void save(OutputStream out) {
        state.save(out);
    }

    @Override
    public void load(InputStream in) {
        if (tainted != null) {
            throw new IllegalStateException(tainted + ". Restart this node");
        }
        state.load(in);
    }

    @Override
    public @Nullable StateWriter freeze() {
        return state.freeze();
    }

    @Override
    public String toString() {
        return machine.getClass().getName() + " of " + commands;
    }

    @Override
    public long release() {
        // Versions with only the types of Codecs.original() cannot digest these field types. A different fingerprint
        // keeps their nodes from comparing digests with this one.
        boolean laterTypes = state instanceof MachineState.ByFields
                && !ObjectState.find(new Codecs().original(), machine.getClass(), _ -> true, "")
                        .problems()
                        .isEmpty();
        int revision =
                state instanceof MachineState.ByFields saved ? saved.fields().digestRevision() : 0;
        return ReleaseFingerprint.of(machine.getClass()) + (laterTypes ? 1 : 0) + revision;
    }

    @Override
    public String lastCommand() {
        return lastCommand;
    }

    @Override
    public long comparedDigest() {
        return machine.digest() + state.digest();
    }

    @Override
    public boolean isHashedLater() {
        return state instanceof MachineState.ByFields saved && saved.fields().isHashedLater(machine);
    }

    @Override
    public LongSupplier freezeDigest() {
        long own = machine.digest();
        LongSupplier fields = ((MachineState.ByFields) state).fields().freezeDigest(machine);
        return () -> own + fields.getAsLong();
    }

    @Override
    public HandlerTraits traits() {
        return traits;
    }
}
