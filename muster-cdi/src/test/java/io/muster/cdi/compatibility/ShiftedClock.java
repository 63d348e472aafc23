package io.muster.cdi.compatibility;

import io.muster.Backup;
import io.muster.DataDirectory;
import io.muster.MusterConfig;
import io.muster.StateMachine;
import io.muster.node.RuntimeFactory;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.CommandHandler;
import io.muster.spi.NodeFactory;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Starts real nodes with a time of day that the test sets, so that recorded data never outlives its retention. The
 * factory is chosen only between {@link #set} and {@link #reset}.
 */
public final class ShiftedClock implements NodeFactory {
    private static volatile Duration offset = Duration.ZERO;

    private final NodeFactory runtime = new RuntimeFactory(new NodeEnvironment() {
        @Override
        public InstantSource clock() {
            return () -> Instant.now().plus(offset);
        }
    });

    /** Moves the clocks of all nodes to this time, from which they keep running. */
    static void set(Instant now) {
        offset = Duration.between(Instant.now(), now);
    }

    static void reset() {
        offset = Duration.ZERO;
    }

    @Override
    public int priority() {
        return offset.isZero() ? Integer.MIN_VALUE : Integer.MAX_VALUE;
    }

    @Override
    public CommandHandler typed(StateMachine<?, ?> machine) {
        return runtime.typed(machine);
    }

    @Override
    public RunningNode start(
            MusterConfig config,
            Map<String, CommandHandler> groups,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            Storage storage,
            PeerExtensions peers) {
        return runtime.start(config, groups, kinds, schema, storage, peers);
    }

    @Override
    public DataDirectory data(Path directory, Storage storage) {
        return runtime.data(directory, storage);
    }

    @Override
    public Optional<String> storedNodeId(Path directory) {
        return runtime.storedNodeId(directory);
    }

    @Override
    public Backup verify(InputStream in) {
        return runtime.verify(in);
    }

    @Override
    public Backup verify(InputStream in, Path keyFile) {
        return runtime.verify(in, keyFile);
    }
}
