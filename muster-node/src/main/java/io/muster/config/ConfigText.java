package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.Preset;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parsers for durations, sizes, numbers and addresses, shared by configuration keys and annotations. On invalid input,
 * each throws an {@link IllegalArgumentException} that names the accepted formats.
 */
public final class ConfigText {
    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?)\\s*([A-Za-z]*)");
    private static final Pattern DURATION_PART = Pattern.compile(NUMBER_AND_UNIT.pattern() + "\\s*");
    private static final Pattern PERCENT = Pattern.compile("(\\d{1,9})\\s*%?");

    /** The maximum number of characters in all labels of a node. The labels must fit into the connection handshake. */
    private static final int LABELS_CHARS_MAX = 512;

    static final int DEFAULT_PORT = 9993;

    private ConfigText() {}

    /** Parses a duration such as {@code 300ms}, {@code 1h30m} or {@code PT2S}. */
    public static Duration duration(String text) {
        String value = PlainText.of(text);
        if (value.regionMatches(true, 0, "P", 0, 1)) {
            try {
                return Duration.parse(value);
            } catch (DateTimeParseException e) {
                throw noDuration(text);
            }
        }
        Matcher part = DURATION_PART.matcher(value);
        Duration sum = Duration.ZERO;
        long previous = Long.MAX_VALUE;
        do {
            if (!part.lookingAt()) {
                throw noDuration(text);
            } else if (part.group(2).isEmpty() && part.start() == 0 && part.end() == value.length()) {
                throw new IllegalArgumentException("'" + value + "' has no unit: write " + value + "ms or " + value
                        + "s; durations look like 300ms, 2s, 5m, 1h or 7d");
            } else if (part.group(2).equals("M") && part.start() == 0 && part.end() == value.length()) {
                throw new IllegalArgumentException("'" + value + "' can mean minutes or months: write " + part.group(1)
                        + "min, or days such as 30d for a month");
            }
            long unit = nanosOf(part.group(2));
            BigInteger nanos = new BigDecimal(part.group(1))
                    .multiply(BigDecimal.valueOf(unit))
                    .toBigInteger();
            if (unit == 0 || unit >= previous || nanos.bitLength() >= Long.SIZE) {
                throw noDuration(text);
            }
            previous = unit;
            sum = sum.plusNanos(nanos.longValue());
        } while (part.region(part.end(), value.length()).regionStart() < value.length());
        return sum;
    }

    private static long nanosOf(String unit) {
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms", "msec", "msecs", "milli", "millis", "millisecond", "milliseconds" -> 1_000_000L;
            case "s", "sec", "secs", "second", "seconds" -> 1_000_000_000L;
            case "m", "min", "mins", "minute", "minutes" -> 60_000_000_000L;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000_000_000L;
            case "d", "day", "days" -> 86_400_000_000_000L;
            case "w", "wk", "week", "weeks" -> 604_800_000_000_000L;
            default -> 0;
        };
    }

    private static IllegalArgumentException noDuration(String text) {
        return new IllegalArgumentException(
                "'" + shown(text) + "' is not a duration: use 300ms, 2s, 5m, 1h, 7d, or ISO such as PT0.3S");
    }

    /** Parses a size such as {@code 8MiB} into bytes. */
    public static long size(String text) {
        Matcher matcher = NUMBER_AND_UNIT.matcher(text.strip());
        if (!matcher.matches()) {
            throw noSize(text);
        }
        long factor = switch (matcher.group(2).toLowerCase(Locale.ROOT)) {
            case "", "b", "byte", "bytes" -> 1L;
            case "kib", "ki", "kb", "k" -> 1L << 10;
            case "mib", "mi", "mb", "m" -> 1L << 20;
            case "gib", "gi", "gb", "g" -> 1L << 30;
            case "tib", "ti", "tb", "t" -> 1L << 40;
            default -> throw noSize(text);
        };
        try {
            return new BigDecimal(matcher.group(1))
                    .multiply(BigDecimal.valueOf(factor))
                    .toBigIntegerExact()
                    .longValueExact();
        } catch (ArithmeticException e) {
            throw noSize(text);
        }
    }

    private static IllegalArgumentException noSize(String text) {
        return new IllegalArgumentException(
                "'" + shown(text) + "' is not a size in bytes: use 512, 64KiB, 8MiB or 1GiB");
    }

    static long integer(String text) {
        try {
            return Long.parseLong(text.strip().replaceAll("(?<=\\d)_(?=\\d)", ""));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + shown(text) + "' is not an integer");
        }
    }

    /** Parses a whole percentage. The percent sign is optional, because users write {@code 0} to turn a feature off. */
    static long percent(String text) {
        Matcher matcher = PERCENT.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + shown(text) + "' is not a percentage: use a whole number such as 5%");
        }
        return Long.parseLong(matcher.group(1));
    }

    static double factor(String text) {
        try {
            double value = Double.parseDouble(text.strip());
            if (Double.isFinite(value)) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a value that is not finite.
        }
        throw new IllegalArgumentException("'" + shown(text) + "' is not a decimal number such as 0.5");
    }

    /** Parses the address of a peer, whose port defaults to 9993. */
    public static MusterConfig.Peer peer(String text) {
        return peer(text, DEFAULT_PORT);
    }

    /**
     * Parses a peer address of the form {@code [id=][tcp://]host[:port]}. An IPv6 host must be in brackets. The prefix
     * {@code id=} may also be written as {@code id@}.
     */
    static MusterConfig.Peer peer(String text, int defaultPort) {
        String value = withoutScheme(text.strip());
        int separator = value.indexOf(value.contains("=") ? '=' : '@');
        String id = separator < 0 ? null : value.substring(0, separator).strip();
        String address = withoutScheme(value.substring(separator + 1).strip());
        int colon = address.endsWith("]") ? -1 : address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0 || (colon < 0 && host.matches("\\d+"))) {
            host = "";
        }
        if (!validHost(host) || (id != null && !validId(id))) {
            throw new IllegalArgumentException("'" + shown(text)
                    + "' is not a peer: use id=host:port or host:port, an IPv6 address in brackets, ids of letters,"
                    + " digits, '.', '_' and '-'");
        }
        return new MusterConfig.Peer(id, host, colon < 0 ? defaultPort : port(address.substring(colon + 1), text));
    }

    private static String withoutScheme(String address) {
        return address.replaceFirst("(?i)^tcp://(.*?)/?$", "$1");
    }

    /** Returns whether a host is this machine's loopback address, without asking the resolver. */
    public static boolean loopback(String host) {
        return host.matches("(?i)localhost|127\\.\\d+\\.\\d+\\.\\d+|::1|0:0:0:0:0:0:0:1");
    }

    /** Returns whether a value is a spelling of false. YAML turns {@code off} and {@code no} into {@code false}. */
    static boolean off(String text) {
        return text.matches("(?i)false|no|n|off|0|disabled|none|never");
    }

    /**
     * Returns the element of {@code choices} that the text names, or null if there is none. Case is ignored, and
     * synonyms such as {@code prod} and {@code yes} are accepted.
     */
    static @Nullable String choice(String text, List<String> choices) {
        String word = text.toLowerCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
        List<String> meanings = switch (word) {
            case "dev" -> List.of("development");
            case "test" -> List.of("testing");
            case "prod" -> List.of("production");
            case "warning" -> List.of("warn");
            case "yes", "y", "on", "1", "enabled" -> List.of("true");
            // Without forced joining, muster.bootstrap.join is auto.
            default -> off(word) ? List.of("false", "off", "auto") : List.of();
        };
        return choices.contains(word)
                ? word
                : meanings.stream().filter(choices::contains).findFirst().orElse(null);
    }

    private static int port(String digits, String text) {
        if (digits.matches("\\d{1,5}")) {
            int port = Integer.parseInt(digits);
            if (port >= 1 && port <= 65535) {
                return port;
            }
        }
        throw new IllegalArgumentException(
                "port '" + shown(digits) + "' in '" + shown(text) + "': use a number from 1 to 65535");
    }

    /**
     * Splits the items at spaces into node labels, and returns the labels without duplicates. Throws {@code
     * IllegalArgumentException} if a label is malformed or the labels are too long in total.
     */
    public static List<String> labels(List<String> items) {
        List<String> labels = items.stream()
                .flatMap(item -> Stream.of(item.split(" ", -1)))
                .distinct()
                .toList();
        for (String label : labels) {
            if (!label.matches("[A-Za-z0-9._:/=-]{1,63}")) {
                throw new IllegalArgumentException("'" + shown(label)
                        + "' is not a valid label: use 1 to 63 letters, digits, '.', '_', ':', '/', '=' or '-'");
            }
        }
        int chars = labels.stream().mapToInt(String::length).sum();
        if (chars > LABELS_CHARS_MAX) {
            throw new IllegalArgumentException("the labels have " + chars + " characters in total: use at most "
                    + LABELS_CHARS_MAX + ", because every handshake carries them");
        }
        return labels;
    }

    /** Returns whether a text may be the id of a node. */
    public static boolean validId(@Nullable String id) {
        return id != null && id.matches("[A-Za-z0-9._-]{1,128}");
    }

    /**
     * Returns whether a text can be a host name or address: it has no white space and no separator of the peer syntax.
     * The resolver checks the rest.
     */
    static boolean validHost(String host) {
        return !host.isBlank()
                && host.chars()
                        .noneMatch(c -> Character.isWhitespace(c)
                                || Character.isISOControl(c)
                                || "=,/[]@#$;{}\"'".indexOf(c) >= 0);
    }

    /**
     * Returns whether a value is a URL such as {@code tcp://10.0.0.1:80}. Kubernetes injects such URLs, called service
     * links, into environment variables named after a service, so they can set a configuration key by accident.
     */
    static boolean serviceLink(String text) {
        return text.matches("(tcp|udp|sctp)://.*");
    }

    /** Truncates a configuration value after 60 characters, for display in an error or warning. */
    public static String shown(String text) {
        return text.length() > 60 ? text.substring(0, 60) + "..." : text;
    }

    /**
     * Returns a key's default value under a preset, in the normalized form that {@link MusterConfig#text} returns. The
     * key must have a fixed default, not one computed from other settings.
     */
    public static String canonicalDefault(ConfigKeys.Key key, Preset preset) {
        String text = key.unset().under(preset);
        return switch (key.type()) {
            case INTEGER -> Long.toString(integer(text));
            case SIZE -> Long.toString(size(text));
            case PERCENT -> Long.toString(percent(text));
            case FACTOR -> Double.toString(factor(text));
            case DURATION -> duration(text).toString();
            case CHOICE, PATH, TEXT, ADDRESS, PEERS -> text;
        };
    }
}
