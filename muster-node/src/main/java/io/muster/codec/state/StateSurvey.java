package io.muster.codec.state;

import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.GraphShape;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Tracker;
import io.muster.codec.shape.ValueCodecShape;
import io.muster.codec.type.Wrappers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Note}s that a snapshot of some objects needs, by walking their state as the encoder does. The walk
 * skips plain values, so its cost grows only with the number of mutable objects.
 *
 * <p>A survey is valid until the state changes. It is confined to one thread.
 */
@SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
final class StateSurvey implements LiveState.Survey {
    /** The number of values of each field that an inspection examines. */
    static final int INSPECTED_MAX = 10_000;

    /** The number of mutable objects at which a survey becomes slow enough for callers to notice. */
    private static final int BRIEF_MAX = 50_000;

    // Shared objects are written for each reference, so that a later build may remove any field that holds them. That
    // ends when the repeated values exceed this number, plus a multiple of the other values.
    private static final int REPEATS_MIN = 1 << 18;
    private static final int REPEATS_RATIO = 16;

    private final Purpose purpose;
    private final Wrappers wrappers = new Wrappers();
    private final IdentityHashMap<Object, Identity> identities;
    private final IdentityHashMap<LiveState, List<FieldWalk>> walks = new IdentityHashMap<>();
    private final RecordTrials trials = new RecordTrials();
    private int ids;
    private int surveyed;
    private long repeatsLeft = REPEATS_MIN;

    /** Whether a field has changed its encoding during this survey, which must then be repeated. */
    private boolean outdated;

    private enum Purpose {
        SNAPSHOT,
        ROLLBACK,
        INSPECTION
    }

    /** One object of the state. It gets an id when a second reference to it is found. */
    private static final class Identity {
        private int id;

        /** The shape with which a reader has decoded the object by now, or null. */
        private @Nullable Shape<?> decodedAs;
    }

