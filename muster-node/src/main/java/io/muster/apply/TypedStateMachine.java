package io.muster.apply;

import io.muster.ApplicationFailedException;
import io.muster.ApplyContext;
import io.muster.BulkResult;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.StateMachine;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.codec.CodecProblem;
import io.muster.codec.Codecs;
import io.muster.codec.CommandSchema;
import io.muster.codec.Excerpt;
import io.muster.codec.Failure;
import io.muster.codec.FailureCodec;
import io.muster.codec.MalformedValueException;
import io.muster.codec.NotEncodableException;
import io.muster.codec.StateObject;
import io.muster.codec.TypeCodec;
import io.muster.codec.UnknownFailure;
import io.muster.codec.Unpacker;
import io.muster.codec.ZonedTimes;
import io.muster.inspect.Inspectable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.HookBuffers;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a typed {@link StateMachine} to a byte-level handler, and encodes commands and decodes results for callers.
 * Codecs are built once from the declared command and result types.
 *
 * <p>A result is a tag byte followed by the value (0) or the exception (1). {@link #apply} is confined to the applier;
 * {@link #encode} and {@link #result} are thread-safe.
 */
public final class TypedStateMachine
        implements CommandHandler, ApplicationCode.Provider, ApplicationBuild.Provider, Inspectable {
    private static final byte VALUE = 0;
    private static final byte FAILURE = 1;

    private final StateMachine<Object, @Nullable Object> machine;
    private final TypeCodec<Object> commands;
    /** The codec of the results, or null if the result type is {@link Void}. */
    private final @Nullable TypeCodec<Object> results;

    private final FailureCodec failures;
    private final MachineState state;
    private final ApplicationBuild build;
    private final HookBuffers buffers = new HookBuffers();
    /** Why only a new process can load a state, or null. */
    private volatile @Nullable String tainted;

    private String lastCommand = "";

    private TypedStateMachine(
            StateMachine<Object, @Nullable Object> machine,
            MachineState state,
            TypeCodec<Object> commands,
            @Nullable TypeCodec<Object> results,
            FailureCodec failures) {
        this.machine = machine;
        this.state = state;
        this.commands = commands;
        this.results = results;
        this.failures = failures;
        this.build = new ApplicationBuild(
                () -> Fingerprint.then(
                        ReleaseFingerprint.of(machine.getClass()),
                        Fingerprint.of(Objects.requireNonNullElse(machine.codeVersion(), ""))),
                CommandSchema.of(commands),
                () -> TypedCode.outline(machine, commands, results, state));
        if (MachineState.overrides(machine, "batchApplied", long.class, long.class, long.class)) {
            buffers.record(machine.getClass(), machine, state instanceof MachineState.ByParts, field -> false);
        }
    }

    /**
     * Wraps a newly constructed state machine and builds its codecs.
     *
     * @throws IllegalArgumentException if the command or result type is unknown or cannot be encoded, or if the state
     *     machine cannot load its own snapshot
     */
    public static TypedStateMachine of(StateMachine<?, ?> machine) {
        Class<?> type = machine.getClass();
        String name = type.getSimpleName().isEmpty() ? type.getName() : type.getSimpleName();
        Type[] arguments = TypeArguments.of(type, StateMachine.class);
        if (arguments.length != 2) {
            throw new IllegalArgumentException(
                    name + ": the types of its commands and results are erased; write a class"
                            + " that names them, such as class Ledger implements StateMachine<Post, Balance>");
        }
        Codecs codecs = new Codecs();
        List<CodecProblem> problems = new ArrayList<>(codecs.problems(arguments[0], name + ": command"));
        boolean nothing = arguments[1] == Void.class;
        if (!nothing) {
            problems.addAll(codecs.problems(arguments[1], name + ": result"));
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join(
                    "; ", problems.stream().map(CodecProblem::toString).toList()));
        }
        return new TypedStateMachine(
                untyped(machine),
                MachineState.of(machine, name, codecs),
                codecs.of(arguments[0], name + ": command"),
                nothing ? null : codecs.of(arguments[1], name + ": result"),
                codecs.failures(thrown(type), name + ".apply"));
    }

    /** Casts away the type arguments. This is safe because the codecs enforce the command and result types. */
    @SuppressWarnings("unchecked")
    private static StateMachine<Object, @Nullable Object> untyped(StateMachine<?, ?> machine) {
        return (StateMachine<Object, @Nullable Object>) machine;
    }

    private static List<Class<?>> thrown(Class<?> type) {
        List<Class<?>> declared = new ArrayList<>();
        for (Class<?> c = type; c != null; c = c.getSuperclass()) {
            for (Method method : c.getDeclaredMethods()) {
                boolean apply = method.getName().equals("apply")
                        && method.getParameterCount() == 2
                        && method.getParameterTypes()[1] == ApplyContext.class
                        && !method.isBridge();
                for (Class<?> exception : apply ? method.getExceptionTypes() : new Class<?>[0]) {
                    if (exception != Exception.class && exception != Throwable.class && !declared.contains(exception)) {
                        declared.add(exception);
                    }
                }
            }
        }
        return declared;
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
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"}) // the caller knows R and its nulls
    public <R extends @Nullable Object> R result(CommandResult result) {
        byte[] bytes = result.bytes();

        if (bytes.length > 0 && bytes[0] == VALUE) {
            return (R) (results == null ? null : results.decodeInSameOrder(bytes, 1));
        }
        if (bytes.length == 0 || bytes[0] != FAILURE) {
            throw new ApplicationFailedException(
                    machine.getClass().getName(),
                    "its result has an unknown format; another node may run a different version");
        }
        throw switch (failures.decode(Arrays.copyOfRange(bytes, 1, bytes.length))) {
            case Failure.Rebuilt(Throwable exception) -> TypedStateMachine.<RuntimeException>rethrow(exception);
            case UnknownFailure(String className, String message) -> new ApplicationFailedException(className, message);
        };
    }

    /** Throws an exception without wrapping it, even if it is checked, so that callers can catch its original type. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> E rethrow(Throwable exception) throws E {
        throw (E) exception;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        Object decoded;
        try {
            decoded = commands.decode(command);
        } catch (MalformedValueException e) {
            if (Unpacker.wellFormed(command)) {
                // It may be a command of another build, which other replicas apply, so this one must halt.
                throw e;
            }
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, String.valueOf(e.getMessage()), null);
        }
        if (decoded == null) {
            return failed(new NullPointerException("null command"));
        }
        lastCommand = decoded.getClass().getSimpleName();
        Object value;
        try {
            value = machine.apply(decoded, context);
        } catch (Exception e) {
            ZonedTimes.rethrowIfZoneIsUnknown(e);
            return failed(e);
        }
        try {
            return tagged(VALUE, results == null ? new byte[0] : results.encodeInAnyOrder(value));
        } catch (NotEncodableException e) {
            return failed(e);
        }
    }

    @Override
    public void batchApplied(long first, long last, long term) {
        try {
            machine.batchApplied(first, last, term);
        } catch (Exception e) {
            throw TypedStateMachine.<RuntimeException>rethrow(e);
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

    /** Decodes the value or exception of each command in a bulk write. */
    public <R extends @Nullable Object> BulkResult<R> results(BulkResult<byte[]> encoded) {
        List<Callable<R>> outcomes = new ArrayList<>();
        for (int i = 0; i < encoded.size(); i++) {
            int position = i;
            outcomes.add(() -> result(new CommandResult(encoded.index(), encoded.get(position))));
        }
        return new BulkResult<>(encoded.index(), outcomes);
    }

    @Override
    public @Nullable String fault(byte[] command) {
        try {
            return commands.decode(command) == null ? "null" : null;
        } catch (MalformedValueException e) {
            return e.getMessage();
        }
    }

    private byte[] failed(Exception e) {
        return tagged(FAILURE, failures.encode(e));
    }

    private static byte[] tagged(byte tag, byte[] body) {
        byte[] bytes = new byte[body.length + 1];
        bytes[0] = tag;
        System.arraycopy(body, 0, bytes, 1, body.length);
        return bytes;
    }

    @Override
    public @Nullable ApplicationCode applicationCode() {
        String name = machine.codeVersion();
        return name == null || state.unsavable() != null
                ? null
                : new TypedCode(machine.getClass(), name, commands, state);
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
            return CommandHandler.super.describe(command);
        } catch (Error e) {
            // Decoding runs the application's constructors, and this may be the command that has failed in one.
            return "the decoding of a command for " + machine.getClass().getSimpleName();
        }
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
                ? List.of(new StateObject(machine.getClass().getSimpleName(), saved.fields(), machine))
                : List.of();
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
        // Older Muster versions cannot digest these field types. A different fingerprint keeps their nodes from
        // comparing digests with this one.
        boolean laterTypes = state instanceof MachineState.ByFields
                && !new Codecs()
                        .original()
                        .of(machine.getClass(), field -> true, "")
                        .problems()
                        .isEmpty();
        return ReleaseFingerprint.of(machine.getClass()) + (laterTypes ? 1 : 0);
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
    public ApplicationBuild applicationBuild() {
        return build;
    }
}
