package io.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.MusterConfig;
import io.muster.spi.PeerDiscovery;
import io.muster.transport.PeerAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes on the local network. Each lookup announces this node and reads what has arrived, so no
 * thread listens in between. An announcement is the text {@code muster1 PORT CLUSTER}; the host is its sender.
 */
final class MulticastDiscovery implements PeerDiscovery, AutoCloseable {
    /** How long to listen before reporting any peers. With a partial list, some nodes could form a second cluster. */
    private static final long LISTEN_NANOS = Duration.ofMillis(2_500).toNanos();

    private static final long FORGET_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int PACKETS_MAX = 2_048;
    private static final int PACKET_BYTES = 1_200;
    private static final Pattern ANNOUNCEMENT = Pattern.compile("muster1 (\\d{1,5}) (.*)");

    private final InetSocketAddress group;
    private final InetAddress host;
    private final @Nullable NetworkInterface device;
    private final LongSupplier nanoClock;
    private final Map<String, Long> heard = new TreeMap<>();
    private volatile @Nullable MulticastSocket receiver;
    private volatile boolean closed;
    private long joinedAt;

    /**
     * Creates a discovery for a multicast group and validates its addresses, without opening a socket. If {@code
     * interfaceName} is empty, the network interface is chosen from {@code nodeHost}.
     */
    MulticastDiscovery(InetSocketAddress group, String nodeHost, String interfaceName, LongSupplier nanoClock)
            throws IOException {
        this.group = group;
        this.nanoClock = nanoClock;
        this.host = InetAddress.getByName(nodeHost);
        if (group.isUnresolved() || !group.getAddress().isMulticastAddress()) {
            throw new IOException(group.getHostString() + " is not a multicast group: use one such as 239.255.77.77");
        }
        if (!host.isAnyLocalAddress()
                && host.getAddress().length != group.getAddress().getAddress().length) {
            throw new IOException("the group and muster.node.host differ in their IP version: change one of them");
        }
        InetAddress local = host.isLoopbackAddress() ? InetAddress.getLoopbackAddress() : host;
        this.device = interfaceName.isEmpty()
                ? NetworkInterface.getByInetAddress(local)
                : NetworkInterface.getByName(interfaceName);
        if (device == null && !interfaceName.isEmpty()) {
            throw new IOException("there is no interface '" + interfaceName
                    + "': set muster.discovery.multicast-interface" + " to one of "
                    + NetworkInterface.networkInterfaces()
                            .map(NetworkInterface::getName)
                            .toList());
        }
    }

    @Override
    public synchronized List<String> discover(MusterConfig.Node self) throws IOException {
        long now = nanoClock.getAsLong();
        try {
            MulticastSocket socket = join(now);
            announce(self);
            heard.values().removeIf(at -> now - at > FORGET_NANOS);
            int packets = 0;
            while (packets < PACKETS_MAX && receive(socket, self.clusterName(), now)) {
                packets++;
            }
        } catch (IOException e) {
            leave();
            throw new IOException("cannot use the group (" + e + "): check muster.discovery.multicast-interface", e);
        }
        return now - joinedAt < LISTEN_NANOS ? List.of() : List.copyOf(heard.keySet());
    }

    private MulticastSocket join(long now) throws IOException {
        MulticastSocket socket = receiver;
        if (socket == null) {
            // Binding the group keeps other datagrams out, but Windows binds only local addresses.
            boolean windows = System.getProperty("os.name").startsWith("Windows");
            socket = windows || group.getAddress() instanceof Inet6Address
                    ? new MulticastSocket(group.getPort())
                    : new MulticastSocket(group);
            receiver = socket;
            if (closed) {
                throw new IOException("the node has stopped");
            }
            socket.setSoTimeout(1);
            socket.joinGroup(group, device);
            joinedAt = now;
        }
        return socket;
    }

    private void announce(MusterConfig.Node self) throws IOException {
        byte[] text = ("muster1 " + self.port() + " " + self.clusterName()).getBytes(UTF_8);
        try (MulticastSocket sender = new MulticastSocket(new InetSocketAddress(host, 0))) {
            if (device != null) {
                sender.setNetworkInterface(device);
            }
            sender.setTimeToLive(1);
            sender.send(new DatagramPacket(text, text.length, group));
        }
    }

    private boolean receive(MulticastSocket socket, String cluster, long now) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[PACKET_BYTES], PACKET_BYTES);
        try {
            socket.receive(packet);
        } catch (SocketTimeoutException e) {
            return false;
        }
        Matcher text = ANNOUNCEMENT.matcher(new String(packet.getData(), 0, packet.getLength(), UTF_8));
        PeerAddress address = text.matches() && text.group(2).equals(cluster)
                ? PeerAddress.parse("", packet.getAddress().getHostAddress() + ":" + text.group(1))
                : null;
        if (address != null && (heard.size() < Discovery.ADDRESSES_MAX || heard.containsKey(address.endpoint()))) {
            heard.put(address.endpoint(), now);
        }
        return true;
    }

    private void leave() {
        MulticastSocket socket = receiver;
        receiver = null;
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        leave();
    }
}
