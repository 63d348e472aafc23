package io.muster.apply.typed;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.apply.entry.Fingerprint;
import io.muster.bytecode.ApplicationContent;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.Precopy;
import io.muster.codec.type.Losses;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.HookBuffers;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The application code of a {@link StateMachine} that declares a {@code codeVersion()}. */
record TypedCode(
        Class<?> machine,
        String name,
        TypeCodec<Object> commands,
        MachineState state,
        HookBuffers buffers,
        AtomicReference<@Nullable ApplicationContent> scanned)
        implements ApplicationCode {

    TypedCode(Class<?> machine, String name, TypeCodec<Object> commands, MachineState state, HookBuffers buffers) {
        this(machine, name, commands, state, buffers, new AtomicReference<>());
    }

    /** Returns the application's files. Only the first call walks the code. */
    private ApplicationContent application() {
        ApplicationContent content = scanned.get();
        if (content == null) {
            content = ApplicationContent.ofMachine(machine);
            scanned.set(content);
        }
        return content;
    }

    @Override
    public long fingerprint() {
        return Digests.then(ReleaseFingerprint.of(machine), Fingerprint.of(name));
    }

    @Override
    public List<Long> formerFingerprints() {
        return ReleaseFingerprint.former(machine).stream()
                .map(classes -> Digests.then(classes, Fingerprint.of(name)))
                .toList();
    }

    @Override
    public OptionalLong fingerprintIn(CodeOutline recorded) {
        // Taking out the same codeVersion() leaves a checksum of 32 bits.
        boolean sameVersion = Fingerprint.before(recorded.reachOf(""), Fingerprint.of(name)) >>> Integer.SIZE == 0;
        return sameVersion && application().unreadable() == null
                ? OptionalLong.of(recorded.reachOf(""))
                : OptionalLong.empty();
    }

    @Override
    public Set<String> unchangedSince(CodeOutline recorded, long fingerprint) {
        return formerFingerprints().contains(recorded.reachOf("")) ? Set.of("") : Set.of();
    }

    @Override
    public long content() {
        return application().hash();
    }

    @Override
    public long formerContent() {
        return application().formerHash();
    }

    @Override
    public SortedMap<String, Long> files() {
        return application().files();
    }

    @Override
    public @Nullable String version() {
        return application().version();
    }

    /** Returns the outline of any state machine. Its {@code codeVersion()} says whether its commands have changed. */
    static CodeOutline outline(
            StateMachine<?, ?> machine, TypeCodec<?> commands, @Nullable TypeCodec<?> results, MachineState state) {
        SortedMap<String, List<TypeCodec<?>>> calls = new TreeMap<>(Map.of("the command", List.of(commands)));
        if (results != null) {
            calls.put("the result", List.of(results));
        }
        String version = machine.codeVersion();
        long reach =
                version == null ? 0 : Digests.then(ReleaseFingerprint.of(machine.getClass()), Fingerprint.of(version));
        StoredTypes stored = StoredTypes.of(
                state instanceof MachineState.ByFields saved ? saved.fields().places("the field ") : new TreeMap<>());
        return new CodeOutline(
                stored,
                StoredTypes.of(calls),
                StoredTypes.of(new TreeMap<>()),
                new TreeMap<>(Map.of("", new CodeOutline.Operation(true, "", 0, reach, List.of(), List.of()))),
                CodeOutline.derivedIn(stored));
    }

    @Override
    public @Nullable String unknownPart(byte[] command) {
        try (Losses losses = Losses.record()) {
            commands.decode(command);
            return losses.names().isEmpty() ? null : String.join(", ", losses.names());
        } catch (MalformedValueException e) {
            if (MalformedValueException.isLocal(e) && Unpacker.wellFormed(command)) {
                throw e;
            }
            // Bytes that no build can have written are rejected when they are applied.
            return Unpacker.wellFormed(command) ? "this command (" + e.getMessage() + ")" : null;
        }
    }

    @Override
    public List<String> adopt(Load load, @Nullable ApplyContext context) throws IOException {
        try (Losses losses = Losses.tolerate()) {
            load.run();
            return losses.names();
        }
    }

    @Override
    public List<String> lostSizes() {
        return state instanceof MachineState.ByFields saved ? saved.state().lostSizes() : List.of();
    }

    @Override
    public @Nullable Precopy precopy() {
        return Precopy.of(fields());
    }

    @Override
    public Precopy.Loaded loadPrecopy(InputStream in) {
        return Precopy.load(in, fields());
    }

    private SortedMap<String, LiveState> fields() {
        return new TreeMap<>(state instanceof MachineState.ByFields saved ? Map.of("", saved.state()) : Map.of());
    }

    @Override
    public boolean isFailure(byte[] result) {
        return TypedResults.isFailure(result);
    }

    @Override
    public void discardReplay() {
        buffers.reset();
    }

    @Override
    public void passed(long index, boolean notifies) {
        // Nothing to do: subscribers get a reset when this node becomes a replica.
    }
}
