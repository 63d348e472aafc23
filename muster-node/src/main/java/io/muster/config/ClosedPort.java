package io.muster.config;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codes.ConfigCodes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule that a node without credentials talks only to its own machine, unless {@code muster.tls.mode} is {@code
 * off}. It judges the text of an address, so that a refused node has looked up no name.
 */
public final class ClosedPort {
    private ClosedPort() {}

    /** Returns whether a node must stay on loopback. */
    public static boolean applies(MusterConfig config) {
        return config.get(SecurityKeys.TLS_MODE).equals("auto")
                && Stream.of(
                                SecurityKeys.SECRET,
                                SecurityKeys.SECRET_FILE,
                                SecurityKeys.TLS_CERTIFICATE,
                                SecurityKeys.TLS_KEYSTORE)
                        .allMatch(key -> config.get(key).isEmpty());
    }

    /** Returns whether a {@code host:port} may belong to another machine. */
    public static boolean isRemote(String address) {
        return !ConfigText.loopback(hostOf(address));
    }

    /** Returns the host of a {@code host:port}, without brackets. */
    public static String hostOf(String address) {
        return address.replaceAll("^\\[|]?:\\d+$", "");
    }

    /**
     * Checks the addresses in the configuration of a node that must stay on loopback.
     *
     * @throws DeploymentRejectedException if one may belong to another machine
     */
    public static void check(MusterConfig config) {
        if (!ConfigText.loopback(config.node().host())) {
            throw refusal("muster.node.host is " + config.node().host());
        }
        for (MusterConfig.Peer peer : config.peers().list()) {
            if (!ConfigText.loopback(peer.host())) {
                throw refusal("muster.peers lists " + peer.address());
            }
        }
        if (isRemote(config.node().advertise())) {
            throw refusal("muster.node.advertise is " + config.node().advertise());
        }
        // Only a lookup could tell where these sources point, and a later one may differ.
        boolean byName = Optional.ofNullable(config.peers().discoveryDns())
                .filter(name -> !ConfigText.loopback(name))
                .isPresent();
        if (byName
                || config.get(ClusterKeys.DISCOVERY_SRV).isPresent()
                || config.get(ClusterKeys.DISCOVERY_MULTICAST).isPresent()
                || config.get(ClusterKeys.DISCOVERY_CUSTOM).orElse(false)) {
            throw refusal("muster.discovery can find other machines");
        }
    }

    /** Returns the failure of a start. {@code finding} names what points to another machine. */
    public static DeploymentRejectedException refusal(String finding) {
        return new DeploymentRejectedException(List.of(message(finding)));
    }

    /** Returns a finding with its code and its remedies. */
    public static String message(String finding) {
        return ConfigCodes.PORT_CLOSED + " " + finding + ", but a node without credentials stays on loopback, because"
                + " any process that reaches its port could join and read all state. Create a secret with"
                + " '(umask 077; openssl rand -hex 32 > /etc/muster/secret)', copy it to all nodes and clients, and set"
                + " muster.auth.secret-file=/etc/muster/secret. In a cluster that runs without TLS, also set"
                + " muster.tls.mode=optional until all have it. If a service mesh protects the port, set"
                + " muster.tls.mode=off instead";
    }
}
