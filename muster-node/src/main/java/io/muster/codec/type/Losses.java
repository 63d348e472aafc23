package io.muster.codec.type;

import io.muster.codec.msgpack.Unpacker;
import java.lang.System.Logger;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the values that decoding on the current thread leaves out, because a class has no member for them. A value
 * that is zero, null or empty is no loss, and neither is one whose member {@link io.muster.Dropped} names.
 *
 * <p>Open an instance in a {@code try}-with-resources statement. Instances can be nested; only the innermost records.
 */
public final class Losses implements AutoCloseable {

    private static final Logger LOG = System.getLogger("io.muster.codec");
    private static final int NAMES_MAX = 64;
    private static final String OF_BEAN = " of a deleted bean";
    private static final String IN_JSON = " in JSON";
    private static final String LINKED = " with its links";
    private static final String MIGRATION = "the effect of @Migrate(";
    private static final String CONSTRUCTED = " that the constructor gives ";
    private static final String ELEMENTS = "elements of ";
    private static final String BEFORE = " before @Migrate(";
    private static final String KEEP_ELEMENTS =
            "Restore the comparator, equals, constructor or size limit that kept all elements";
    private static final ThreadLocal<@Nullable Losses> CURRENT = new ThreadLocal<>();

    /** The names in {@code muster.codec.accept-loss}. They apply to all nodes in this JVM. */
    private static final Set<String> ACCEPTED = ConcurrentHashMap.newKeySet();

    /** The encodings of nil, false, 0, an empty string, array, map and byte string, and both kinds of 0.0. */
    private static final byte[][] EMPTY = {
        {(byte) 0xc0},
        {(byte) 0xc2},
        {0},
        {(byte) 0xa0},
        {(byte) 0x90},
        {(byte) 0x80},
        {(byte) 0xc4, 0},
        {(byte) 0xca, 0, 0, 0, 0},
        {(byte) 0xcb, 0, 0, 0, 0, 0, 0, 0, 0}
    };

    private final @Nullable Losses outer = CURRENT.get();
    private final boolean acceptsRenames;
    private boolean inspectsJson;
    // The lost members. The set is allocated on the first loss, because almost every command has none.
    private Set<String> names = Set.of();
    // The members that had a value, and that @Dropped names.
    private Set<String> dropped = Set.of();
    // The names of the losses that are JSON properties.
    private Set<String> properties = Set.of();
    private boolean warns;

    private Losses(boolean acceptsRenames) {
        this.acceptsRenames = acceptsRenames;
    }

    /** Starts recording losses. Decoding rejects the same data as usual, but logs no warnings. */
    public static Losses record() {
        return open(new Losses(false));
    }

    /**
     * Starts to record, and lets decoding accept data that suggests a rename: it has a member that the class lacks, and
     * lacks one that the class has. The caller must judge the recorded losses instead. They include the
     * properties that a JSON library ignores, named by {@link #ofJson}.
     */
    public static Losses tolerate() {
        Losses losses = new Losses(true);
        losses.inspectsJson = true;
        return open(losses);
    }

    /**
     * Like {@link #record}, and also records the properties that a JSON library ignores. That costs a second conversion
     * of each value that is stored as JSON. A property is named as in {@code TypeOutline}.
     */
    public static Losses recordAlsoInJson() {
        Losses losses = record();
        losses.inspectsJson = true;
        return losses;
    }

    /** Returns whether this recording includes the properties that a JSON library ignores. */
    public boolean inspectsJson() {
        return inspectsJson;
    }

    /** Starts recording losses. Decoding behaves as usual, and still logs its warnings. */
    public static Losses observe() {
        Losses losses = new Losses(false);
        losses.warns = true;
        return open(losses);
    }

    /** Restores the state from before a failed write. Lost elements are only logged, because no file keeps them. */
    @SuppressWarnings("try") // the recording is discarded
    public static void undo(Runnable restore) {
        try (Losses _ = observe()) {
            restore.run();
        }
    }

    /** Lets later loads in this JVM lose elements of some fields. A trial still reports them. */
    public static void acceptElementsOf(List<String> fields) {
        ACCEPTED.addAll(fields);
    }

    boolean warns() {
        return warns;
    }

    private static Losses open(Losses losses) {
        CURRENT.set(losses);
        return losses;
    }

    /** Returns the innermost recording of the current thread, or null. */
    public static @Nullable Losses current() {
        return CURRENT.get();
    }

    boolean acceptsRenames() {
        return acceptsRenames;
    }

    /** Returns the name under which a field of a deleted bean is recorded. {@code field} is {@code Bean.field}. */
    public static String ofBean(String field) {
        return field + OF_BEAN;
    }

    /** Returns the name of a member that cannot be kept, because it refers to other parts of the state. */
    public static String ofLinked(String member) {
        return member + LINKED;
    }

    /** Returns the name of the loss of a migration that has run, and that this build lacks. */
    public static String ofMigration(int number, String bean) {
        return MIGRATION + number + ") of " + bean;
    }

    /** Returns whether the name of a loss is a result of {@link #ofMigration}. */
    public static boolean isOfMigration(String loss) {
        return loss.startsWith(MIGRATION);
    }

    /** Returns the name of the loss of an array's length, because the stored array replaces the constructor's. */
    public static String ofLength(int length, String field) {
        return "the length " + length + CONSTRUCTED + field;
    }

