package io.muster.wire;

/** Builds a valid hello, whose fields a test can change. */
public final class Greeting {
    private final String nodeId;
    private int versionMin = WireVersion.MIN;
    private int versionMax = WireVersion.MAX;
    private ClusterId cluster = ClusterId.UNKNOWN;
    private String clusterName = "test";
    private long incarnation = 1;
    private int lane = Hello.CONTROL;
    private String expects = "";
    private int format = FormatNumber.CURRENT;
    private long schema;

    private Greeting(String nodeId) {
        this.nodeId = nodeId;
    }

    public static Greeting of(String nodeId) {
        return new Greeting(nodeId);
    }

    public Greeting versions(int oldest, int newest) {
        versionMin = oldest;
        versionMax = newest;
        return this;
    }

    public Greeting cluster(ClusterId id) {
        cluster = id;
        return this;
    }

    public Greeting clusterName(String name) {
        clusterName = name;
        return this;
    }

    public Greeting incarnation(long number) {
        incarnation = number;
        return this;
    }

    public Greeting lane(int which) {
        lane = which;
        return this;
    }

    public Greeting expects(String otherId) {
        expects = otherId;
        return this;
    }

    public Greeting schema(long fingerprint) {
        schema = fingerprint;
        return this;
    }

    public Greeting format(int number) {
        format = number;
        return this;
    }

    /** Returns the hello, to which {@code Hellos.with} adds a {@link HandshakeInfo}. */
    public Hello hello() {
        return new Hello(
                versionMin,
                versionMax,
                cluster,
                clusterName,
                nodeId,
                NodeKey.of(nodeId),
                incarnation,
                lane,
                expects,
                FrameLimits.FRAME_BYTES_MAX,
                8 << 20,
                300,
                3000,
                schema,
                format,
                HandshakeInfo.NONE);
    }
}
