package io.muster.service.internal.builds;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What one build defines under a name: a class with its stored members, a workflow with its version, or an entity type
 * with its methods. A definition also serves as a <em>need</em>: what a node must have to run some waiting work.
 *
 * @param code the hash of the jar that declares it; in a need, 0 means that any jar with the definition will do
 * @param name the simple name of a class, or the kind and name of a workflow or entity type
 * @param version the version of a workflow, or 0
 * @param members the stored members or the methods, in order
 */
public record Definition(long code, String name, int version, List<String> members) {
    private static final String STORED_TYPES = "types of ";
    private static final String TYPES_NEED = "types #";
    private static final String LOSS = "loss of ";
    private static final String NOTE = "note on ";

    /** Returns the need for a version of a workflow or job. */
    public static Definition workflow(String name, int version) {
        return new Definition(0, "workflow " + name, version, List.of());
    }

    /** Returns the need for methods of an entity type. */
    public static Definition entity(String name, List<String> methods) {
        return new Definition(0, "entity " + name, 0, methods);
    }

    /** Returns the record that a place holds values of some types; see {@link StoredPlace}. No jar declares it. */
    static Definition storedTypes(String place, String description) {
        return new Definition(0, STORED_TYPES + place, 0, List.of(description));
    }

    /**
     * Returns a decision on the loss of a field. An odd number accepts the loss, an even one withdraws that, and the
     * highest number counts. No jar declares it.
     */
    static Definition loss(String field, int number) {
        return new Definition(0, LOSS + field, number, List.of());
    }

    /** Returns a fact that a node has found out about stored data. A higher number marks a later note. */
    static Definition note(String subject, int number, List<String> facts) {
        return new Definition(0, NOTE + subject, number, facts);
    }

    boolean isNote() {
        return code == 0 && name.startsWith(NOTE);
    }

    boolean isLoss() {
        return code == 0 && name.startsWith(LOSS);
    }

    String lostField() {
        return name.substring(LOSS.length());
    }

    boolean isStoredTypes() {
        return name.startsWith(STORED_TYPES) && members.size() == 1;
    }

    /** Returns the need for the types of this {@link #storedTypes} record, regardless of its place. */
    Definition asTypesNeed() {
        return new Definition(0, TYPES_NEED + members.hashCode(), 0, List.of());
    }

    boolean isTypesNeed() {
        return name.startsWith(TYPES_NEED);
    }

    boolean isClass() {
        return !name.isEmpty() && !name.contains(" ");
    }

    Definition in(long otherCode) {
        return new Definition(otherCode, name, version, members);
    }

    boolean covers(Definition need) {
        return (need.code != 0 && need.code == code)
                || (name.equals(need.name) && version >= need.version && members.containsAll(need.members));
    }

    /** Returns an upper bound of the encoded size. */
    int weight() {
        if (isStoredTypes()) {
            return 80 + 3 * name.length() + members.getFirst().getBytes(StandardCharsets.UTF_8).length;
        }
        return 80
                + 3 * name.length()
                + members.stream().mapToInt(member -> 3 + 3 * member.length()).sum();
    }
}
