package io.muster.codec.type;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes and matches the descriptions of sensitive members. The shards store them, so their form must not change.
 *
 * <pre>
 *  member     m owner name sibling ...
 *  parameter  p method name index count
 * </pre>
 *
 * <p>Each name is a hash of eight digits, which bounds the size. Encoded records carry no class name, so the siblings
 * tell a record from an unrelated one with a member of the same name.
 */
public final class Masks {
    /** The text in place of a sensitive value. */
    public static final String HIDDEN = "***";

    public static final Masks NONE = new Masks(Set.of());

    private static final int SIBLINGS_MAX = 40;

    private final List<Member> members = new ArrayList<>();
    private final List<Argument> arguments = new ArrayList<>();

    private record Member(String owner, String name, Set<String> siblings) {}

    private record Argument(String method, String name, String index, String count) {}

    /**
     * Creates a matcher for sensitive fields and parameters from their descriptions, as returned by {@link #ofMember}
     * and {@link #ofParameter}. Descriptions in an unknown format are ignored.
     */
    public Masks(Set<String> descriptions) {
        for (String description : descriptions) {
            List<String> words = List.of(description.split(" ", -1));
            if (words.size() >= 3 && words.getFirst().equals("m")) {
                members.add(new Member(words.get(1), words.get(2), Set.copyOf(words.subList(3, words.size()))));
            } else if (words.size() == 5 && words.getFirst().equals("p")) {
                arguments.add(new Argument(words.get(1), words.get(2), words.get(3), words.get(4)));
            }
        }
    }

    /**
     * Hashes the name of a class, member or parameter. Case, underscores and hyphens are ignored, because a JSON
     * library's naming strategy may change them.
     */
    public static String hash(String name) {
        String plain = name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
        return HexFormat.of().toHexDigits(plain.hashCode());
    }

    /**
     * Returns the stored description of a field whose value must be masked. It consists of the hashed names of the
     * class, the field and a bounded number of the other fields of that class.
     */
    public static String ofMember(String owner, String name, Collection<String> all) {
        return "m " + hash(owner) + " " + hash(name)
                + all.stream()
                        .filter(other -> !other.equals(name))
                        .map(other -> " " + hash(other))
                        .sorted()
                        .limit(SIBLINGS_MAX)
                        .collect(Collectors.joining());
    }

    /** Returns the stored description of a sensitive parameter, at {@code index} among {@code count} parameters. */
    public static String ofParameter(String method, String name, int index, int count) {
        return "p " + hash(method) + " " + hash(name) + " " + index + " " + count;
    }

    /**
     * Returns those of an object's field names whose values are sensitive and must be masked.
     *
     * @param owner the simple name of the object's class, or null if it is unknown
     */
    public Set<String> hidden(@Nullable String owner, Collection<String> names) {
        if (members.isEmpty()) {
            return Set.of();
        }
        Set<String> present = names.stream().map(Masks::hash).collect(Collectors.toSet());
        Set<String> hidden = new HashSet<>();
        for (Member member : members) {
            long shared = member.siblings().stream().filter(present::contains).count();
            int siblings = member.siblings().size();
            if (present.contains(member.name())) {
                boolean related = owner == null
                        ? shared > 0 || siblings == 0 || present.size() == 1
                        : member.owner().equals(hash(owner)) || 2 * shared > siblings;
                if (related) {
                    hidden.add(member.name());
                }
            } else if (owner == null && siblings >= 2 && shared == siblings && present.size() == siblings + 1) {
                // All other members match, so the remaining one may be the sensitive one under another name.
                present.stream()
                        .filter(name -> !member.siblings().contains(name))
                        .forEach(hidden::add);
            }
        }
        return names.stream().filter(name -> hidden.contains(hash(name))).collect(Collectors.toSet());
    }

    /**
     * Returns whether an argument must be masked. If its name is unknown and the method's parameter count has changed,
     * every argument is masked, because any of them may be the sensitive one.
     */
    public boolean mustMask(String method, @Nullable String name, int index, int count) {
        String wanted = hash(method);
        boolean described = false;
        boolean sameCount = false;
        for (Argument argument : arguments) {
            if (argument.method().equals(wanted)) {
                boolean fits = argument.count().equals(String.valueOf(count));
                if ((fits && argument.index().equals(String.valueOf(index)))
                        || (name != null && argument.name().equals(hash(name)))) {
                    return true;
                }
                described = true;
                sameCount |= fits;
            }
        }
        return name == null && described && !sameCount;
    }
}
