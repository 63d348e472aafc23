package io.muster.config;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.spi.ConfigKey;
import java.time.Duration;
import java.util.Optional;

/** The configuration keys for limits, calls, sessions, health and tracing. */
public final class RuntimeKeys {
    static final KeyDeclarations KEYS = new KeyDeclarations();
    private static final int IDEMPOTENCY_MAX_DEFAULT = 1_000_000;

    public static final ConfigKey<Integer> COMMAND_SIZE = KEYS.size("muster.limits.command-size", "1KiB", "16383KiB")
            .component(config -> config.limits().commandSize())
            .byDefault("8MiB")
            .describe("Maximum size of an encoded command. Larger ones are rejected before anything is appended.");

    public static final ConfigKey<Integer> FRAME_SIZE = KEYS.size("muster.limits.frame-size", "128KiB", "64MiB")
            .component(config -> config.limits().frameSize())
            .byDefault("64MiB")
            .describe("Maximum size of a network frame, checked before allocation. At least 64 KiB more than the"
                    + " command size.");

    public static final ConfigKey<Long> INFLIGHT_BYTES = KEYS.size("muster.limits.inflight-bytes", "64KiB", "1TiB")
            .component(config -> config.limits().inflightBytes())
            .computedDefault("the smaller of 64MiB and a tenth of the heap")
            .describe("Maximum total size of the commands pending on this node.");

    public static final ConfigKey<Optional<Long>> HEAP = KEYS.size("muster.limits.heap", "16MiB", "1TiB")
            .optional("the JVM's maximum heap")
            .describe("Heap for which a node sizes its buffers, and its limits of idempotency keys and rate limiters.");

    public static final ConfigKey<Integer> QUEUE = KEYS.integer("muster.limits.queue", 1, 1_048_576)
            .component(config -> config.limits().queue())
            .byDefault("10000")
            .describe("Maximum commands pending on this node.");

    public static final ConfigKey<String> WHEN_FULL = KEYS.choice("muster.limits.when-full", "wait", "refuse")
            .component(config -> config.limits().waits() ? "wait" : "refuse")
            .byDefault("wait")
            .describe("What a blocking call does when this node or the leader is overloaded: `wait` until its"
                    + " deadline, or `refuse` immediately with a retry delay.");

    public static final ConfigKey<Integer> GROUPS = KEYS.integer("muster.limits.groups", 1, 10_000)
            .component(config -> config.limits().groups())
            .byDefault("1000")
            .describe("Maximum number of groups created at run time. The node that receives the request applies its"
                    + " limit.");

    public static final ConfigKey<Integer> CONNECTIONS = KEYS.integer("muster.limits.connections", 8, 65_536)
            .component(config -> config.limits().connections())
            .byDefault("1000")
            .describe("Maximum inbound connections.");

    public static final ConfigKey<Duration> HANDSHAKE_TIMEOUT = KEYS.duration("muster.limits.handshake-timeout")
            .component(config -> config.limits().handshakeTimeout())
            .byDefault("2s")
            .describe("Time in which a new connection must complete the handshake before it is closed.");

    public static final ConfigKey<Duration> WRITE_TIMEOUT = KEYS.duration("muster.write.timeout")
            .component(config -> config.calls().writeTimeout())
            .computedDefault("3 T")
            .describe("Default timeout of a write, including forwarding and retries. Long enough for a failover"
                    + " from a silent leader.");

    public static final ConfigKey<Duration> READ_TIMEOUT = KEYS.duration("muster.read.timeout")
            .component(config -> config.calls().readTimeout())
            .computedDefault("T")
            .describe("Default timeout of a read.");

    public static final ConfigKey<Consistency> READ_DEFAULT = KEYS.choice(
                    "muster.read.default", "linearizable", "lease", "session", "local")
            .component(config -> config.calls().readDefault())
            .byDefault("linearizable")
            .describe("Default consistency level of reads. `bounded` is not allowed, because each bounded read"
                    + " needs its own bound.");

    public static final ConfigKey<MusterConfig.SessionText> SESSION_HTTP = KEYS.choice(
                    "muster.session.http", "header", "cookie", "off")
            .component(config -> config.sessions().http())
            .byDefault("header")
            .describe("How REST requests and responses carry the client session: in the `Muster-Session` header, in"
                    + " a cookie of that name, or not at all.");

    public static final ConfigKey<Duration> SESSION_TIMEOUT = KEYS.duration("muster.session.timeout")
            .component(config -> config.sessions().timeout())
            .byDefault("10m")
            .describe("Idle time, in log time, after which a client session and its deduplication records may"
                    + " expire.");

