package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.codec.type.Losses;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.FirstState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of all replicated beans of one group, with its snapshot and its digest. It is changed under the group's
 * exclusive lock.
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
final class BeanGroupState {
    /** The version of the state's encoding. The oldest encoding begins with the log time instead of a version. */
    private static final int FORM = 2;
    /** The marker before the list of commands. It cannot be the name of a bean. */
    private static final String COMMANDS = "";

    private final CommandTable table;
    private final List<ReplicatedBean<?>> beans;
    private final ReplicaInstances plain;
    private final Migrations migrations;
    /** The state of each bean, by bean name. */
    private final SortedMap<String, BeanState> states = new TreeMap<>();
    /** Names of all commands that were ever applied, by number. */
    private final Map<Integer, String> applied = new ConcurrentHashMap<>();

    private Instant lastTime = Instant.EPOCH;
    /** Whether the state that is being loaded is another release's. */
    private boolean adopting;

    BeanGroupState(Object node, CommandTable table, List<ReplicatedBean<?>> beans, ReplicaInstances plain) {
        this.table = table;
        this.beans = beans;
        this.plain = plain;
        this.migrations = new Migrations(node, beans, plain);
        beans.forEach(bean -> states.put(bean.name(), BeanState.of(bean, plain.of(bean))));
    }

    List<String> hazards() {
        return states.values().stream()
                .flatMap(state -> state.hazard().stream())
                .toList();
    }

    Instant lastTime() {
        return lastTime;
    }

    void advanceTo(Instant time) {
        lastTime = time;
    }

    void addApplied(Integer number, String command) {
        applied.putIfAbsent(number, command);
    }

    /** Returns whether no write has been applied. */
    boolean isUnused() {
        return applied.isEmpty();
    }

    boolean hasApplied(int number) {
        return applied.containsKey(number);
    }

    FirstState firstState(Supplier<@Nullable CodeOutline> active) {
        return new BeanFirstState(beans, plain, states, active);
    }

    LiveState fieldsOf(ReplicatedBean<?> bean) {
        return Objects.requireNonNull(states.get(bean.name())).fields();
    }

    /** Gives the beans the caches and the derived data that they would have after a restart. */
    void onImported(ReplicatedBean<?> bean) {
        beans.forEach(plain::resetCaches);
        Objects.requireNonNull(states.get(bean.name())).restoreOwnParts();
    }

    int migrationOf(ReplicatedBean<?> bean) {
        return migrations.lastOf(bean);
    }

    boolean awaitsMigration() {
        return migrations.areDue();
    }

    Rollback newRollback() {
        return new Rollback(plain, states);
    }

    void write(Packer out) {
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

    /** Saves and reads back the fields as a snapshot does, without an output and without the beans' own methods. */
    void checkFields() {
        // A stream's buffer would be most of what the check of a small state allocates.
        Packer out = Packer.exploring(this);
        out.attach(null);
        out.readBack(true);
        List<LiveState> fields = states.values().stream().map(BeanState::fields).toList();
        LiveState.Survey survey = LiveState.forSnapshot(fields);
        fields.forEach(each -> survey.write(each, out));
    }

    void load(InputStream from) {
        Unpacker in = new Unpacker(from);
        // An application without replicated beans saves no bytes for its default group.
        boolean empty = in.isAtEnd();
        long form = empty ? FORM : in.integer();
        if (form != FORM) {
            throw new IllegalStateException("it has the form " + form + ", this version of muster-cdi reads " + FORM
                    + ". Deploy the version that wrote it");
        }
        lastTime = Instant.ofEpochMilli(empty ? 0 : in.integer());
        // Reset all beans, so that a bean that the snapshot lacks starts empty.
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
        if (adopting) {
            migrations.reportDroppedInput();
        } else {
            states.values().forEach(state -> state.checkNotMoved(states.values()));
        }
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

    /**
     * Returns each bean's fields by bean name. A bean with a {@code @Restore} method is omitted, because that method
     * could change a copy of the fields.
     */
    SortedMap<String, LiveState> plainStates() {
        SortedMap<String, LiveState> plainOnes = new TreeMap<>();
        beans.stream().filter(bean -> bean.own() == null).forEach(bean -> plainOnes.put(bean.name(), fieldsOf(bean)));
        return plainOnes;
    }

    /**
     * Loads the state of another release, and migrates it if there is a context. Returns the lost values.
     */
    List<String> adopt(ApplicationCode.Load load, @Nullable ApplyContext context) throws IOException {
        adopting = true;
        try (Losses losses = Losses.tolerate()) {
            load.run();
            if (context != null) {
                migrations.run(context);
            }
            return losses.names();
        } finally {
            adopting = false;
        }
    }

    List<String> lostSizes() {
        return states.values().stream()
                .flatMap(state -> state.fields().lostSizes().stream())
                .toList();
    }

    long digest(ToLongBiFunction<ObjectState, Object> ofBean) {
        long sum = 0;
        for (ReplicatedBean<?> bean : beans) {
            sum = then(sum, digest(bean, ofBean));
        }
        return sum;
    }

    private static long then(long sum, long ofBean) {
        return sum * 0x9e3779b97f4a7c15L + ofBean;
    }

    /** Returns a supplier that computes the digest of the current state, and may run on another thread. */
    LongSupplier freezeDigest() {
        List<LongSupplier> frozen = beans.stream()
                .map(bean -> bean.state().freezeDigest(plain.of(bean)))
                .toList();
        return () -> frozen.stream().mapToLong(LongSupplier::getAsLong).reduce(0, BeanGroupState::then);
    }

    SortedMap<String, Long> digests() {
        SortedMap<String, Long> byBean = new TreeMap<>();
        for (ReplicatedBean<?> bean : beans) {
            byBean.put(bean.name(), digest(bean, ObjectState::digest));
        }
        return byBean;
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
}
