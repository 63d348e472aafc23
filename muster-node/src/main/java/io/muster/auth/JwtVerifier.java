package io.muster.auth;

import io.muster.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies signed JSON Web Tokens against the keys in a file, which is reloaded when it changes. A token never supplies
 * its own key: headers such as {@code jwk} and {@code jku} are ignored. This class is thread-safe.
 */
public final class JwtVerifier {
    private static final int TOKEN_CHARS_MAX = 16 << 10;
    private static final int REMEMBERED_MAX = 512;
    private static final int QUOTED_CHARS_MAX = 120;
    private static final Pattern FORM = Pattern.compile("[\\w-]++=*+\\.[\\w-]++=*+\\.[\\w-]*+=*+");

    /**
     * A token that was accepted.
     *
     * @param claims the values of each claim as text; the names of nested claims are joined with dots
     * @param expiry the end of its validity, {@link Instant#MAX} if there is none
     */
    public record Verified(Map<String, List<String>> claims, Instant expiry) {
        /** Returns the claim {@code sub}, or an empty string. */
        public String subject() {
            return String.join(",", claims.getOrDefault("sub", List.of()));
        }

        /**
         * Throws {@link JwtException} unless this token's claim of the given name, such as {@code sub}, equals or
         * includes {@code value}.
         */
        public void require(String claim, String value) throws JwtException {
            JwtRules.require(claims, claim, List.of(value));
        }
    }

    /** The verification keys, with a cache of the claims of tokens whose signature has already been verified. */
    private record KeySet(List<JwtKey> keys, Map<String, Map<String, List<String>>> signed) {}

    private final String key;
    private final ReloadedFile<KeySet> file;
    private final JwtRules rules;

    /**
     * Creates a verifier and loads its signature verification keys from a file.
     *
     * @param key the configuration key that names the file, for messages
     * @param keys a file of PEM public keys or certificates, a JWK set, or HMAC secrets, one on each line
     * @throws JwtException if the file cannot be used
     */
    public JwtVerifier(String key, Path keys, JwtRules rules) throws JwtException {
        this.key = key;
        this.file = new ReloadedFile<>(key, keys, text -> new KeySet(JwtKey.parse(text), new ConcurrentHashMap<>()));
        this.rules = rules;
    }

    /** Returns whether a text has the three dot-separated parts of a JWT and is at most 16 KiB long. */
    public static boolean isJwt(String text) {
        return text.length() <= TOKEN_CHARS_MAX && FORM.matcher(text).matches();
    }

    /** Verifies a token. This may read the key file, so it must not run on the event loop. */
    public Verified verify(String token, Instant now) throws JwtException {
        KeySet current = file.get();
        Map<String, List<String>> claims = current.signed().get(token);
        if (claims == null) {
            claims = signedClaims(token, current.keys());
            if (current.signed().size() >= REMEMBERED_MAX) {
                current.signed().clear();
            }
            current.signed().put(token, claims);
        }
        return new Verified(claims, rules.check(claims, now));
    }

    /** Rereads the key file immediately. Without this call, {@link #verify} rereads it at most five times a second. */
    public void reload() {
        file.reload();
    }

    /**
     * Returns why the last reload of the key file failed, or null if it succeeded. After a failure, the previous keys
     * stay in use.
     */
    public @Nullable String warning() {
        return file.warning();
    }

    private Map<String, List<String>> signedClaims(String token, List<JwtKey> keys) throws JwtException {
        if (!isJwt(token)) {
            throw malformed();
        }
        String[] parts = token.split("\\.", -1);
        Map<String, List<String>> claims = new TreeMap<>();
        try {
            byte[] signed = (parts[0] + '.' + parts[1]).getBytes(StandardCharsets.US_ASCII);
            checkSignature(
                    object(parts[0]), keys, signed, Base64.getUrlDecoder().decode(parts[2]));
            object(parts[1]).forEach((name, value) -> flatten(String.valueOf(name), value, claims));
        } catch (IllegalArgumentException e) {
            throw malformed();
        } catch (GeneralSecurityException e) {
            throw new JwtException("the token cannot be verified (" + e + "): check " + key);
        }
        claims.replaceAll((_, values) -> List.copyOf(values));
        return Collections.unmodifiableMap(claims);
    }

    private void checkSignature(Map<?, ?> header, List<JwtKey> keys, byte[] signed, byte[] signature)
            throws JwtException, GeneralSecurityException {
        JwtAlgorithm algorithm = JwtAlgorithm.named(header.get("alg"));
        if (algorithm == null) {
            throw new JwtException("the token's algorithm " + quote(header.get("alg"))
                    + " is not accepted: sign it with one of " + List.of(JwtAlgorithm.values()));
        }
        if (header.containsKey("crit")) {
            throw new JwtException("the token needs an extension: issue one without the header 'crit'");
        }
        Object id = header.get("kid");
        List<JwtKey> candidates = keys.stream()
                .filter(each -> each.algorithms().contains(algorithm))
                .filter(each -> id == null || each.id() == null || id.equals(each.id()))
                .toList();
        if (candidates.isEmpty()) {
            throw new JwtException(key + " has no key for " + algorithm + (id == null ? "" : " with id " + quote(id))
                    + ": add the issuer's key, or get a token from the right issuer");
        }
        for (JwtKey candidate : candidates) {
            if (algorithm.verifies(candidate.key(), signed, signature)) {
                return;
            }
        }
        throw new JwtException("the token's signature matches no key of " + key
                + ": add the issuer's key, or get a token from the right issuer");
    }

    private static Map<?, ?> object(String part) throws JwtException {
        String json = new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8);
        if (JsonText.parse(json, TreeMap::new) instanceof Map<?, ?> map) {
            return map;
        }
        throw malformed();
    }

    private static void flatten(String name, @Nullable Object value, Map<String, List<String>> claims) {
        switch (value) {
            case null -> {}
            case Map<?, ?> map -> map.forEach((inner, each) -> flatten(name + '.' + inner, each, claims));
            case List<?> list when list.isEmpty() -> claims.putIfAbsent(name, new ArrayList<>());
            case List<?> list -> list.forEach(each -> flatten(name, each, claims));
            default -> claims.computeIfAbsent(name, _ -> new ArrayList<>()).add(value.toString());
        }
    }

    private static JwtException malformed() {
        return new JwtException("the token is not a JWT: it needs three parts in base64url, and at most 16 KiB");
    }

    /**
     * Quotes and truncates an untrusted value from a JWT, and replaces all but printable ASCII characters, so that it
     * is safe in a log or an HTTP header.
     */
    static String quote(@Nullable Object value) {
        String text = String.valueOf(value).replaceAll("[^ -~]", "?");
        return "'" + (text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text) + "'";
    }
}
