package io.muster.auth;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The signature algorithms of tokens. Each accepts one kind of key, so a public key never serves as a secret. */
enum JwtAlgorithm {
    HS256(256),
    HS384(384),
    HS512(512),
    RS256(256),
    RS384(384),
    RS512(512),
    ES256(256),
    ES384(384),
    ES512(512),
    ES256K(256),
    EdDSA(0);

    private static final int RSA_BITS_MIN = 2048;

    private final int hashBits;

    JwtAlgorithm(int hashBits) {
        this.hashBits = hashBits;
    }

    static @Nullable JwtAlgorithm named(@Nullable Object name) {
        for (JwtAlgorithm algorithm : values()) {
            if (algorithm.name().equals(name)) {
                return algorithm;
            }
        }
        return "Ed25519".equals(name) || "Ed448".equals(name) ? EdDSA : null;
    }

    static ECParameterSpec curve(String name) throws GeneralSecurityException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(name));
        return parameters.getParameterSpec(ECParameterSpec.class);
    }

    /**
     * Returns whether a key can be used with this algorithm: it has the right type, and the required length or curve.
     */
    boolean acceptsKey(Key key) {
        return switch (this) {
            case HS256, HS384, HS512 -> key instanceof SecretKey && key.getEncoded().length * Byte.SIZE >= hashBits;
            case RS256, RS384, RS512 ->
                key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= RSA_BITS_MIN;
            case ES256 -> isOn("secp256r1", key);
            case ES384 -> isOn("secp384r1", key);
            case ES512 -> isOn("secp521r1", key);
            case ES256K -> isOn("secp256k1", key);
            case EdDSA -> key instanceof EdECPublicKey;
        };
    }

    private static boolean isOn(String curve, Key key) {
        try {
            return key instanceof ECPublicKey ec
                    && ec.getParams().getCurve().equals(curve(curve).getCurve());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Returns whether {@code signature} is valid for the {@code signed} bytes. The key must suit this algorithm, as
     * checked by {@link #acceptsKey}.
     */
    boolean verifies(Key key, byte[] signed, byte[] signature) throws GeneralSecurityException {
        if (key instanceof SecretKey) {
            Mac mac = Mac.getInstance("HmacSHA" + hashBits);
            mac.init(key);
            return MessageDigest.isEqual(mac.doFinal(signed), signature);
        }
        Signature verifier = this == ES256K ? secp256k1() : Signature.getInstance(signatureName(key));
        verifier.initVerify((PublicKey) key);
        verifier.update(signed);
        try {
            return verifier.verify(signature);
        } catch (SignatureException malformed) {
            return false;
        }
    }

    private String signatureName(Key key) {
        return this == EdDSA
                ? name()
                : "SHA" + hashBits + (key instanceof RSAPublicKey ? "withRSA" : "withECDSAinP1363Format");
    }

    /** Returns a verifier for secp256k1 from a third-party provider. The JDK's provider can only parse such keys. */
    static Signature secp256k1() throws GeneralSecurityException {
        for (Provider provider : Security.getProviders()) {
            for (String name : List.of("SHA256withECDSAinP1363Format", "SHA256withPLAIN-ECDSA")) {
                if (!provider.getName().equals("SunEC") && provider.getService("Signature", name) != null) {
                    return Signature.getInstance(name, provider);
                }
            }
        }
        throw new GeneralSecurityException("the JDK lacks the curve secp256k1 of ES256K;"
                + " register a security provider that has it, or use ES256");
    }
}
