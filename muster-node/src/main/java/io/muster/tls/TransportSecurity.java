package io.muster.tls;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The TLS state of one node: its current credentials, their reloading, and the threads that keep slow work off the
 * transport thread. The threads end when idle, so there is nothing to close. Thread-safe.
 */
public final class TransportSecurity {
    /** The time between two reads of the credential files. */
    public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = System.getLogger("io.muster.transport");
    private static final Duration EXPIRY_NOTICE = Duration.ofDays(14);
    private static final long WARN_AGAIN_NANOS = Duration.ofHours(1).toNanos();
    private static final int HANDSHAKE_TASKS_MAX = 1_024;
    private static final int IDLE_SECONDS = 3;

    private record Loaded(Map<String, CredentialFile> files, Credentials credentials, SSLContext context) {}

    private final String nodeId;
    private final CredentialSource source;
    private final boolean allowsPlain;
    private final Executor handshakes = thread("muster-tls", HANDSHAKE_TASKS_MAX);
    private final Executor reloads = thread("muster-tls-reload", 1);
    private final AtomicLong generation = new AtomicLong();
    private volatile Loaded loaded;
    private volatile boolean tickets;
    private volatile @Nullable String reloadFailure;
    // Whether the previous reload failed. Only the reload thread uses this field and the next.
    private boolean failedBefore;
    private long warnedAt = System.nanoTime();

    private TransportSecurity(String nodeId, CredentialSource source) throws GeneralSecurityException {
        this.nodeId = nodeId;
        this.source = source;
        this.allowsPlain = source.allowsPlain();
        this.loaded = load(source.read());
    }

    /**
     * Loads the configured credentials.
     *
     * @return null if the configuration has none
     * @throws DeploymentRejectedException if they cannot be used
     */
    public static @Nullable TransportSecurity of(MusterConfig config) {
        CredentialSource source = new CredentialSource(config);
        try {
            return source.isConfigured() ? new TransportSecurity(config.node().id(), source) : null;
        } catch (GeneralSecurityException e) {
            throw new DeploymentRejectedException(List.of(NodeCodes.CREDENTIALS_UNUSABLE + " " + e.getMessage()));
        }
    }

    private Loaded load(Map<String, CredentialFile> files) throws GeneralSecurityException {
        Credentials credentials = source.parse(files);
        return new Loaded(files, credentials, credentials.newContext());
    }

    private static Executor thread(String name, int tasksMax) {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(tasksMax),
                Thread.ofPlatform().name(name).daemon().factory());
    }

    /** Queues a task; returns false if the queue is full or the process has no thread for it. */
    private static boolean submit(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            return false;
        }
    }

    boolean compute(Runnable task) {
        return submit(handshakes, task);
    }

    Credentials credentials() {
        return loaded.credentials;
    }

    /**
     * Makes new sessions offer the exchange of authentication tickets through ALPN. Peers without tickets ignore the
     * offer.
     */
    public void announceTickets() {
        tickets = true;
    }

    SSLEngine newEngine() {
        SSLEngine engine = loaded.context.createSSLEngine();
        if (tickets) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {TlsSession.TICKETS});
            engine.setSSLParameters(parameters);
        }
        return engine;
    }

    /** Returns whether connections without TLS are allowed too, as while a cluster moves to TLS. */
    public boolean allowsPlain() {
        return allowsPlain;
    }

    /** Returns how often the credentials have changed since the start. */
    public long generation() {
        return generation.get();
    }

    /** Starts a check of the credential files on another thread; call it every {@link #RELOAD_INTERVAL}. */
    public void reloadLater() {
        if (source.hasFiles()) {
            var _ = submit(reloads, this::reload);
        }
    }

    private void reload() {
        try {
            Map<String, CredentialFile> files = source.read();
            if (!files.equals(loaded.files)) {
                Loaded next = load(files);
                checkReplacement(next.credentials);
                loaded = next;
                generation.incrementAndGet();
                LOG.log(Level.INFO, () -> "node " + nodeId + " has reloaded its credentials");
            }
            failedBefore = false;
            reloadFailure = null;
        } catch (GeneralSecurityException e) {
            // Files are replaced one after the other, so a single failure may have seen half of a change.
            String text = NodeCodes.CREDENTIALS_NOT_RELOADED + " node " + nodeId + " keeps its previous credentials: "
                    + e.getMessage();
            if (failedBefore && !text.equals(reloadFailure)) {
                reloadFailure = text;
                LOG.log(Level.WARNING, text);
            }
            failedBefore = true;
        }
        String expiry = expiryWarning();
        if (expiry != null && System.nanoTime() - warnedAt > WARN_AGAIN_NANOS) {
            warnedAt = System.nanoTime();
            LOG.log(Level.WARNING, expiry);
        }
    }

    /**
     * Checks that this node's reloaded certificate is trusted by the CA certificates that were loaded with it. If it is
     * not, peers that use the same CA certificates would reject this node.
     */
    private static void checkReplacement(Credentials next) throws GeneralSecurityException {
        X509Certificate[] chain = next.chain().toArray(X509Certificate[]::new);
        try {
            next.verify(chain, true);
            next.verify(chain, false);
        } catch (CertificateException e) {
            throw new GeneralSecurityException(
                    "the new certificate is not valid (" + TlsFailure.rootMessage(e)
                            + "): check its dates, its key usage and muster.tls.ca",
                    e);
        }
    }

    /**
     * Returns the seconds until this node's certificate chain expires, which are negative if it has expired. Returns
     * empty if the node uses a shared secret instead of certificates.
     */
    public OptionalLong secondsUntilExpiry() {
        X509Certificate first = credentials().firstToExpire();
        return first == null
                ? OptionalLong.empty()
                : OptionalLong.of(
                        Duration.between(Instant.now(), first.getNotAfter().toInstant())
                                .toSeconds());
    }

    /** Returns whether the last attempt to reload the TLS credentials from their files failed. */
    public boolean reloadFails() {
        return reloadFailure != null;
    }

    /** Returns a warning about an expiring certificate or a failed reload, or null if there is none. */
    public @Nullable String warning() {
        String failure = reloadFailure;
        String expiry = expiryWarning();
        return failure == null ? expiry : expiry == null ? failure : expiry + ". " + failure;
    }

    private @Nullable String expiryWarning() {
        X509Certificate first = credentials().firstToExpire();
        if (first == null) {
            return null;
        }
        Instant end = first.getNotAfter().toInstant();
        Duration left = Duration.between(Instant.now(), end);
        // A short-lived certificate is renewed routinely, so warn only in the last quarter of its validity.
        Duration quarter =
                Duration.between(first.getNotBefore().toInstant(), end).dividedBy(4);
        if (left.compareTo(EXPIRY_NOTICE) > 0 || left.compareTo(quarter) > 0) {
            return null;
        }
        return NodeCodes.CERTIFICATE_EXPIRES + " the certificate of node " + nodeId
                + (left.isNegative() ? " expired" : " expires") + " at " + end
                + ", after which peers reject new connections: replace the file; no restart is needed";
    }
}
