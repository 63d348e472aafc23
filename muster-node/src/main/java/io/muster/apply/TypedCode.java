package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.codec.Losses;
import io.muster.codec.MalformedValueException;
import io.muster.codec.TypeCodec;
import io.muster.codec.Unpacker;
import io.muster.release.ApplicationCode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The code of a {@link StateMachine} that names its release. Its queries are lambdas, so none can be sent. */
record TypedCode(Class<?> machine, String name, TypeCodec<Object> commands) implements ApplicationCode {

    @Override
    public long fingerprint() {
        return Fingerprint.then(ReleaseFingerprint.of(machine), Fingerprint.of(name));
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
    public List<String> adopt(Load load, ApplyContext context) throws IOException {
        try (Losses losses = Losses.tolerate()) {
            load.run();
            return losses.names();
        }
    }

    @Override
    public byte @Nullable [] query(byte[] read) {
        return null;
    }

    @Override
    public void passed(long index, boolean notifies) {
        // Subscribers get a reset when this node becomes a replica.
    }
}
