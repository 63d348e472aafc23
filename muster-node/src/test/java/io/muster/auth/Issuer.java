package io.muster.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs tokens with a new key pair. JSON arguments may use single quotes. */
public final class Issuer {
    private final String algorithm;
    private final String signature;
    private final KeyPair pair;

    public Issuer() throws GeneralSecurityException {
        this("ES256", "EC", 256, "SHA256withECDSAinP1363Format");
    }

    Issuer(String algorithm, String kind, int bits, String signature) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
        generator.initialize(bits);
        this.algorithm = algorithm;
        this.signature = signature;
        this.pair = generator.generateKeyPair();
    }

    public String pem() {
        return "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
    }

    String jwk(String id) {
        byte[] der = pair.getPublic().getEncoded();
        String members = switch (pair.getPublic()) {
            case RSAPublicKey rsa ->
                "'kty':'RSA','e':'AQAB','n':'%s'"
                        .formatted(encode(rsa.getModulus().toByteArray()));
            case ECPublicKey ec ->
                "'kty':'EC','crv':'P-%d','x':'%s','y':'%s'"
                        .formatted(
                                ec.getParams().getOrder().bitLength(),
                                encode(ec.getW().getAffineX().toByteArray()),
                                encode(ec.getW().getAffineY().toByteArray()));
            default ->
                "'kty':'OKP','crv':'%s','x':'%s'".formatted(signature, encode(Arrays.copyOfRange(der, 12, der.length)));
        };
        return ("{'kid':'" + id + "'," + members + "}").replace('\'', '"');
    }

    /** Returns a token for the audience {@code muster}. */
    public String ticket(String subject, Instant expiry) throws GeneralSecurityException {
        return sign("{'sub':'%s','aud':'muster','exp':%d}".formatted(subject, expiry.getEpochSecond()));
    }

    public String sign(String claims) throws GeneralSecurityException {
        return sign("{'alg':'" + algorithm + "'}", claims);
    }

    String sign(String header, String claims) throws GeneralSecurityException {
        String signed = unsigned(header, claims);
        Signature signer = Signature.getInstance(signature);
        signer.initSign(pair.getPrivate());
        signer.update(signed.getBytes(UTF_8));
        return signed + "." + encode(signer.sign());
    }

    public static String hmac(int bits, String secret, String claims) throws GeneralSecurityException {
        String signed = unsigned("{'alg':'HS" + bits + "'}", claims);
        Mac mac = Mac.getInstance("HmacSHA" + bits);
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HMAC"));
        return signed + "." + encode(mac.doFinal(signed.getBytes(UTF_8)));
    }

    /** Replaces a file atomically. */
    public static Path write(Path file, String text) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), text);
        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    static String unsigned(String header, String claims) {
        return encode(header.replace('\'', '"').getBytes(UTF_8)) + "."
                + encode(claims.replace('\'', '"').getBytes(UTF_8));
    }

    static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