    public static final ConfigKey<Duration> IDEMPOTENCY_WINDOW = KEYS.duration("muster.idempotency.window")
            .component(config -> config.sessions().idempotencyWindow())
            .byDefault("24h")
            .describe("How long an idempotency key is kept, in log time.");

    public static final ConfigKey<Integer> IDEMPOTENCY_MAX = KEYS.integer("muster.idempotency.max", 1, 10_000_000)
            .component(config -> config.sessions().idempotencyMax())
            .byDefault(String.valueOf(IDEMPOTENCY_MAX_DEFAULT))
            .describe("If it is not set, a group keeps every key for the whole window. If it is set, a group"
                    + " with that many keys forgets the oldest, whose writes can then be applied twice.");

    public static final ConfigKey<Optional<Long>> IDEMPOTENCY_MAX_BYTES = KEYS.size(
                    "muster.idempotency.max-bytes", "1KiB", "1TiB")
            .optional("a quarter of the heap")
            .describe("Heap for the idempotency keys of all groups of a node. Beyond it, old results shrink to"
                    + " [receipts](capacity.md#idempotency-keys), and new keys are refused if that frees too little.");

    public static final ConfigKey<MusterConfig.Readiness> HEALTH_READINESS = KEYS.choice(
                    "muster.health.readiness", "member", "quorum", "caught-up")
            .component(config -> config.health().readiness())
            .byDefault("caught-up")
            .describe("`member`: started and a member. `quorum`: also in contact with a leader that has a quorum."
                    + " `caught-up`: also caught up with the leader's commit index.");

    public static final ConfigKey<Duration> HEALTH_MAX_LAG = KEYS.duration("muster.health.max-lag")
            .component(config -> config.health().maxLag())
            .byDefault("1s")
            .describe("How long the state may lag behind the leader's commit index under `caught-up`. A node that"
                    + " was partitioned or paused must first apply everything it missed.");

    public static final ConfigKey<Duration> HEALTH_STUCK_AFTER = KEYS.duration("muster.health.stuck-after")
            .component(config -> config.health().stuckAfter())
            .byDefault("30s")
            .describe("Liveness fails when the event loop, log or applier makes no progress for this long.");

    public static final ConfigKey<Optional<Duration>> APPLY_TIMEOUT = KEYS.duration("muster.apply.timeout")
            .optional("`muster.health.stuck-after`; no limit in development")
            .describe("A write that has returned on no replica within this time is voided.");

    public static final ConfigKey<Duration> SHUTDOWN_TIMEOUT = KEYS.duration("muster.shutdown.timeout")
            .component(MusterConfig::shutdownTimeout)
            .byDefault("10s")
            .describe("Time limit of a graceful shutdown.");
    public static final ConfigKey<Duration> SHUTDOWN_AWAIT_QUORUM = KEYS.duration(
                    "muster.shutdown.await-quorum", "0s", "24h")
            .byDefault("0s")
            .describe("How long a stopping voter keeps voting while the nodes that stay have no quorum without it."
                    + " This time comes on top of `muster.shutdown.timeout`.");

    public static final ConfigKey<Optional<String>> RELEASE = KEYS.text("muster.release")
            .optional("`auto`")
            .describe("`auto` lets a deployment change replicated beans: only nodes with the same code"
                    + " apply writes, and the group switches to new code when at least half of the voters with"
                    + " state run it. `off` keeps a cluster without releases. Any other text means `auto`, and counts"
                    + " as part of the code.");

    public static final ConfigKey<String> CONFIG_UNKNOWN = KEYS.choice("muster.config.unknown", "error", "warn")
            .byDefault("error")
            .describe("Effect of an unknown `muster.*` key: `error` fails startup, `warn` logs it.");

    public static final ConfigKey<Integer> TRACING_SAMPLE_EVERY = KEYS.integer(
                    "muster.tracing.sample-every", 0, 1_000_000_000)
            .byDefault("1", "1", "100")
            .describe("One in this many writes is traced if OpenTelemetry is present; 0 traces none. Use the same"
                    + " value on all nodes.");

    private RuntimeKeys() {}

    /** Returns whether the application has set {@code muster.idempotency.max}, and so accepts the eviction of keys. */
    public static boolean evictsKeys(MusterConfig config) {
        return config.sessions().idempotencyMax() != IDEMPOTENCY_MAX_DEFAULT
                || config.beans().containsKey(IDEMPOTENCY_MAX.name());
    }

    /** Returns the heap that idempotency keys may take on a node with a given heap. */
    public static long keyBudget(MusterConfig config, long heap) {
        return config.get(IDEMPOTENCY_MAX_BYTES).orElse(heap / 4);
    }
}
