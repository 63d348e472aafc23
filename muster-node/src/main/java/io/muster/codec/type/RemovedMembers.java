package io.muster.codec.type;

import io.muster.Dropped;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Unpacker;
import java.lang.System.Logger;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides what happens to stored members that a class does not have. They are discarded if {@link Dropped} names them,
 * refused if they may have been renamed, and otherwise discarded with one warning each. Thread-safe.
 */
public final class RemovedMembers {
    private static final Logger LOG = System.getLogger("io.muster.codec");
    private static final int NAMES_MAX = 64;
    private static final int NAME_LENGTH_MAX = 200;

    private final Class<?> type;
    private final String owner;
    private final Set<String> dropped;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** Creates the rules for a class, from its {@code @Dropped} annotations. */
    public RemovedMembers(Class<?> type) {
        this.type = type;
        this.owner = type.getSimpleName();
        this.dropped = droppedBy(type);
    }

    /** Returns the class. */
    public Class<?> type() {
        return type;
    }

    /** Returns the name under which {@link Losses} records a member. */
    public String qualified(String name) {
        return owner + "." + printable(name);
    }

    /** Returns the names of the members whose stored values may be discarded. */
    public Set<String> dropped() {
        return dropped;
    }

    /** Returns the names in the {@link Dropped} annotations of a class and its superclasses. */
    public static Set<String> droppedBy(Class<?> type) {
        Set<String> names = new HashSet<>();
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            Dropped dropped = at.getAnnotation(Dropped.class);
            if (dropped != null) {
                names.addAll(List.of(dropped.value()));
            }
        }
        return names;
    }

    /**
     * Adds to {@code unknown} the name of a field that is in the encoded data but not in the class. Does nothing if a
     * {@link Dropped} annotation lists the name, or if the list has reached its size limit.
     */
    public void collect(String name, List<String> unknown) {
        if (!dropped.contains(name) && unknown.size() < NAMES_MAX) {
            unknown.add(printable(name));
        }
    }

    /**
     * Skips the value of a stored field that the class lacks. Reports it to {@link Losses} and returns true, unless it
     * is empty or dropped.
     */
    public boolean skip(Unpacker in, String name) {
        if (Losses.skipsEmpty(in)) {
            return false;
        }
        in.skip();
        boolean lost = !dropped.contains(name);
        Losses losses = Losses.current();
        if (lost && losses != null) {
            Losses.add(qualified(name));
        } else if (losses != null && losses.acceptsRenames()) {
            losses.addDropped(owner + "." + name);
        }
        return lost;
    }

    /**
     * Warns about stored fields that the class no longer has. If the class also has fields that the data lacks, rejects
     * the data instead, because a field may have been renamed.
     *
     * @param unknown the stored fields that the class lacks
     * @param added the fields of the class that the stored data lacks
     * @throws MalformedValueException if neither list is empty
     */
    public void check(Unpacker in, List<String> unknown, List<String> added) {
        Losses losses = Losses.current();
        if (!unknown.isEmpty() && !added.isEmpty() && (losses == null || !losses.acceptsRenames())) {
            String first = unknown.getFirst();
            throw in.malformed("the stored data has " + String.join(", ", unknown) + ", which " + owner
                    + " lacks, and lacks " + String.join(", ", added) + ", which " + owner + " has. If " + first
                    + " was renamed, add @Formerly(\"" + first + "\") to " + String.join(" or ", added)
                    + ". To discard its values, add @Dropped(\"" + first + "\") to " + owner);
        }
        for (String name : unknown) {
            if ((losses == null || losses.warns()) && warned.size() < NAMES_MAX && warned.add(name)) {
                LOG.log(
                        Logger.Level.WARNING,
                        "the stored data has " + name + ", which " + owner + " lacks; its values are discarded. If"
                                + " it was removed on purpose, add @Dropped(\"" + name + "\") to " + owner);
            }
        }
    }

    /** Truncates an untrusted name and replaces its control characters, so that it is safe to log. */
    public static String printable(String name) {
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)).replaceAll("\\p{Cntrl}", "?");
    }
}
