package io.muster.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;

/** Thrown when a connection cannot be authenticated, or a record cannot be decrypted. */
public final class TlsFailure extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int CAUSES_MAX = 16;

    /** The reasons why a TLS connection can fail. */
    public enum Kind {
        /** The peer does not use TLS. */
        PLAIN,
        /** One side does not trust the secret or certificate of the other. */
        UNTRUSTED,
        /** A certificate is outside its period of validity. */
        EXPIRED,
        /** The certificate belongs to another node. */
        WRONG_NODE,
        /** The bytes are not valid TLS 1.3, or the handshake exceeds a limit. */
        PROTOCOL
    }

    private final Kind kind;

    /** Creates an exception for a TLS failure of the given kind, with a message that is meant to be logged. */
    public TlsFailure(Kind kind, String text) {
        super(text);
        this.kind = kind;
    }

    /** Returns the category of this TLS failure, such as an untrusted or expired certificate. */
    public Kind kind() {
        return kind;
    }

    /** Classifies an exception of the TLS engine or of a certificate check. */
    static TlsFailure of(Exception thrown) {
        List<Throwable> causes = causes(thrown);
        String text = rootMessage(thrown);
        // The JDK reports an alert from the peer, and a client without a certificate, only as text.
        if (text.contains("certificate_expired")
                || causes.stream()
                        .anyMatch(cause -> cause instanceof CertificateExpiredException
                                || cause instanceof CertificateNotYetValidException)) {
            return new TlsFailure(Kind.EXPIRED, text + "; renew the certificate, or correct the clock");
        }
        if (text.contains("certificate") || causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return new TlsFailure(
                    Kind.UNTRUSTED,
                    text + "; all nodes need the same secret, or certificates from a CA in muster.tls.ca");
        }
        return new TlsFailure(Kind.PROTOCOL, text);
    }

    static String rootMessage(Throwable thrown) {
        return String.valueOf(causes(thrown).getLast().getMessage());
    }

    private static List<Throwable> causes(Throwable thrown) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable each = thrown; each != null && causes.size() < CAUSES_MAX; each = each.getCause()) {
            causes.add(each);
        }
        return causes;
    }
}
