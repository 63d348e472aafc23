package io.muster.spi;

import io.muster.Backup;
import io.muster.DataDirectory;
import io.muster.MusterConfig;
import io.muster.StateMachine;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/** Creates running nodes. It is loaded with {@link java.util.ServiceLoader}, so the API does not import the runtime. */
public interface NodeFactory {
    /**
     * {@return the factory with the highest priority on the class path}
     *
     * @throws IllegalStateException if there is none
     */
    static NodeFactory installed() {
        return ServiceLoader.load(NodeFactory.class, NodeFactory.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .max(Comparator.comparingInt(NodeFactory::priority))
                .orElseThrow(() ->
                        new IllegalStateException("no runtime found: META-INF/services/" + NodeFactory.class.getName()
                                + " is missing from the class path; if jars were merged, merge service files too"));
    }

    /**
     * Returns this factory's priority; the highest on the class path is used. The production runtime has priority 0. A
     * factory that overrides it, such as the simulator's, returns more and delegates the nodes that it does not handle.
     *
     * @return 0 unless overridden
     */
    default int priority() {
        return 0;
    }

    /**
     * Adapts a state machine to the {@code CommandHandler} interface, which works with encoded commands and results. A
     * group that uses the adapter accepts commands as Java objects.
     *
     * @param machine the state machine, whose class declares the command and result types
     * @return the handler
     * @throws IllegalArgumentException if the types cannot be found or encoded, with the reason
     */
    CommandHandler typed(StateMachine<?, ?> machine);

    /**
     * Applies the codec settings of a configuration. Call it before {@link #typed}, which builds the codecs.
     *
     * @param config the validated configuration
     */
    default void prepare(MusterConfig config) {}

    /**
     * Starts a node: opens its data directory, log and port and starts its threads, without waiting for a leader. State
     * machines apply commands with the calling thread's context class loader.
     *
     * @param config the validated configuration
     * @param groups the state machine of each Raft group, by group name; at least one. The groups keep the map's order
     * @param kinds the state machine factories for groups created at run time, by type name; empty to disable such
     *     groups
     * @param schema fingerprint of all commands that this build can apply, 0 if there is none
     * @param storage the storage of the node
     * @param peers the authenticators and the discovery
     * @return the node
     * @throws io.muster.MusterException if the node cannot start: the port is in use, the directory is locked or
     *     belongs to another node, or the log is damaged
     */
    RunningNode start(
            MusterConfig config,
            Map<String, CommandHandler> groups,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            Storage storage,
            PeerExtensions peers);

    /**
     * {@return the offline tools for the data directory of a stopped node}
     *
     * @param directory the data directory, which this method does not read
     * @param storage the storage that the application uses
     */
    DataDirectory data(Path directory, Storage storage);

    /**
     * {@return the id of the node that a data directory belongs to; empty if it has none that can be read}
     *
     * @param directory an existing data directory, which this method does not change
     */
    Optional<String> storedNodeId(Path directory);

    /**
     * Verifies a backup; this implements {@link Backup#verify}.
     *
     * @param in the backup
     * @return its description
     */
    Backup verify(InputStream in);

    /**
     * Verifies a backup that may be encrypted; this implements {@link Backup#verify(InputStream, Path)}.
     *
     * @param in the backup
     * @param keyFile the file that holds the decryption keys
     * @return the description of the backup
     */
    Backup verify(InputStream in, Path keyFile);
}
