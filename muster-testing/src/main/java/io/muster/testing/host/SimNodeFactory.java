package io.muster.testing.host;

import io.muster.Backup;
import io.muster.DataDirectory;
import io.muster.MusterConfig;
import io.muster.StateMachine;
import io.muster.node.RuntimeFactory;
import io.muster.spi.CommandHandler;
import io.muster.spi.NodeFactory;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A node factory that starts a simulated node when the calling thread is booting an application on a simulated machine.
 * Otherwise it defers to the production runtime. {@link java.util.ServiceLoader} finds it, and its priority puts it
 * before the production factory.
 */
public final class SimNodeFactory implements NodeFactory {
    private static final int BEFORE_PRODUCTION = 100;
    private static final ScopedValue<Starter> MACHINE = ScopedValue.newInstance();

    private final NodeFactory production = new RuntimeFactory();

    /** Creates the factory; called by {@link java.util.ServiceLoader}. */
    public SimNodeFactory() {}

    /** Starts a node on a simulated machine. */
    interface Starter {
        RunningNode start(MusterConfig config, Map<String, CommandHandler> groups, long schema);
    }

    /**
     * Runs {@code boot} and returns its result. Any node that the calling thread starts meanwhile is created by {@code
     * machine}, so that it runs in the simulator.
     */
    static <T> T on(Starter machine, Supplier<T> boot) {
        return ScopedValue.where(MACHINE, machine).call(boot::get);
    }

    @Override
    public int priority() {
        return BEFORE_PRODUCTION;
    }

    @Override
    public CommandHandler typed(StateMachine<?, ?> machine) {
        return production.typed(machine);
    }

    @Override
    public RunningNode start(
            MusterConfig config,
            Map<String, CommandHandler> groups,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            Storage storage,
            PeerExtensions peers) {
        // A simulated disk replaces any custom storage, because only it can lose and tear writes reproducibly.
        return MACHINE.isBound()
                ? MACHINE.get().start(config, groups, schema)
                : production.start(config, groups, kinds, schema, storage, peers);
    }

    @Override
    public DataDirectory data(Path directory, Storage storage) {
        return production.data(directory, storage);
    }

    @Override
    public Optional<String> storedNodeId(Path directory) {
        return production.storedNodeId(directory);
    }

    @Override
    public Backup verify(InputStream in) {
        return production.verify(in);
    }

    @Override
    public Backup verify(InputStream in, Path keyFile) {
        return production.verify(in, keyFile);
    }
}
