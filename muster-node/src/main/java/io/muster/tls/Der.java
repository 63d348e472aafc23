package io.muster.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/** Writes the few DER structures that the JDK has no public API for: a certificate and a PKCS #8 envelope. */
public final class Der {
    /** The DER tag byte of an ASN.1 {@code OCTET STRING}. */
    public static final int OCTETS = 0x04;

    /** The DER tag byte of an ASN.1 {@code OBJECT IDENTIFIER}. */
    public static final int OID = 0x06;

    /** The DER tag byte of an ASN.1 {@code SEQUENCE}. */
    public static final int SEQUENCE = 0x30;

    private static final int INTEGER = 0x02;
    private static final int BITS = 0x03;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int VERSION = 0xA0;
    private static final int LONG_FORM = 0x80;
    private static final byte[] ED25519 = element(SEQUENCE, element(OID, new byte[] {0x2B, 0x65, 0x70}));
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Der() {}

    /** Returns a DER element: the tag, the length, and the concatenated contents. */
    public static byte[] element(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < LONG_FORM) {
            out.write(length);
        } else {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(LONG_FORM | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >>> (i * Byte.SIZE));
            }
        }
        Arrays.stream(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /**
     * Creates an X.509 certificate (RFC 5280, section 4.1).
     *
     * @param issuerKey an Ed25519 key
     * @param extensions the encoded extensions field, or no bytes
     */
    public static X509Certificate certificate(
            X500Principal subject,
            PublicKey key,
            X500Principal issuer,
            PrivateKey issuerKey,
            Instant from,
            Instant until,
            byte[] extensions)
            throws GeneralSecurityException {
        byte[] signed = element(
                SEQUENCE,
                element(VERSION, element(INTEGER, new byte[] {2})),
                element(INTEGER, new byte[] {1}),
                ED25519,
                issuer.getEncoded(),
                element(SEQUENCE, time(from), time(until)),
                subject.getEncoded(),
                key.getEncoded(),
                extensions);
        Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(issuerKey);
        signer.update(signed);
        byte[] whole = element(SEQUENCE, signed, ED25519, element(BITS, new byte[1], signer.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(whole));
    }

    private static byte[] time(Instant instant) {
        String text = TIME.format(instant);
        boolean twoDigitYear = text.compareTo("2050") < 0;
        return element(
                twoDigitYear ? UTC_TIME : GENERALIZED_TIME,
                text.substring(twoDigitYear ? 2 : 0).getBytes(StandardCharsets.US_ASCII));
    }

    /** Wraps a PKCS #1 or SEC 1 private key as PKCS #8, with the algorithm identifier of its public key. */
    static byte[] pkcs8(byte[] privateKey, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = headerBytes(info, 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, start + headerBytes(info, start) + length(info, start));
        return element(SEQUENCE, element(INTEGER, new byte[1]), algorithm, element(OCTETS, privateKey));
    }

    private static int headerBytes(byte[] der, int at) {
        return der[at + 1] >= 0 ? 2 : 2 + (der[at + 1] & 0x7F);
    }

    private static int length(byte[] der, int at) {
        return der[at + 1] >= 0 ? der[at + 1] : new BigInteger(1, der, at + 2, der[at + 1] & 0x7F).intValueExact();
    }
}
