package io.muster.node;

import io.muster.Backup;
import io.muster.DataDirectory;
import io.muster.MusterConfig;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.Codecs;
import io.muster.config.FinalFields;
import io.muster.config.JdkModules;
import io.muster.log.IdentityFile;
import io.muster.log.LogFailedException;
import io.muster.log.ReadOnlyDevice;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.backup.format.BackupKeys;
import io.muster.node.storage.OfflineDataDirectory;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.CommandHandler;
import io.muster.spi.NodeFactory;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Creates nodes, by default on real files and sockets. Found by {@link java.util.ServiceLoader}. */
public final class RuntimeFactory implements NodeFactory {
    private final NodeEnvironment environment;

    /** Creates a factory that uses real files and sockets. Called by the service loader. */
    public RuntimeFactory() {
        this(NodeEnvironment.REAL);
    }

    /** Creates a factory whose nodes use the given environment, such as a simulation. */
    public RuntimeFactory(NodeEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void prepare(MusterConfig config) {
        JdkModules.require("a node", "java.management", "java.naming");
        FinalFields.requireSettable(MethodHandles.lookup());
        Codecs.configure(config);
    }

    @Override
    public CommandHandler typed(StateMachine<?, ?> machine) {
        return TypedStateMachine.of(machine);
    }

    @Override
    public RunningNode start(
            MusterConfig config,
            Map<String, CommandHandler> groups,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            Storage storage,
            PeerExtensions peers) {
        prepare(config);
        RunningNode node = new NodeAssembly(config, groups, kinds, schema, environment, storage, peers).start();
        // Skip the check in a simulation, where the node makes no progress while its caller waits.
        if (environment.equals(NodeEnvironment.REAL)) {
            StartCheck.await(node, groups.keySet(), environment);
        }
        return node;
    }

    @Override
    public DataDirectory data(Path directory, Storage storage) {
        return new OfflineDataDirectory(directory, storage, environment);
    }

    @Override
    public Optional<String> storedNodeId(Path directory) {
        try {
            return IdentityFile.peek(new ReadOnlyDevice(directory))
                    .map(identity -> identity.owner().nodeId());
        } catch (LogFailedException e) {
            // Ignore the failure: starting the node reads the identity again and reports it.
            return Optional.empty();
        }
    }

    @Override
    public Backup verify(InputStream in) {
        return BackupFormat.verify(in, OutputStream.nullOutputStream());
    }

    @Override
    public Backup verify(InputStream in, Path keyFile) {
        return BackupFormat.verify(in, BackupKeys.read(keyFile));
    }
}
