package io.muster.transport;

import io.muster.raft.Message;
import io.muster.wire.Call;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameKind;
import io.muster.wire.FrameLimits;
import io.muster.wire.Greeting;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import io.muster.wire.LinkFrames;
import io.muster.wire.WireVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A raw socket with which a test plays a port scanner, a hung peer or a node. */
final class RawClient implements AutoCloseable {
    private final SocketChannel channel;
    private final ByteBuffer in = ByteBuffer.allocate(1 << 20);
    private boolean ended;
    private long bytesReceived;

    private RawClient(SocketChannel channel) {
        this.channel = channel;
    }

    /** Connects to a member. The operating system accepts the connection, so the member need not poll. */
    static RawClient connect(LoopbackTransports.Member to) {
        return connect(to, 0);
    }

    /** Connects to a member with the given receive buffer size, or the default for 0. */
    static RawClient connect(LoopbackTransports.Member to, int receiveBuffer) {
        try {
            SocketChannel channel = SocketChannel.open();
            if (receiveBuffer > 0) {
                channel.setOption(StandardSocketOptions.SO_RCVBUF, receiveBuffer);
            }
            channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), to.transport.port()));
            channel.configureBlocking(false);
            return new RawClient(channel);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a valid greeting for this cluster. */
    static Greeting greeting(String nodeId) {
        return Greeting.of(nodeId).cluster(LoopbackTransports.CLUSTER);
    }

    static Hello hello(String nodeId, int lane, long incarnation) {
        return greeting(nodeId).lane(lane).incarnation(incarnation).hello();
    }

    /** Connects and sends a hello without waiting for the response. */
    static RawClient join(LoopbackTransports.Member to, Hello hello) {
        return connect(to).magic().say(HelloCodec.encode(hello, FrameKind.HELLO));
    }

    RawClient magic() {
        return say(ByteBuffer.allocate(8).putLong(0, WireVersion.MAGIC));
    }

    RawClient say(String text) {
        return say(ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    RawClient say(Message message) {
        ByteBuffer frame = ByteBuffer.allocate(FrameCodec.sizeOf(message));
        FrameCodec.encode(message, frame);
        return say(frame.flip());
    }

    RawClient say(Call call) {
        ByteBuffer frame = ByteBuffer.allocate(FrameCodec.sizeOf(call));
        FrameCodec.encode(call, frame);
        return say(frame.flip());
    }

    /** Writes all bytes, which must fit the socket's buffer. */
    RawClient say(ByteBuffer bytes) {
        try {
            int more = 1000;
            while (bytes.hasRemaining() && more-- > 0) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            ended = true;
        }
        return this;
    }

    /** Reads the available bytes, and returns whether the other side has closed the connection. */
    boolean isEnded() {
        listen();
        return ended;
    }

    /** Reads the available bytes, and returns the number of bytes received since the connection was opened. */
    long bytesReceived() {
        listen();
        return bytesReceived;
    }

    private void listen() {
        try {
            int read = 1;
            while (!ended && read > 0) {
                if (!in.hasRemaining()) {
                    in.clear();
                }
                read = channel.read(in);
                ended = read < 0;
                bytesReceived += Math.max(0, read);
            }
        } catch (IOException e) {
            ended = true;
        }
    }

    /** Returns the kinds of the frames received so far. */
    List<FrameKind> kinds() {
        List<FrameKind> kinds = new ArrayList<>();
        frames().forEach(frame -> kinds.add(FrameCodec.kindOf(frame)));
        return kinds;
    }

    /** Returns whether a frame of the given kind has been received. */
    boolean heard(FrameKind kind) {
        listen();
        return kinds().contains(kind);
    }

    /** Returns the received goodbye, or a goodbye with code 0 if there was none. */
    LinkFrames.Goodbye goodbye() {
        for (ByteBuffer frame : frames()) {
            if (FrameCodec.kindOf(frame) == FrameKind.GOODBYE) {
                return LinkFrames.goodbye(frame, FrameLimits.DEFAULT);
            }
        }
        return new LinkFrames.Goodbye(0, "");
    }

    private List<ByteBuffer> frames() {
        List<ByteBuffer> frames = new ArrayList<>();
        ByteBuffer heard = in.duplicate().flip();
        if (heard.remaining() < WireVersion.MAGIC_BYTES) {
            return frames;
        }
        heard.getLong();
        while (heard.remaining() > 4 && heard.remaining() >= 4 + heard.getInt(heard.position())) {
            int total = 4 + heard.getInt(heard.position());
            frames.add(heard.slice(heard.position(), total));
            heard.position(heard.position() + total);
        }
        return frames;
    }

    /** Closes with a reset instead of an end of stream. */
    void reset() {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        close();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