    /** Returns the name of the loss of a map's entry for a constant, such as {@code Status.PACKED}. */
    public static String ofEntry(String constant, String field) {
        return "the entry " + constant + CONSTRUCTED + field;
    }

    /** Returns the name under which {@link #tolerate} records a JSON property, given as {@code Class.property}. */
    public static String ofJson(String property) {
        return property + IN_JSON;
    }

    /** Records a property that a JSON library has ignored. {@code isDropped} tells whether the class gives it up. */
    public static void addProperty(String property, boolean isDropped) {
        Losses losses = CURRENT.get();
        if (losses == null) {
            return;
        }
        if (losses.acceptsRenames && isDropped) {
            losses.addDropped(property);
        } else if (losses.acceptsRenames) {
            add(ofJson(property));
        } else if (!isDropped && losses.names.size() < NAMES_MAX) {
            add(property);
            losses.properties = losses.properties.isEmpty() ? new TreeSet<>() : losses.properties;
            losses.properties.add(property);
        }
    }

    /** Returns those {@link #names} that are JSON properties, unless {@code muster.codec.accept-loss} has them. */
    public List<String> unacceptedProperties() {
        return properties.stream().filter(name -> !ACCEPTED.contains(name)).toList();
    }

    /** Returns whether the current thread loads the state of another release; see {@link #tolerate}. */
    public static boolean areTolerated() {
        Losses losses = CURRENT.get();
        return losses != null && losses.acceptsRenames;
    }

    /**
     * Records that a container in a field of a state holds fewer elements than were stored. A write can cause that, by
     * making two keys equal, so only the trial of another release may refuse the state.
     */
    public static void addElements(String field) {
        if (areTolerated() || !ACCEPTED.contains(field)) {
            add(ELEMENTS + field);
        }
        if (!areTolerated()) {
            warnOfElements(field);
        }
    }

    /** Returns whether the name of a loss is one that {@link #addElements} records. */
    public static boolean isOfElements(String loss) {
        return loss.startsWith(ELEMENTS);
    }

    /** Throws unless {@code muster.codec.accept-loss} names a type that has lost elements. */
    public static void requireAccepted(Unpacker in, String name) {
        if (!ACCEPTED.contains(name)) {
            throw in.malformed("this build would lose " + ELEMENTS + name + ". " + KEEP_ELEMENTS
                    + ". If a write has made two keys equal, restart all nodes with muster.codec.accept-loss=" + name);
        }
    }

    /** Logs that a field or type has lost elements. */
    public static void warnOfElements(String name) {
        LOG.log(
                Logger.Level.WARNING,
                "loading has lost " + ELEMENTS + name + ". Check that no write or new build makes two keys equal");
    }

    void addDropped(String member) {
        if (dropped.size() < NAMES_MAX) {
            dropped = dropped.isEmpty() ? new TreeSet<>() : dropped;
            dropped.add(member);
        }
    }

    /** Records the values that were dropped on purpose as lost, because a migration may have needed them. */
    public static void addDroppedBefore(int migration, String bean) {
        Losses losses = CURRENT.get();
        if (losses != null) {
            losses.dropped.forEach(member -> add(member + BEFORE + migration + ") of " + bean));
        }
    }

    /** Returns the remedy for the first loss that is not a plain removed member, or null if all are. */
    public static @Nullable String remedy(List<String> losses) {
        for (String loss : losses) {
            if (loss.endsWith(OF_BEAN)) {
                return "Keep the bean, annotate its new class with @Replicated(\""
                        + loss.substring(0, loss.lastIndexOf('.')) + "\")";
            } else if (loss.endsWith(IN_JSON)) {
                return "Keep its JSON name, as with @JsonProperty, name it in @Dropped";
            } else if (loss.startsWith(ELEMENTS)) {
                return KEEP_ELEMENTS;
            } else if (loss.endsWith(LINKED)) {
                return "Keep it in the code, name it in @Formerly or @Dropped";
            } else if (loss.contains(CONSTRUCTED)) {
                return "Keep this field as it is, fill a new one in a @Migrate method, then name the old in @Dropped";
            } else if (loss.contains(BEFORE)) {
                return "First deploy a build that has both the field and the migration";
            }
        }
        return null;
    }

    /** Skips the next value, and records {@code member} on the current thread unless the value is empty. */
    public static void skip(Unpacker in, String member) {
        if (!skipsEmpty(in)) {
            in.skip();
            add(member);
        }
    }

    /** Skips the next value if it is zero, null or empty, and returns whether it was. */
    public static boolean skipsEmpty(Unpacker in) {
        return in.skipsAny(EMPTY);
    }

    /** Records a loss on the current thread. Does nothing if no instance is open. */
    public static void add(String member) {
        Losses losses = CURRENT.get();
        if (losses != null && losses.names.size() < NAMES_MAX) {
            losses.names = losses.names.isEmpty() ? new TreeSet<>() : losses.names;
            losses.names.add(member);
        }
    }

    /** Returns the sorted names of the members whose values were left out, such as {@code Order.region}. */
    public List<String> names() {
        return List.copyOf(names);
    }

    @Override
    @SuppressWarnings("ThreadLocalUsage") // Setting null is cheaper than a removal, and this runs for every command.
    public void close() {
        CURRENT.set(outer);
    }
}
