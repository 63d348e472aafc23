package io.muster.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** This node's key and certificate, and the rule by which it trusts peers. Immutable. */
abstract sealed class Credentials permits SharedSecret, PkiCredentials {
    private final PrivateKey key;
    private final List<X509Certificate> chain;

    Credentials(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = List.copyOf(chain);
    }

    /**
     * Checks that a peer's certificate chain is trusted. TLS itself proves that the peer holds the private key.
     *
     * @param client whether the peer opened the connection
     */
    abstract void verify(X509Certificate[] peer, boolean client) throws CertificateException;

    /** Returns why the holder of a trusted certificate may not use a node id, or null if it may. */
    abstract @Nullable String mismatch(X509Certificate certificate, String nodeId);

    /** Returns the certificate of this node's chain that expires first, or null if expiry does not apply. */
    abstract @Nullable X509Certificate firstToExpire();

    final List<X509Certificate> chain() {
        return chain;
    }

    final SSLContext newContext() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance(TlsSession.PROTOCOL);
        context.init(new KeyManager[] {new OwnKey()}, new TrustManager[] {new PeerTrust()}, null);
        return context;
    }

    private final class PeerTrust implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] peer, String authType) throws CertificateException {
            verify(peer, true);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] peer, String authType) throws CertificateException {
            verify(peer, false);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private final class OwnKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "node";

        private @Nullable String aliasFor(String... keyTypes) {
            return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return aliasFor(keyTypes);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return aliasFor(keyType);
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return aliasFor(keyTypes);
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return aliasFor(keyType);
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }
    }
}
