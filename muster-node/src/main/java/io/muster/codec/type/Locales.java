package io.muster.codec.type;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.Packer;
import io.muster.json.JsonText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts between locales and text. The text is the language tag. If no tag expresses the locale, as for {@code
 * Locale.of("en_US")}, it is a JSON array of the language, country, variant, script and extensions.
 */
public final class Locales {
    private Locales() {}

    /** Returns the text that {@link #parse} converts to an equal locale. */
    public static String text(Locale locale) {
        String tag = locale.toLanguageTag();
        if (Locale.forLanguageTag(tag).equals(locale)) {
            return tag;
        }
        // Private use must come last in a tag.
        String extensions = locale.getExtensionKeys().stream()
                .sorted(Comparator.comparing((Character key) -> key == Locale.PRIVATE_USE_EXTENSION)
                        .thenComparing(Comparator.naturalOrder()))
                .map(key -> key + "-" + locale.getExtension(key))
                .collect(Collectors.joining("-"));
        return JsonText.write(List.of(
                locale.getLanguage(), locale.getCountry(), locale.getVariant(), locale.getScript(), extensions));
    }

    /** Returns whether a text lists the parts of a locale, instead of being its tag. */
    public static boolean hasParts(String text) {
        return text.startsWith("[");
    }

    /** Writes the text of a locale. Its parts get a form of their own, so that no reader takes them for a tag. */
    public static void write(Packer out, Locale locale) {
        String text = text(locale);
        if (!hasParts(text)) {
            out.string(text);
            return;
        }
        NotEncodableException refusal = new NotEncodableException(
                "", "a Locale that no language tag expresses", "Create it with Locale.forLanguageTag");
        OldLimits.check(refusal);
        if (!parse(text).equals(locale)) {
            throw refusal;
        }
        out.markedText(text);
    }

    /** Returns the locale of a result of {@link #text}. */
    public static Locale parse(String text) {
        if (!hasParts(text)) {
            return Locale.forLanguageTag(text);
        }
        if (!(JsonText.parse(text, HashMap::new) instanceof List<?> list) || list.size() != 5) {
            throw new IllegalArgumentException("a locale has five parts");
        }
        List<String> parts = list.stream().map(String::valueOf).toList();
        String extensions = parts.get(4);
        if (parts.get(3).isEmpty() && extensions.isEmpty()) {
            return Locale.of(parts.get(0), parts.get(1), parts.get(2));
        }
        // Only a tag can give a script or extensions to a locale with any variant.
        String marker = ("-" + extensions).contains("-x-") ? "lvariant-" : "x-lvariant-";
        String variant = parts.get(2).isEmpty() ? "" : marker + parts.get(2).replace('_', '-');
        // A tag that begins with "und" has no language, but its second part can name that language.
        String language = switch (parts.get(0)) {
            case "" -> "und";
            case "und" -> "zz-und";
            default -> parts.get(0);
        };
        return Locale.forLanguageTag(Stream.of(language, parts.get(3), parts.get(1), extensions, variant)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("-")));
    }
}
