package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.MusterException;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.cdi.extension.model.BatchHook;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.Excerpt;
import io.muster.codec.Frozen;
import io.muster.codec.LiveState;
import io.muster.codec.Losses;
import io.muster.codec.MalformedValueException;
import io.muster.codec.NotEncodableException;
import io.muster.codec.ObjectState;
import io.muster.codec.Packer;
import io.muster.codec.StateObject;
import io.muster.codec.Unpacker;
import io.muster.inspect.Inspectable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.HookBuffers;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state machine formed by the replicated beans of one group. It decodes a command, invokes the replica instance and
 * encodes the result or exception.
 *
 * <p>It is confined to the applier, except for {@link #lastTime()}, which reads call under the shared lock. An
 * exception from a bean is a result. An {@code Error} is passed on, and the node rebuilds the state. An unknown command
 * halts this replica, because skipping it would make the replica diverge. Every replica rejects malformed commands in
 * the same way.
 *
 * <pre>
 * state = int form, int log time in ms, str "", int count, (str command), ...
 *         [str "@Migrate", int count, (str bean name, int highest migration), ...]
 *         (str bean name, state of the bean), ... nil
 * </pre>
 *
 * <p>The encoding is MessagePack; see {@link BeanState}. The state lists every command that was ever applied. A build
 * that lacks one of them is older and could drop state, so it refuses the snapshot. A switch to another release clears
 * the list, because no command before it is applied again.
 */
public final class BeanStateMachine
        implements CommandHandler, ApplicationCode.Provider, ApplicationBuild.Provider, Inspectable {
    /** The version of the state's encoding. The oldest encoding has the log time in its place. */
    private static final int FORM = 2;
    /** The marker before the list of commands. It cannot be the name of a bean. */
    private static final String COMMANDS = "";

    private final Object node;
    private final CommandTable table;
    private String lastCommand = "";
    private final List<ReplicatedBean<?>> beans;
    private final List<ReplicatedBean<?>> hooked;
    private final ReplicaInstances plain;
    private final EventQueue events;
    private final HookBuffers buffers = new HookBuffers();
    /** Why only a new process can load a state, or null. */
    private volatile @Nullable String tainted;
    /** The state of each bean, by bean name. */
    private final SortedMap<String, BeanState> states = new TreeMap<>();
    /** Names of all commands that were ever applied, by number. */
    private final Map<Integer, String> applied = new ConcurrentHashMap<>();
    /** Written under the exclusive lock of the group, read under the shared one. */
    private Instant lastTime = Instant.EPOCH;
    /** Not null while a write with rollback is applied. */
    private @Nullable Rollback rollback;

    private final ThrownExceptions thrown = new ThrownExceptions();
    private final Migrations migrations;
    private final Code code;
    private final ApplicationBuild build;

    /** Whether the state that is being loaded is another release's. */
    private boolean adopting;

    // The command that was last checked for unknown parts, and its decoded form, which saves decoding it again.
    private byte @Nullable [] checked;
    private CommandTable.@Nullable Call checkedCall;

    public BeanStateMachine(
            Object node,
            CommandTable table,
            List<ReplicatedBean<?>> beans,
            ReplicaInstances plain,
            EventQueue events,
            LongSupplier fingerprint) {
        this.migrations = new Migrations(node, beans, plain);
        this.code = new Code(fingerprint, new RemoteReads(node, beans, plain));
        this.build = new ApplicationBuild(fingerprint, table.schema());
        this.events = events;
        this.hooked = beans.stream().filter(bean -> bean.batchHook() != null).toList();
        this.node = node;
        this.table = table;
        this.beans = beans;
        this.plain = plain;

        for (ReplicatedBean<?> bean : beans) {
            states.put(bean.name(), BeanState.of(bean, plain.of(bean)));
            if (!hooked.isEmpty()) {
                plain.recordBuffers(bean, buffers);
            }
        }
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext entry) {
        EventBuffer context = new EventBuffer(entry);
        lastTime = context.time();
        CommandTable.Call call =
                checkedCall != null && command == checked ? checkedCall : table.decode(command, context.index());
        checked = null;
        checkedCall = null;
        applied.putIfAbsent(call.command().number(), call.command().name());
        lastCommand = call.command().name();
        WriteMethod method = call.command().method();
        @Nullable Object[] arguments = call.arguments();
        if (method.takesContext()) {
            arguments[arguments.length - 1] = context;
        }
        Rollback undo = method.rollback() ? new Rollback(plain, states) : null;
        rollback = undo;
        try {
            byte[] result = invoke(call.command().bean(), method, arguments, context);
            if (undo != null && ResultCodec.isFailure(result)) {
                undo.restore();
            } else {
                context.release(events);
            }
            return result;
        } finally {
            rollback = null;
        }
    }

    @Override
    public void opened(long lastIndex, long lastTerm) {
        events.opened(lastIndex, lastTerm);
    }

    @Override
    public void batchApplied(long first, long last, long term) {
        for (ReplicatedBean<?> bean : hooked) {
            BatchHook hook = Objects.requireNonNull(bean.batchHook());
            Object[] arguments = hook.takesRange() ? new Object[] {first, last, term} : new Object[0];
            try {
                // The scope of a read, in which the router rejects writes.
                new ReplicaScope(node, bean.group(), null, lastTime)
                        .run(() -> hook.invoker().invoke(plain.of(bean), arguments));
            } catch (Throwable e) {
                throw new IllegalStateException(hook.where() + " failed: " + e, e);
            }
        }
        buffers.onBatchApplied();
        events.flush(last);
    }

    /** Called before a write runs on a bean, so that a rollback of the current command covers that bean. */
    public void beforeWrite(ReplicatedBean<?> bean) {
        if (rollback != null) {
            rollback.include(bean);
        }
    }

    private byte[] invoke(
            ReplicatedBean<?> bean, WriteMethod method, @Nullable Object[] arguments, ApplyContext context) {
        Object target = plain.of(bean);
        ReplicaScope turn = new ReplicaScope(node, context.group(), context, context.time());
        try {
            beforeWrite(bean);
            Object returned = turn.run(() -> method.invoker().invoke(target, arguments));
            return ResultCodec.value(method, returned, e -> failure(method, e, context));
        } catch (Exception e) {
            return failure(method, e, context);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(
                    method.where() + " threw a Throwable that is neither an Exception nor an Error", e);
        }
    }

    private byte[] failure(WriteMethod method, Exception exception, ApplyContext context) {
        if (!events.isReplayed(context.index(), context.term())) {
            // Earlier versions have answered with such an exception, so a stored entry must keep that result.
            ResultCodec.rethrowLocalError(exception);
        }
        byte[] outcome = ResultCodec.failure(method, exception);
        // A failure of Muster inside a write says nothing about the outcome of that write.
        if (!(exception instanceof MusterException || exception instanceof NotEncodableException)
                && method.failures().loses(exception.getClass().getName())) {
            thrown.add(context.index(), outcome, exception);
        }
        return outcome;
    }

    /** Returns the exception that an outcome holds incompletely, or null if this replica has no copy. Thread-safe. */
    public @Nullable Throwable takeException(WriteMethod method, long index, byte[] outcome) {
        Throwable copy = thrown.take(index, outcome);
        if (copy != null) {
            copy.fillInStackTrace().addSuppressed(new ResultCodec.AppliedException(method.where(), index));
        }
        return copy;
    }

    /** Log time of the last applied entry. */
    public Instant lastTime() {
        return lastTime;
    }

    @Override
    public Set<Integer> commands() {
        return table.numbers();
    }

    @Override
    public int number(byte[] command) {
        try {
            return table.number(CommandTable.name(command));
        } catch (MalformedValueException e) {
            return 0;
        }
    }

    @Override
    public boolean hasApplied(int number) {
        return applied.containsKey(number);
    }

    @Override
    public long digest() {
        return digest(ObjectState::digest);
    }

    @Override
    public OptionalLong boundedDigest() {
        return OptionalLong.of(digest(ObjectState::boundedDigest));
    }

    @Override
    public List<StateObject> stateObjects() {
        return beans.stream()
                .map(bean -> new StateObject(bean.name(), bean.state(), plain.of(bean)))
                .toList();
    }

    private long digest(ToLongBiFunction<ObjectState, Object> ofBean) {
        long sum = 0;
        for (ReplicatedBean<?> bean : beans) {
            sum = sum * 0x9e3779b97f4a7c15L + digest(bean, ofBean);
        }
        return sum;
    }

    @Override
    public SortedMap<String, Long> digests() {
        SortedMap<String, Long> byBean = new TreeMap<>();
        for (ReplicatedBean<?> bean : beans) {
            byBean.put(bean.name(), digest(bean, ObjectState::digest));
        }
        return byBean;
    }

    @Override
    public String describe(byte[] command) {
        return CommandTable.name(command);
    }

    @Override
    public @Nullable String showCommand(byte[] command) {
        CommandTable.Call call = table.decode(command, 0);
        return Excerpt.json(Map.of(
                call.command().name(), call.command().method().arguments().excerpt(call.arguments())));
    }

    @Override
    public @Nullable String showState(String prefix, int limit) {
        Excerpt excerpt = new Excerpt(limit);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        beans.forEach(bean -> fields.putAll(excerpt.fields(bean.name(), bean.state(), plain.of(bean), prefix)));
        return Excerpt.json(fields);
    }

    @Override
    public @Nullable String unsavable() {
        // Types that cannot be saved were refused at deployment.
        return tainted;
    }

    @Override
    public void save(OutputStream to) {
        Packer out = new Packer(to);
        write(out);
        out.flush();
    }

    @Override
    public @Nullable StateWriter freeze() {
        return Frozen.of(this::write);
    }

    private void write(Packer out) {
        out.integer(FORM);
        out.integer(lastTime.toEpochMilli());
        out.string(COMMANDS);
        out.integer(applied.size());
        applied.values().stream().sorted().forEach(out::string);
        migrations.write(out);
        LiveState.Survey survey = LiveState.forSnapshot(
                states.values().stream().map(BeanState::fields).toList());
        states.forEach((name, state) -> {
            out.string(name);
            state.write(out, survey);
        });
        out.nil();
    }

    @Override
    public void load(InputStream from) {
        if (tainted != null) {
            throw new IllegalStateException(tainted + ". Restart this node");
        }
        Unpacker in = new Unpacker(from);
        // An application without replicated beans saves no bytes for its default group.
        boolean empty = in.isAtEnd();
        long form = empty ? FORM : in.integer();
        if (form != FORM) {
            throw new IllegalStateException("it has the form " + form + ", this version of muster-cdi reads " + FORM
                    + ". Deploy the version that wrote it");
        }
        lastTime = Instant.ofEpochMilli(empty ? 0 : in.integer());
        // a bean that did not exist then begins empty
        states.values().forEach(BeanState::reset);
        beans.forEach(plain::resetCaches);
        applied.clear();
        migrations.reset();
        while (!empty && !in.nil()) {
            String name = in.string();
            BeanState state = states.get(name);
            if (name.equals(COMMANDS)) {
                readCommands(in);
                continue;
            }
            if (name.equals(Migrations.MARKER)) {
                migrations.read(in);
                continue;
            }
            if (state == null && adopting) {
                BeanState.skip(in, name);
                continue;
            }
            if (state == null) {
                throw new IllegalStateException("it contains a bean " + name
                        + ", which this build does not have. Deploy the"
                        + " build that wrote it, or annotate the class that replaces it with @Replicated(\"" + name
                        + "\")");
            }
            state.read(in);
        }
        in.finish();
        if (!adopting) {
            states.values().forEach(state -> state.checkNotMoved(states.values()));
        }
        events.loaded();
    }

    private void readCommands(Unpacker in) {
        Set<Integer> known = table.numbers();
        long count = in.integer();
        for (long i = 0; i < count; i++) {
            String name = in.string();
            int number = table.number(name);
            if (adopting || (!known.contains(number) && table.isDropped(name))) {
                continue;
            }
            if (!known.contains(number)) {
                int dot = name.indexOf('.');
                throw new IllegalStateException("it contains changes made by " + name + ", "
                        + table.unknown(name.substring(0, dot), name.substring(dot + 1))
                        + ". If the write was removed on purpose, add @Dropped(\"" + name.substring(dot + 1)
                        + "\") to its bean");
            }
            applied.put(number, name);
        }
    }

    private long digest(ReplicatedBean<?> bean, ToLongBiFunction<ObjectState, Object> ofBean) {
        Objects.requireNonNull(states.get(bean.name())).fields().inspect();
        try {
            return ofBean.applyAsLong(bean.state(), plain.of(bean));
        } catch (NotEncodableException e) {
            // A value that cannot be encoded, such as a cycle, exists on every replica and must not halt one.
            return e.path().hashCode();
        }
    }

    @Override
    public long release() {
        long sum = 0;
        for (ReplicatedBean<?> bean : beans) {
            sum = 31 * sum + ReleaseFingerprint.of(bean.javaClass());
        }
        return sum;
    }

    @Override
    public String lastCommand() {
        return lastCommand;
    }

    @Override
    public ApplicationCode applicationCode() {
        return code;
    }

    @Override
    public ApplicationBuild applicationBuild() {
        return build;
    }

    /** The beans' part in a switch between releases. */
    private final class Code implements ApplicationCode {
        private final LongSupplier fingerprint;
        private final RemoteReads reads;

        Code(LongSupplier fingerprint, RemoteReads reads) {
            this.fingerprint = fingerprint;
            this.reads = reads;
        }

        @Override
        public long fingerprint() {
            return fingerprint.getAsLong();
        }

        @Override
        public @Nullable String unknownPart(byte[] command) {
            try (Losses losses = Losses.record()) {
                checkedCall = table.decode(command, 0);
                checked = command;
                return losses.names().isEmpty() ? null : String.join(", ", losses.names()) + " in " + describe(command);
            } catch (CommandRejectedException e) {
                // No build can have written these bytes, so they are rejected when they are applied.
                return null;
            } catch (IllegalStateException e) {
                return describe(command)
                        + (e.getCause() == null
                                ? ""
                                : " with these arguments (" + e.getCause().getMessage() + ")");
            }
        }

        @Override
        public List<String> adopt(Load load, ApplyContext context) throws IOException {
            adopting = true;
            try (Losses losses = Losses.tolerate()) {
                load.run();
                migrations.run(context);
                return losses.names();
            } finally {
                adopting = false;
            }
        }

        @Override
        public byte @Nullable [] query(byte[] read) {
            return reads.run(read, lastTime);
        }

        @Override
        public void passed(long index, boolean notifies) {
            events.passed(index, notifies);
        }

        @Override
        public void discardBatch() {
            events.discardBatch();
            tainted = buffers.reset();
        }
    }
}