    /** Thrown to end a walk early: an inspection has seen enough of a field, or a time-limited survey is too large. */
    private static final class Enough extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Enough() {
            super(null, null, false, false);
        }
    }

    private StateSurvey(Purpose purpose, Collection<LiveState> states) {
        this.purpose = purpose;
        this.identities = new IdentityHashMap<>(
                purpose == Purpose.INSPECTION
                        ? 0
                        : states.stream().mapToInt(LiveState::objects).sum());
    }

    /**
     * Surveys states that are written to one snapshot, and may share objects.
     *
     * @throws NotEncodableException if a value cannot be encoded
     */
    static StateSurvey of(Collection<LiveState> states) {
        StateSurvey survey = new StateSurvey(Purpose.SNAPSHOT, states).add(states);
        return survey.outdated ? of(states) : survey;
    }

    /**
     * Surveys states that are saved to undo a write. A failure to save them is the result of that write, so it must be
     * the same in every version of Muster: writing them refuses a subclass, and this method throws nothing.
     */
    static StateSurvey forRollback(Collection<LiveState> states) {
        return new StateSurvey(Purpose.ROLLBACK, states).add(states);
    }

    /**
     * Examines up to {@code INSPECTED_MAX} values of each field, and reports to {@link StateFindings} what a snapshot
     * could not preserve.
     */
    static void inspect(LiveState state) {
        if (new StateSurvey(Purpose.INSPECTION, List.of()).add(List.of(state)).outdated) {
            inspect(state);
        }
    }

    /**
     * Returns a supplier of the survey of copied states, which may be called once on any thread. {@code copies} has the
     * fields of each state.
     */
    static Supplier<StateSurvey> ofCopies(List<LiveState> states, Function<LiveState, List<StateCopy.Field>> copies) {
        return () -> {
            StateSurvey survey = new StateSurvey(Purpose.SNAPSHOT, states);
            for (LiveState state : states) {
                survey.add(
                        state,
                        Set.of(),
                        walk -> copies.apply(state).get(walk.index).write(Packer.discarding(walk), walk));
            }
            return survey;
        };
    }

    private StateSurvey add(Collection<LiveState> states) {
        for (LiveState state : states) {
            Set<Object> kept = Collections.newSetFromMap(new IdentityHashMap<>());
            for (int i = 0; i < state.fields().size(); i++) {
                Object value = state.value(i);
                if (value != null && value == state.initial(i) && !Wrappers.isWrapper(value)) {
                    kept.add(value);
                }
            }
            add(state, kept, FieldWalk::run);
        }
        return this;
    }

    private void add(LiveState state, Set<Object> kept, Consumer<FieldWalk> walker) {
        int before = identities.size();
        List<FieldWalk> fields = new ArrayList<>();
        for (int i = 0; i < state.fields().size(); i++) {
            FieldWalk walk = new FieldWalk(state, i, kept);
            walker.accept(walk);
            fields.add(walk);
        }
        walks.put(state, fields);
        if (purpose != Purpose.INSPECTION) {
            state.objects(identities.size() - before);
        }
    }

    @Override
    public void write(LiveState state, Packer out) {
        state.write(out, this);
    }

    /** Returns the writer of one field of a surveyed state. */
    NotedWriter writer(LiveState state, int field) {
        FieldWalk walk = Objects.requireNonNull(walks.get(state)).get(field);
        if (walk.writer != null) {
            return walk.writer;
        }
        NotedWriter writer = new NotedWriter(purpose == Purpose.ROLLBACK ? null : state.subclasses());
        walk.writer = writer;
        for (int i = 0; i < walk.occurrences.size(); i++) {
            Identity identity = walk.occurrences.get(i);
            int id = identity == null ? 0 : identity.id;
            Note note = walk.notes.get(i);
            if (id != 0 || note != Note.NONE) {
                writer.add(i, id, i == 0 && walk.isInitial ? note.with(Note.INITIAL) : note);
            }
        }
        return writer;
    }

    /** The walk over one state field, or over its copy. */
    private final class FieldWalk implements Tracker, Occurrence.Visitor {
        private final LiveState state;
        private final int index;
        private final StateField field;
        private final FieldNotes live;
        private final Consumer<String> report;

        /** The objects that the constructor put into state fields and that are still there. */
        private final Set<Object> kept;

        // For each occurrence (see {@code Tracker.isOccurrence}), its object, or null if its identity does not matter.
        // {@code notes} has its note at the same index.
        private final List<@Nullable Identity> occurrences = new ArrayList<>();
        private final List<Note> notes = new ArrayList<>();

        private @Nullable NotedWriter writer;
        private @Nullable Object behindAccessor;
        private boolean isInitial;
        private int depth;
        private int visited;

        /** The number of enclosing views of a map, whose content a reader skips. */
        private int views;

        /**
         * The number of enclosing objects that were visited before. Revisiting their parts does not make those shared.
         */
        private int repeated;

        FieldWalk(LiveState state, int index, Set<Object> kept) {
            this.state = state;
            this.index = index;
            this.field = state.fields().get(index);
            this.kept = kept;
            this.live = new FieldNotes(state, index, wrappers);
            this.report = live::report;
        }

        void run() {
            if (purpose != Purpose.INSPECTION && field.codec().shape().isPlain()) {
                return;
            }
            Packer out = Packer.discarding(this);
            try {
                state.write(out, index);
            } catch (NotEncodableException e) {
                if (e.isTooDeep() && !undoes() && state.markDeep(index)) {
                    outdated = true;
                    return;
                }
                if (purpose == Purpose.SNAPSHOT) {
                    throw withStateAdvice(e);
                }
                // Only a snapshot learns whether references keep a large field within the depth.
                boolean unsure =
                        e.isTooDeep() && Graphs.isDeferred(field.codec().shape(), state.value(index));
                if (purpose == Purpose.INSPECTION && !unsure && !(e.getCause() instanceof Enough)) {
                    StateFindings.addFailure(withStateAdvice(e));
                }
                occurrences.clear();
            }
        }

        private NotEncodableException withStateAdvice(NotEncodableException e) {
            return e.isTooDeep()
                    ? new NotEncodableException(
                            field.id(),
                            e.reason() + ", through " + firstSteps(e.path()),
                            "Refer to the other object by its key, or annotate " + field.id() + " with @ObjectGraph")
                    : e;
        }

        private static String firstSteps(String path) {
            return String.join(", ", Stream.of(path.split(": ", -1)).distinct().toList());
        }

        @Override
        public void put(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
            Object held = FieldNotes.held(value, behindAccessor);
            behindAccessor = null;
            if (purpose == Purpose.INSPECTION && ++visited > INSPECTED_MAX) {
                throw new Enough();
            }
            if (purpose == Purpose.INSPECTION) {
                trials.check(shape, value, report);
            }
            if (!Tracker.isOccurrence(shape, value)) {
                descend(out, shape, value, initial);
                return;
            }
            boolean inGraph = Graphs.isWritten(out);
            if (purpose == Purpose.SNAPSHOT && ++surveyed == BRIEF_MAX && StateFindings.addLarge(field.id())) {
                throw new Enough();
            }
            boolean container = Shape.isContainer(shape);
            Wrappers.Unwrapped unwrapped = live.unwrap(shape, value, held);
            Object target = unwrapped.target();
            if (repeated == 0) {
                live.checkWrapper(held, report);
            }
            if (depth == 0 && container && live.isConstant(shape, value, unwrapped)) {
                return;
            }
            boolean identified = FieldNotes.hasIdentity(target, container);
            Identity known = identified ? identities.get(target) : null;
            if (known != null && omits(shape, known, unwrapped.names(), depth == 0 || inGraph)) {
                return;
            }
            // Report no findings if another reference to the object restores it with all its properties.
            boolean restoredElsewhere = known != null || (kept.contains(target) && !(depth == 0 && value == initial));
            Consumer<String> changes = restoredElsewhere ? _ -> {} : report;
            Note note = live.note(shape, value, held, unwrapped, initial, depth == 0, changes);
            if (container && known == null && purpose != Purpose.ROLLBACK && !FieldNotes.hasPlainKeys(shape)) {
                ValueNotes.checkKeys(
                        target, purpose == Purpose.INSPECTION ? INSPECTED_MAX : Integer.MAX_VALUE, changes);
            }
            boolean view = container && ContainerForms.isView(target);
            boolean root = depth == 0;
            Shape<Object> own = note.has(Note.SUBCLASS) ? live.subclass(shape, value, undoes()) : shape;
            enter(
                    new Occurrence(
                            identified ? target : null,
                            note,
                            unwrapped.names(),
                            root,
                            root && value == initial,
                            view,
                            inGraph),
                    known,
                    shape,
                    FieldNotes.elements(value),
                    () -> descend(out, own, value, initial));
        }

        @Override
        public void visit(Packer out, Object head, Occurrence.Content content) {
            Occurrence found = Occurrence.of(head);
            Identity known = found.target() == null ? null : identities.get(found.target());
            if (known != null && omits(content.shape(), known, found.wrappers(), found.root() || found.inGraph())) {
                content.skipContent();
            } else {
                enter(found, known, content.shape(), content.size(), () -> content.writeContent(out, this));
            }
        }

        @Override
        public boolean encodes() {
            return false;
        }

        /** Adds an occurrence, and visits its parts. {@code known} is null unless its object has occurred before. */
        private void enter(Occurrence found, @Nullable Identity known, Shape<?> shape, int size, Runnable parts) {
            isInitial |= found.initial();
            Identity identity = known;
            if (known == null && found.target() != null) {
                identity = new Identity();
                identities.put(found.target(), identity);
            } else if (known != null && known.id == 0 && repeated == 0) {
                known.id = ++ids;
            }
            if (found.inGraph() && found.root() && !Shape.isContainer(shape) && identity != null && identity.id == 0) {
                // With an id, the root is decoded into its field's initial object, which its children then refer to.
                identity.id = ++ids;
            }
            occurrences.add(identity);
            notes.add(found.note());
            // A graph has each node once, so the parts of a revisited object need ids of their own.
            int revisits = known == null || found.inGraph() ? 0 : 1;
            repeated += revisits;
            views += found.view() ? 1 : 0;
            long values = 1L + size;
            repeatsLeft += repeated > 0 ? -values : REPEATS_RATIO * values;
            parts.run();
            if (identity != null && known == null && repeated == 0 && views == 0) {
                identity.decodedAs = shape;
            }
            views -= found.view() ? 1 : 0;
            repeated -= revisits;
        }

        /** Notes a further reference to an object without its content, if the repeats have reached their limit. */
        private boolean omits(Shape<?> shape, Identity known, List<String> wrapped, boolean required) {
            if (repeatsLeft >= 0 || required || !shape.equals(known.decodedAs)) {
                return false;
            }
            known.id = known.id == 0 ? ++ids : known.id;
            occurrences.add(known);
            notes.add(new Note(0, 0, Note.OMITTED, "", 0, wrapped));
            return true;
        }

        @Override
        public boolean undoes() {
            return purpose == Purpose.ROLLBACK;
        }

        @Override
        public void behindAccessor(@Nullable Object held) {
            behindAccessor = held;
        }

        @Override
        public void beginLinks() {
            depth = 1;
        }

        @Override
        public void nullOptional() {
            live.reportNullOptional();
        }

        @Override
        public void sharedInitials(List<Object> objects) {
            live.addSharedInitials(objects);
        }

        private void descend(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
            boolean opaque =
                    shape instanceof GraphShape || shape instanceof JsonShape || shape instanceof ValueCodecShape;
            if (!opaque && (purpose == Purpose.INSPECTION || FieldNotes.hasOccurrences(shape))) {
                depth++;
                shape.put(out, value, initial);
                depth--;
            }
        }
    }
}
