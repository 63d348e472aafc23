package io.muster.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.json.JsonText;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A key that verifies tokens, with its id and the algorithms that it may be used for. */
record JwtKey(Key key, @Nullable Object id, List<JwtAlgorithm> algorithms) {
    private static final int KEYS_MAX = 64;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)(-----END)?");
    private static final Map<String, String> CURVES =
            Map.of("P-256", "secp256r1", "P-384", "secp384r1", "P-521", "secp521r1", "secp256k1", "secp256k1");
    /**
     * The fixed start of the X.509 encoding of an EdDSA public key, by curve name. A JWK holds only the bytes that
     * follow this prefix.
     */
    private static final Map<String, String> EDWARDS_PREFIXES =
            Map.of("Ed25519", "302a300506032b6570032100", "Ed448", "3043300506032b6571033a00");

    /** Parses PEM blocks, a JWK, a JWK set, or one secret on each line. */
    static List<JwtKey> parse(String text) throws GeneralSecurityException {
        List<JwtKey> keys = text.startsWith("{") ? jwks(text) : text.contains("-----") ? pem(text) : secrets(text);
        if (keys.isEmpty() || keys.size() > KEYS_MAX) {
            throw new InvalidKeySpecException("it has " + keys.size() + " signing keys; give it 1 to " + KEYS_MAX);
        }
        return keys;
    }

    private static JwtKey of(Key key, @Nullable Object id, @Nullable JwtAlgorithm only)
            throws GeneralSecurityException {
        List<JwtAlgorithm> algorithms = Stream.of(JwtAlgorithm.values())
                .filter(algorithm -> (only == null || only == algorithm) && algorithm.acceptsKey(key))
                .toList();
        if (algorithms.isEmpty()) {
            throw new InvalidKeySpecException("an " + key.getAlgorithm() + " key is too short or of the wrong kind;"
                    + " use RSA with 2048 bits or more, P-256, P-384, P-521, Ed25519, Ed448,"
                    + " or a secret of 32 bytes or more");
        }
        if (algorithms.contains(JwtAlgorithm.ES256K)) {
            var _ = JwtAlgorithm.secp256k1();
        }
        return new JwtKey(key, id, algorithms);
    }

    private static List<JwtKey> pem(String text) throws GeneralSecurityException {
        List<JwtKey> keys = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            if (block.group(3) == null) {
                throw new InvalidKeySpecException("a PEM block has no end; copy the whole key");
            }
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            Key key = switch (block.group(1)) {
                case "PUBLIC KEY" -> publicKey(der);
                case "CERTIFICATE" ->
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(der))
                            .getPublicKey();
                default ->
                    throw new InvalidKeySpecException("it has a block " + block.group(1)
                            + "; give it a CERTIFICATE, or the PUBLIC KEY that 'openssl pkey -pubout' writes");
            };
            keys.add(of(key, null, null));
        }
        return keys;
    }

    private static Key publicKey(byte[] der) throws GeneralSecurityException {
        var failure = new InvalidKeySpecException("a public key is damaged, or is not RSA, EC or EdDSA; replace it");
        for (String kind : List.of("RSA", "EC", "EdDSA")) {
            try {
                return KeyFactory.getInstance(kind).generatePublic(new X509EncodedKeySpec(der));
            } catch (InvalidKeySpecException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /**
     * Parses a JWK or JWK set. Skips keys that are not for signatures and keys that cannot be used (RFC 7517, section
     * 5). Throws the cause for the first such key if no other remains.
     */
    private static List<JwtKey> jwks(String text) throws GeneralSecurityException {
        Object tree = JsonText.parse(text, TreeMap::new);
        List<?> members = tree instanceof Map<?, ?> set && set.get("keys") instanceof List<?> list
                ? list
                : Stream.ofNullable(tree).toList();
        List<JwtKey> keys = new ArrayList<>();
        GeneralSecurityException unusable = null;
        for (Object member : members) {
            if (member instanceof Map<?, ?> jwk && !"enc".equals(jwk.get("use"))) {
                JwtAlgorithm only = JwtAlgorithm.named(jwk.get("alg"));
                try {
                    Key key = only == null && jwk.containsKey("alg") ? null : jwk(jwk);
                    if (key != null) {
                        keys.add(of(key, jwk.get("kid"), only));
                    }
                } catch (GeneralSecurityException | IllegalArgumentException e) {
                    GeneralSecurityException cause = e instanceof GeneralSecurityException known
                            ? known
                            : new InvalidKeySpecException("a JWK is damaged; export it again", e);
                    unusable = unusable == null ? cause : unusable;
                }
            }
        }
        if (keys.isEmpty() && unusable != null) {
            throw unusable;
        }
        return keys;
    }

    private static @Nullable Key jwk(Map<?, ?> jwk) throws GeneralSecurityException {
        String curve = CURVES.get(String.valueOf(jwk.get("crv")));
        String prefix = EDWARDS_PREFIXES.get(String.valueOf(jwk.get("crv")));
        HexFormat hex = HexFormat.of();
        return switch (String.valueOf(jwk.get("kty"))) {
            case "oct" -> new SecretKeySpec(bytes(jwk, "k"), "HMAC");
            case "RSA" ->
                KeyFactory.getInstance("RSA").generatePublic(new RSAPublicKeySpec(number(jwk, "n"), number(jwk, "e")));
            case "EC" ->
                curve == null
                        ? null
                        : KeyFactory.getInstance("EC")
                                .generatePublic(new ECPublicKeySpec(
                                        new ECPoint(number(jwk, "x"), number(jwk, "y")), JwtAlgorithm.curve(curve)));
            case "OKP" -> prefix == null ? null : publicKey(hex.parseHex(prefix + hex.formatHex(bytes(jwk, "x"))));
            default -> null;
        };
    }

    private static BigInteger number(Map<?, ?> jwk, String name) throws InvalidKeySpecException {
        return new BigInteger(1, bytes(jwk, name));
    }

    private static byte[] bytes(Map<?, ?> jwk, String name) throws InvalidKeySpecException {
        if (jwk.get(name) instanceof String text && text.matches("[\\w+/-]+=*")) {
            return base64(text);
        }
        throw new InvalidKeySpecException("a JWK has no member '" + name + "' in base64url; export it again");
    }

    private static byte[] base64(String text) {
        return Base64.getMimeDecoder().decode(text.replace('-', '+').replace('_', '/'));
    }

    /**
     * Parses one HMAC secret per line. Rejects lines that look like public text, such as a URL or a public key, because
     * anyone could sign tokens with them.
     */
    private static List<JwtKey> secrets(String text) throws GeneralSecurityException {
        List<JwtKey> keys = new ArrayList<>();
        for (String line :
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList()) {
            if (!line.matches("[!-~&&[^\"<]]+") || line.contains("://") || isEncodedKey(line)) {
                throw new InvalidKeySpecException("it is not PEM, JWKS or a secret; give a public key its BEGIN and"
                        + " END lines, or create a secret with 'openssl rand -hex 32'");
            }
            keys.add(of(new SecretKeySpec(line.getBytes(UTF_8), "HMAC"), null, null));
        }
        return keys;
    }

    /**
     * Returns whether a line is the Base64 encoding of something that starts like a key in PEM, JSON, X.509 or PKCS #1
     * format.
     */
    private static boolean isEncodedKey(String line) {
        return line.matches("[\\w+/-]{24}.*")
                && new String(base64(line.substring(0, 24)), ISO_8859_1)
                        .matches("(?s)(-----|\\{\\s*\"\\w+\"|0\\x81?.0.\\x06|0\\x82..[0\\x02]).*");
    }
}
