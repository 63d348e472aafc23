package io.muster.release;

import io.muster.codec.Codecs;
import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.type.FieldKeeping;
import io.muster.codec.type.Losses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one build of a group's code stores and offers. Nodes keep and exchange outlines, so that a build can tell how it
 * differs from one whose classes it does not have.
 *
 * @param state the types of the fields
 * @param writes the types of the arguments and results of the writes
 * @param reads the same for the reads
 * @param operations the writes and reads by {@code Bean.id}; the empty name stands for all commands of a state machine
 * @param dropped the operations and exceptions that were removed on purpose, as {@code Bean.name}
 */
public record CodeOutline(
        StoredTypes state,
        StoredTypes writes,
        StoredTypes reads,
        SortedMap<String, Operation> operations,
        SortedSet<String> dropped) {
    /** A dropped name that marks a build with a migration. Earlier versions ignore it. */
    public static final String MIGRATES = "!migrates";

    /**
     * The prefix of a dropped name that marks a JSON property which the build writes but does not read. Earlier
     * versions ignore it.
     */
    private static final String DERIVED = "!derived ";

    /** The prefix of a dropped name that marks a constant which can be a key of a map. Earlier versions ignore it. */
    private static final String CONSTANT = "!constant ";

    /**
     * The prefix of a dropped name that lists the values which the components of a record get if the data lacks them.
     * The record's name and the keys follow, with spaces between them. Earlier versions ignore it.
     */
    private static final String ABSENT = "!absent ";

    private static final String NEW_NAME = ". Restore the type, and give the new one a new name";

    /**
     * A write or a read.
     *
     * @param signature the simple names of the types of its parameters and result
     * @param uses one bit for each field and method that its body uses
     * @param reach a hash of everything that can change its effect, or 0 if that is not known
     * @param formerly its former names, under which it can still be called
     * @param exceptions the stored names of the application's exceptions that it throws
     */
    public record Operation(
            boolean write, String signature, long uses, long reach, List<String> formerly, List<String> exceptions) {
        /**
         * Returns whether {@code other} may be this operation under another name. Both must have the same kind and
         * signature, and share more than half of the fields and methods that they use.
         */
        boolean resembles(Operation other) {
            return write == other.write
                    && signature.equals(other.signature)
                    && (uses == other.uses || 2 * Long.bitCount(uses & other.uses) > Long.bitCount(uses | other.uses));
        }

        long parameters() {
            return signature.chars().filter(each -> each == ',').count();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Stored(
            byte[] state,
            byte[] writes,
            byte[] reads,
            SortedMap<String, Operation> operations,
            SortedSet<String> dropped) {
        static final TypeCodec<Stored> CODEC = new Codecs(List.of()).of(Stored.class, "outline");
    }

    /** Returns the outline of a build, or null if it has none. */
    public static @Nullable CodeOutline of(@Nullable ApplicationBuild build) {
        return build == null ? null : build.outline().get();
    }

    /** Returns a copy with the configured release text mixed into each known {@code reach}, or taken out again. */
    public CodeOutline with(String text) {
        SortedMap<String, Operation> all = new TreeMap<>(operations);
        all.replaceAll((_, it) -> new Operation(
                it.write,
                it.signature,
                it.uses,
                it.reach == 0 ? 0 : it.reach ^ text.hashCode(),
                it.formerly,
                it.exceptions));
        return new CodeOutline(state, writes, reads, all, dropped);
    }

    /** Returns the encoded outline. Equal builds give equal bytes. */
    public byte[] encode() {
        return Stored.CODEC.encode(new Stored(state.encode(), writes.encode(), reads.encode(), operations, dropped));
    }

    /**
     * Decodes untrusted bytes.
     *
     * @throws RuntimeException if they are no outline
     */
    public static CodeOutline decode(byte[] bytes) {
        Stored stored = Objects.requireNonNull(Stored.CODEC.decode(bytes));
        return new CodeOutline(
                StoredTypes.decode(stored.state),
                StoredTypes.decode(stored.writes),
                StoredTypes.decode(stored.reads),
                stored.operations,
                stored.dropped);
    }

    /** Returns whether this build applies the named write exactly as the build {@code other} does. */
    public boolean appliesLike(CodeOutline other, String write) {
        long reach = reachOf(write);
        return reach != 0 && reach == other.reachOf(write);
    }

    /** Returns the {@code reach} hash of a write, or 0 if it is not known. */
    public long reachOf(String write) {
        Operation known = operations.getOrDefault(write, operations.get(""));
        return known == null ? 0 : known.reach;
    }

    /** Returns whether this build has a write or read with the given current or former name. */
    public boolean offers(String name) {
        return operations.containsKey(name)
                || operations.values().stream().anyMatch(each -> each.formerly.contains(name));
    }

    /** Returns the beans or the state machine of the group by name, each with the names of its fields and methods. */
    public SortedMap<String, List<String>> holders() {
        SortedMap<String, List<String>> holders = new TreeMap<>();
        if (operations.containsKey("")) {
            String name = "the state machine of " + writes.typeOf("the command");
            holders.put(name, List.of(name));
            return holders;
        }
        Stream.concat(state.places().stream(), operations.keySet().stream()).forEach(member -> {
            int dot = member.indexOf('.');
            holders.computeIfAbsent(member.substring(0, Math.max(0, dot)), _ -> new ArrayList<>())
                    .add(member.substring(dot + 1));
        });
        return holders;
    }

    /** Returns the groups that a bean names as {@code @Dropped("group NAME")}. An empty name means any bean. */
    public Stream<String> groupsGivenUp(String bean) {
        String marker = ".group ";
        return dropped.stream()
                .filter(name -> bean.isEmpty() ? name.contains(marker) : name.startsWith(bean + marker))
                .map(name -> name.substring(name.indexOf(marker) + marker.length()));
    }

    /** Returns the dropped names that mark derived JSON properties, key constants and absent components. */
    public static SortedSet<String> derivedIn(StoredTypes state) {
        SortedSet<String> marks = new TreeSet<>();
        state.derivedProperties().forEach(property -> marks.add(DERIVED + Losses.ofJson(property)));
        state.keyConstants().forEach(constant -> marks.add(CONSTANT + constant));
        state.keysOfAbsent().forEach((record, keys) -> {
            if (!keys.isEmpty()) {
                marks.add(keys.stream()
                        .map(key -> Long.toString(key, Character.MAX_RADIX))
                        .collect(Collectors.joining(" ", ABSENT + record + " ", "")));
            }
        });
        return marks;
    }

    /** Returns how a switch from the build {@code writer} to this one keeps fields, with all that it may omit. */
    public FieldKeeping keepingFrom(CodeOutline writer) {
        Set<Long> own = keysOfAbsent(_ -> true).collect(Collectors.toSet());
        return new FieldKeeping(
                true,
                writer.keysOfAbsent(state::hasClass)
                        .filter(key -> !own.contains(key))
                        .limit(FieldKeeping.OMITTED_MAX)
                        .toList());
    }

    private Stream<Long> keysOfAbsent(Predicate<String> records) {
        return dropped.stream()
                .filter(mark -> mark.startsWith(ABSENT))
                .map(mark -> List.of(mark.substring(ABSENT.length()).split(" ", -1)))
                .filter(words -> records.test(words.getFirst()))
                .flatMap(words -> words.stream().skip(1))
                .map(key -> Long.parseLong(key, Character.MAX_RADIX));
    }

    /**
     * Returns whether a loss is none for this build either: a JSON property that it does not read, or the entry for a
     * constant that it knows, which a write must then have removed.
     */
    boolean derives(String loss) {
        return dropped.contains(DERIVED + loss)
                || dropped.stream()
                        .anyMatch(mark -> mark.startsWith(CONSTANT)
                                && loss.startsWith(Losses.ofEntry(mark.substring(CONSTANT.length()), "")));
    }

    /** Returns why this build would misread the state of another, with the remedy, or null. */
    public @Nullable String misreadState(CodeOutline stored) {
        return changes(stored.state.misreadBy(state), NEW_NAME + ", which a @Migrate method fills");
    }

    /** Returns why this build and another would misread the writes of each other, with the remedy, or null. */
    public @Nullable String misreadWrites(CodeOutline other) {
        return misread(other.writes, writes);
    }

    private static @Nullable String misread(StoredTypes theirs, StoredTypes ours) {
        return changes(theirs.misreadBy(ours), NEW_NAME);
    }

    private static @Nullable String changes(List<String> found, String remedy) {
        return found.isEmpty()
                ? null
                : "it would misread stored values, because it changes " + found.getFirst()
                        + (found.size() > 1 ? " and " + (found.size() - 1) + " more" : "") + remedy;
    }

    /**
     * Returns why calls would fail, be misread or lose work while this build runs beside the active one, or null.
     * The message includes the remedy, such as an annotation to add.
     *
     * @param copiesState whether a read that the other build lacks can run on a copy of the state
     */
    public @Nullable String conflictWith(CodeOutline active, boolean copiesState) {
        return Stream.concat(
                        Stream.of(misreadWrites(active), misread(active.reads, reads)),
                        active.operations.entrySet().stream()
                                .map(old -> offers(old.getKey())
                                        ? changed(old.getKey(), old.getValue(), active)
                                        : old.getValue().write || !copiesState
                                                ? renamed(old.getKey(), old.getValue(), active)
                                                : null))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Compares an operation of the active release with the one that this build offers under its name. */
    private @Nullable String changed(String name, Operation old, CodeOutline active) {
        boolean fits = operations.entrySet().stream()
                .filter(each ->
                        each.getKey().equals(name) || each.getValue().formerly.contains(name))
                .allMatch(each -> each.getValue().parameters() == old.parameters());
        if (!fits) {
            return otherParameters(name);
        }
        String moved = old.write ? StartedWork.moved(this, active, name) : null;
        return moved != null ? moved : renamedException(name, old, active);
    }

    private static String otherParameters(String name) {
        return "calls would fail during the rollout, because the parameters of " + name
                + " have changed. Keep that method, add the new one, and call it from the next deployment on";
    }

    private static String withoutParameters(String name) {
        return name.replaceFirst("\\(.*", "");
    }

    private @Nullable String renamed(String name, Operation old, CodeOutline active) {
        String bean = name.substring(0, name.indexOf('.') + 1);
        String id = name.substring(bean.length());
        for (Map.Entry<String, Operation> each : operations.entrySet()) {
            String added = each.getKey();
            if (!added.startsWith(bean)
                    || active.offers(added)
                    || dropped.contains(name)
                    || active.dropped.contains(added)) {
                continue;
            }
            if (old.write == each.getValue().write
                    && !old.signature.equals(each.getValue().signature)
                    && withoutParameters(added).equals(withoutParameters(name))) {
                return otherParameters(name) + ". To let them fail, add @Dropped(\"" + id + "\") to the bean";
            }
            if (old.resembles(each.getValue())) {
                String line =
                        old.write ? "@Write(id = \"" + id + "\")" : "@Formerly(\"" + withoutParameters(id) + "\")";
                return advice(added, line, id);
            }
        }
        return null;
    }

    private @Nullable String renamedException(String name, Operation old, CodeOutline active) {
        String bean = name.substring(0, name.indexOf('.') + 1);
        Operation own = operations.get(name);
        String lost = old.exceptions.stream()
                .filter(each -> !mayThrow(each))
                .findFirst()
                .orElse(null);
        String added = own == null
                ? null
                : own.exceptions.stream()
                        .filter(each -> !active.mayThrow(each))
                        .findFirst()
                        .orElse(null);
        if (lost == null
                || added == null
                || dropped.contains(bean + simple(lost))
                || active.dropped.contains(bean + simple(added))) {
            return null;
        }
        boolean moved = !lost.replaceFirst("[^.$]*$", "").equals(added.replaceFirst("[^.$]*$", ""));
        return advice(simple(added), "@Formerly(\"" + (moved ? lost : simple(lost)) + "\")", simple(lost));
    }

    private boolean mayThrow(String exception) {
        return operations.values().stream().anyMatch(each -> each.exceptions.contains(exception));
    }

    private static String simple(String className) {
        return className.replaceFirst(".*[.$]", "");
    }

    private static String advice(String added, String line, String old) {
        return "calls would fail during the rollout. Add " + line + " to " + added
                + ". If that is no rename, add @Dropped(\"" + old + "\") to the bean";
    }
}
