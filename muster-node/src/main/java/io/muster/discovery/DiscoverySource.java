package io.muster.discovery;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.ClosedPort;
import io.muster.config.ClusterKeys;
import io.muster.duty.GuardedCalls;
import io.muster.spi.PeerDiscovery;
import io.muster.transport.PeerAddress;
import io.muster.transport.Resolver;
import io.muster.transport.TransportConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The configured source of a node's peer addresses. Each phase of the node polls it with its own {@link Discovery}. */
public final class DiscoverySource implements AutoCloseable {
    private static final String PREFIX = "muster.discovery.";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The maximum poll interval of file and multicast discovery. It is short because they put no load on a server. */
    private static final Duration LOCAL_PAUSE = Duration.ofSeconds(1);

    private final MusterConfig config;
    private final @Nullable PeerDiscovery source;
    private final GuardedCalls calls;

    /**
     * Selects the source of peer addresses from the configuration.
     *
     * @param context runs a task on the calling thread, in the application's context
     * @throws DeploymentRejectedException if the source cannot be used
     */
    public DiscoverySource(MusterConfig config, @Nullable PeerDiscovery custom, Executor context) {
        this.config = config;
        this.calls = new GuardedCalls("muster-discovery", TIMEOUT, context);
        this.source = choose(custom);
        Path file = config.peers().discoveryFile();
        if (file != null && ClosedPort.applies(config)) {
            try {
                remoteIn(file, PeerFile.read(file)).ifPresent(finding -> {
                    throw ClosedPort.refusal(finding);
                });
            } catch (IOException absentOrIncomplete) {
                // Each lookup checks the file again.
            }
        }
    }

    private static Optional<String> remoteIn(Path file, List<PeerAddress> addresses) {
        return addresses.stream()
                .map(PeerAddress::endpoint)
                .filter(ClosedPort::isRemote)
                .findFirst()
                .map(address -> file + " lists " + address);
    }

    private List<PeerAddress> read(Path file) throws IOException {
        List<PeerAddress> addresses = PeerFile.read(file);
        Optional<String> finding = ClosedPort.applies(config) ? remoteIn(file, addresses) : Optional.empty();
        if (finding.isPresent()) {
            throw new IOException(ClosedPort.message(finding.get()));
        }
        return addresses;
    }

    private @Nullable PeerDiscovery choose(@Nullable PeerDiscovery custom) {
        Optional<Boolean> usesCustom = config.get(ClusterKeys.DISCOVERY_CUSTOM);
        if (usesCustom.orElse(false)) {
            if (custom == null) {
                throw rejected("custom: is true, but there is no PeerDiscovery: provide one, or remove the key");
            }
            return custom;
        }
        // The configuration was checked without the bean, and may describe a cluster of one.
        if (custom != null && usesCustom.isEmpty()) {
            throw rejected(
                    "custom: is not set, but there is a PeerDiscovery: set true to use it, or false to ignore it");
        }
        Optional<String> srv = config.get(ClusterKeys.DISCOVERY_SRV);
        if (srv.isPresent()) {
            return new SrvDiscovery(
                    srv.get(), config.get(ClusterKeys.DISCOVERY_SRV_SERVER).orElse(""));
        }
        return config.get(ClusterKeys.DISCOVERY_MULTICAST).map(this::multicast).orElse(null);
    }

    private PeerDiscovery multicast(String text) {
        PeerAddress group =
                PeerAddress.parse("", text.matches(".*:\\d+") ? text : text + ":" + TransportConfig.DEFAULT_PORT);
        if (group == null || config.node().port() == 0) {
            throw rejected("multicast: needs a group such as 239.255.77.77:9993, and a muster.node.port other than 0");
        }
        try {
            return new MulticastDiscovery(
                    new InetSocketAddress(group.host(), group.port()),
                    config.node().host(),
                    config.get(ClusterKeys.DISCOVERY_MULTICAST_INTERFACE).orElse(""),
                    System::nanoTime);
        } catch (IOException e) {
            throw rejected("multicast: " + e.getMessage());
        }
    }

    private static DeploymentRejectedException rejected(String problem) {
        return new DeploymentRejectedException(List.of(NodeCodes.DISCOVERY_UNUSABLE + " " + PREFIX + problem));
    }

    /**
     * Creates a {@link Discovery} that polls the configured source of peer addresses, or returns null if no usable
     * source is configured.
     */
    public @Nullable Discovery open(Resolver resolver, Runnable whenAnswered) {
        Duration pause = config.peers().pollInterval();
        Duration local = pause.compareTo(LOCAL_PAUSE) < 0 ? pause : LOCAL_PAUSE;
        PeerDiscovery chosen = source;
        if (chosen != null) {
            return new Discovery(
                    "peers", () -> ask(chosen), chosen instanceof MulticastDiscovery ? local : pause, whenAnswered);
        }
        Path file = config.peers().discoveryFile();
        if (file != null) {
            return new Discovery(file.toString(), () -> read(file), local, whenAnswered);
        }
        String name = config.peers().discoveryDns();
        int port = config.node().port();
        // A port that the system chose says nothing about the ports of peers.
        return name == null || port == 0 ? null : Discovery.byName(name, port, pause, resolver, whenAnswered);
    }

    private List<PeerAddress> ask(PeerDiscovery chosen) throws IOException {
        try {
            return calls.call("", () -> addresses(chosen.discover(config.node())))
                    .join();
        } catch (CompletionException e) {
            throw new IOException(chosen.getClass().getSimpleName() + ": " + calls.describe(e), e);
        }
    }

    private static List<PeerAddress> addresses(Collection<String> found) throws IOException {
        List<PeerAddress> addresses = new ArrayList<>();
        for (String each : Objects.requireNonNull(found, "it returned null")) {
            addresses.add(PeerFile.address("element " + addresses.size(), String.valueOf(each)));
        }
        return addresses;
    }

    /** Closes the multicast socket, if any. A custom discovery is closed by the application. */
    @Override
    public void close() {
        if (source instanceof MulticastDiscovery multicast) {
            multicast.close();
        }
    }
}
