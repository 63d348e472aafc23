package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.apply.handler.WorkSource;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.cdi.extension.model.BatchHook;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.Migration;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.FailureDetails;
import io.muster.codec.RecentFailures;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.state.Frozen;
import io.muster.codec.state.ObjectState;
import io.muster.codec.state.Precopy;
import io.muster.codec.type.Losses;
import io.muster.codec.type.ZonedTimes;
import io.muster.codec.view.ArgumentSearch;
import io.muster.codec.view.Excerpt;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.StateObject;
import io.muster.inspect.Inspectable;
import io.muster.inspect.Rewindable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.FirstState;
import io.muster.release.HookBuffers;
import io.muster.scope.ProbeScope;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The state machine formed by the replicated beans of one group. It decodes a command, invokes the replica instance and
 * encodes the result or exception.
 *
 * <p>It is confined to the applier, except for {@link #lastTime()}, which reads call under the shared lock. An
 * exception from a bean is a result. An {@code Error} is passed on, and the node rebuilds the state. An unknown command
 * halts this replica, because skipping it would make the replica diverge. Every replica rejects malformed commands in
 * the same way.
 */
public final class BeanStateMachine implements HandlerTraits.Provider, Inspectable, Rewindable, WorkSource {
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
    /** Not null while a write with rollback is applied. */
    private @Nullable Rollback rollback;

    private boolean rolledBack;
    private Consumer<Consumer<CommandHandler>> copies = Rewindable.super::withCopy;
    private Set<Integer> startingWork = Set.of();
    private Set<Integer> storingNothing = Set.of();
    private final ExceptionCopies exceptions = new ExceptionCopies();
    private final RecentFailures recent = new RecentFailures();
    private final BeanGroupState state;
    private @Nullable CallObserver observer;
    private final Code code;
    private final HandlerTraits traits;
    private final boolean rollsBackJson;

    /** The outline of the active release's code while this node is on standby, or null. */
    private volatile @Nullable CodeOutline active;

    // The command that was last checked for unknown parts, and its decoded form, which saves decoding it again.
    private byte @Nullable [] checked;
    private CommandTable.@Nullable Call checkedCall;

    public BeanStateMachine(
            Object node,
            CommandTable table,
            List<ReplicatedBean<?>> beans,
            ReplicaInstances plain,
            EventQueue events,
            BeanCode classes) {
        this.state = new BeanGroupState(node, table, beans, plain);
        this.rollsBackJson = beans.stream().anyMatch(bean -> bean.state().hasJson())
                && beans.stream()
                        .flatMap(bean -> StreamSupport.stream(bean.methods().spliterator(), false))
                        .anyMatch(method -> method instanceof BeanMethod.WriteMethod write && write.rollback());
        this.code = new Code(classes, new RemoteReads(node, beans, plain));
        ApplicationBuild build =
                new ApplicationBuild(classes::fingerprint, table.schema(), classes::outline, this::checkReadable);
        this.traits = new HandlerTraits(code, build, this, this, this, recent, ServiceRules.NONE);
        this.events = events;
        this.hooked = beans.stream().filter(bean -> bean.batchHook() != null).toList();
        this.node = node;
        this.table = table;
        this.beans = beans;
        this.plain = plain;

        if (!hooked.isEmpty()) {
            beans.forEach(bean -> plain.recordBuffers(bean, buffers));
        }
    }

    @Override
    public boolean rollsBackJson() {
        return rollsBackJson;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the array that was checked
    public byte[] apply(byte[] command, ApplyContext entry) {
        EventBuffer context = new EventBuffer(entry);
        state.advanceTo(context.time());
        if (BeanImport.is(command)) {
            return applyImport(BeanImport.decode(command), context);
        }
        CommandTable.Call call =
                checkedCall != null && command == checked ? checkedCall : table.decode(command, context.index());
        checked = null;
        checkedCall = null;
        state.addApplied(call.command().number(), call.command().name());
        lastCommand = call.command().name();
        WriteMethod method = call.command().method();
        @Nullable Object[] arguments = call.arguments();
        if (method.takesContext()) {
            arguments[arguments.length - 1] = context;
        }
        if (observer != null) {
            observer.beforeApply(call.command().bean());
        }
        Rollback undo = method.rollback() ? state.newRollback() : null;
        rollback = undo;
        rolledBack = false;
        try {
            byte[] result = invoke(call.command().bean(), method, arguments, context);
            if (undo != null && ResultCodec.isFailure(result)) {
                rolledBack = true;
                undo.restore();
            } else {
                context.release(events);
            }
            return result;
        } finally {
            rollback = null;
        }
    }

    private byte[] applyImport(BeanImport lines, ApplyContext context) {
        ReplicatedBean<?> bean = lines.target(beans);
        lastCommand = bean.name() + "." + BeanImport.ID;
        rolledBack = false;
        beforeLoad();
        events.addMissed(context.index());
        return lines.apply(bean, plain.of(bean), state);
    }

    /** Decodes a command on any thread, and throws what that throws. */
    private void checkReadable(byte[] command) {
        if (BeanImport.is(command)) {
            BeanImport lines = BeanImport.decode(command);
            var _ = lines.convert(state.fieldsOf(lines.target(beans)));
        } else {
            var _ = table.decode(command, 0);
        }
    }

    @Override
    public boolean isImport(byte[] command) {
        return BeanImport.is(command);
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
                // Run the hook in the scope of a read, so that the router rejects writes.
                new ReplicaScope(node, bean.group(), null, state.lastTime())
                        .run(() -> hook.invoker().invoke(plain.of(bean), arguments));
            } catch (Throwable e) {
                throw new IllegalStateException(hook.where() + " failed: " + e, e);
            }
        }
        buffers.onBatchApplied();
        events.flush(last);
    }

    /** Names the writes that can start work, and those that store nothing. Call it before the node starts. */
    public void classify(Set<Method> starting, Set<Method> notStoring) {
        startingWork = table.numbers(starting);
        storingNothing = table.numbers(notStoring);
    }

    @Override
    public boolean storesNothing(byte[] command) {
        return storingNothing.contains(number(command));
    }

    @Override
    public boolean startsWork(byte[] command) {
        return startingWork.contains(number(command));
    }

    @Override
    public boolean startsAnyWork() {
        return !startingWork.isEmpty();
    }

    @Override
    public boolean hasRolledBack() {
        return rolledBack;
    }

    /** Sets the observer of the writes. Call it before the node starts. */
    public void observeWith(@Nullable CallObserver calls) {
        observer = calls;
    }

    /** Returns the observer, or null in production. */
    public @Nullable CallObserver observer() {
        return observer;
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
        ReplicaScope turn = new ReplicaScope(node, context.group(), context, state.lastTime());
        try {
            beforeWrite(bean);
            Object returned = turn.run(() -> method.invoker().invoke(target, arguments));
            if (observer != null) {
                observer.onApplied(bean, method, returned, state);
            }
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
        ZonedTimes.rethrowIfZoneIsUnknown(exception);
        if (!events.isReplayed(context.index(), context.term())) {
            // Only for new entries: versions before shard level 4 may have returned such an error as the result, and a
            // replay must match.
            ResultCodec.rethrowLocalError(exception);
        }
        byte[] outcome = ResultCodec.failure(method, exception);
        FailureDetails details = FailureDetails.of(exception, BeanMethod.Invoker.class, method.failures());
        boolean copies = details != null && !details.own() && ResultCodec.needsCopy(method, outcome);
        recent.add(context.index(), outcome, details, copies ? exceptions.of(exception) : null);
        return outcome;
    }

    /** Returns the exceptions behind the latest results. */
    public RecentFailures recentFailures() {
        return recent;
    }

    /**
     * Returns the id under which to log a write. A standby may have to use a former one. Thread-safe.
     */
    public String idOf(ReplicatedBean<?> bean, WriteMethod method) {
        CodeOutline offered = active;
        if (offered == null || method.formerly().isEmpty()) {
            return method.id();
        }
        return Stream.concat(Stream.of(method.id()), method.formerly().stream())
                .filter(id -> offered.offers(bean.name() + "." + id))
                .findFirst()
                .orElse(method.id());
    }

    /** Returns the problems of the initial state that stop the creation of a cluster. Call it before any write. */
    public List<String> hazards() {
        return state.hazards();
    }

    /** Log time of the last applied entry. */
    public Instant lastTime() {
        return state.lastTime();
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
        return state.hasApplied(number);
    }

    @Override
    public long digest() {
        return state.digest(ObjectState::digest);
    }

    @Override
    public OptionalLong boundedDigest() {
        return OptionalLong.of(state.digest(ObjectState::boundedDigest));
    }

    @Override
    public boolean isHashedLater() {
        return beans.stream().anyMatch(bean -> bean.state().isHashedLater(plain.of(bean)));
    }

    @Override
    public LongSupplier freezeDigest() {
        return state.freezeDigest();
    }

    @Override
    public List<StateObject> stateObjects() {
        return beans.stream()
                .map(bean -> new StateObject(
                        bean.name(),
                        bean.state(),
                        plain.of(bean),
                        () -> JsonWrites.of(bean),
                        state.fieldsOf(bean),
                        state.migrationOf(bean),
                        BeanImport.importerOf(bean)))
                .toList();
    }

    @Override
    public SortedMap<String, Long> digests() {
        return state.digests();
    }

    @Override
    public String describe(byte[] command) {
        return CommandTable.name(command);
    }

    @Override
    public Rewindable.Call callOf(byte[] command) {
        String[] names = CommandTable.name(command).split("[.(]", 3);
        return new Rewindable.Call(names[0], names[1], excerpt -> {
            if (BeanImport.is(command)) {
                BeanImport lines = BeanImport.decode(command);
                return new TreeMap<>(
                        Map.of("field", lines.field(), "lines", lines.lines().size()));
            }
            CommandTable.Call call = table.decode(command, 0);
            return ArgumentSearch.view(excerpt, call.command().method().arguments(), call.arguments());
        });
    }

    @Override
    public boolean awaitsMigration() {
        return state.awaitsMigration();
    }

    /** Sets what makes the copies for a rewind. Call it before the node starts. */
    public void copyWith(Consumer<Consumer<CommandHandler>> factory) {
        copies = factory;
    }

    @Override
    public void withCopy(Consumer<CommandHandler> use) {
        copies.accept(use);
    }

    @Override
    public List<String> secrets(byte[] command) {
        if (BeanImport.is(command)) {
            return List.of();
        }
        CommandTable.Call call = table.decode(command, 0);
        var codec = call.command().method().arguments();
        return JsonValues.secrets(codec, codec.encode(call.arguments()));
    }

    @Override
    public @Nullable String showCommand(byte[] command) {
        if (BeanImport.is(command)) {
            return Excerpt.json(Map.of(describe(command), Map.of()));
        }
        CommandTable.Call call = table.decode(command, 0);
        return Excerpt.json(Map.of(
                call.command().name(),
                Excerpt.ofArguments(call.command().method().arguments(), call.arguments())));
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
        out.readBack(true);
        state.write(out);
        out.flush();
    }

    @Override
    public @Nullable StateWriter freeze() {
        return Frozen.of(state::write);
    }

    @Override
    public void load(InputStream from) {
        if (tainted != null) {
            throw new IllegalStateException(tainted + ". Restart this node");
        }
        beforeLoad();
        boolean unused = state.isUnused();
        state.load(from);
        if (!unused || !state.isUnused()) {
            events.loaded();
        }
    }

    private void beforeLoad() {
        if (observer != null && !beans.isEmpty()) {
            observer.forget(beans.getFirst().group());
        }
    }

    @Override
    public long release() {
        long sum = 0;
        for (ReplicatedBean<?> bean : beans) {
            long ofClasses = ReleaseFingerprint.of(bean.javaClass());
            sum = 31 * sum + ofClasses + bean.state().digestRevision();
        }
        return sum;
    }

    @Override
    public String lastCommand() {
        return lastCommand;
    }

    @Override
    public HandlerTraits traits() {
        return traits;
    }

    /** The beans' part in a switch between releases. */
    private final class Code implements ApplicationCode {
        private final BeanCode classes;
        private final RemoteReads reads;

        Code(BeanCode classes, RemoteReads reads) {
            this.classes = classes;
            this.reads = reads;
        }

        @Override
        public long fingerprint() {
            return classes.fingerprint();
        }

        @Override
        public List<Long> formerFingerprints() {
            return List.of(classes.formerFingerprint());
        }

        @Override
        public Set<String> unchangedSince(CodeOutline recorded, long fingerprint) {
            return classes.unchangedSince(recorded, fingerprint);
        }

        @Override
        public long content() {
            return classes.content().hash();
        }

        @Override
        public long formerContent() {
            return classes.content().formerHash();
        }

        @Override
        public SortedMap<String, Long> files() {
            return classes.content().files();
        }

        @Override
        public @Nullable String version() {
            return classes.content().version();
        }

        @Override
        public @Nullable String unreadable() {
            return classes.content().unreadable();
        }

        @Override
        public @Nullable String migration() {
            return beans.stream()
                    .flatMap(bean -> bean.migrations().stream())
                    .map(Migration::where)
                    .findFirst()
                    .orElse(null);
        }

        @Override
        public FirstState firstState() {
            return state.firstState(() -> active);
        }

        @Override
        public void onActive(@Nullable CodeOutline outline) {
            active = outline;
        }

        @Override
        public @Nullable Precopy precopy() {
            return Precopy.of(state.plainStates());
        }

        @Override
        public Precopy.Loaded loadPrecopy(InputStream in) {
            beforeLoad();
            return Precopy.load(in, state.plainStates());
        }

        @Override
        public @Nullable String unknownPart(byte[] command) {
            try (Losses losses = Losses.record()) {
                if (BeanImport.is(command)) {
                    checkReadable(command);
                } else {
                    checkedCall = table.decode(command, 0);
                    // Arguments that hold a time or a random value are decoded again in the scope of their entry.
                    checked = ProbeScope.hasSuppliedValues() ? null : command;
                }
                return losses.names().isEmpty() ? null : String.join(", ", losses.names()) + " in " + describe(command);
            } catch (CommandRejectedException e) {
                // No build can have written these bytes, so they are rejected when they are applied.
                return null;
            } catch (IllegalStateException e) {
                if (MalformedValueException.isLocal(e)) {
                    throw e;
                }
                return describe(command)
                        + (e.getCause() == null
                                ? ""
                                : " with these arguments (" + e.getCause().getMessage() + ")");
            }
        }

        @Override
        public List<String> adopt(Load load, @Nullable ApplyContext context) throws IOException {
            beforeLoad();
            return state.adopt(load, context);
        }

        @Override
        public List<String> lostSizes() {
            return state.lostSizes();
        }

        @Override
        public byte @Nullable [] query(byte[] read) {
            return reads.run(read, state.lastTime());
        }

        @Override
        public boolean isFailure(byte[] result) {
            return ResultCodec.isFailure(result);
        }

        @Override
        public void discardReplay() {
            events.discardBatch();
            buffers.reset();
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
