package io.muster.lite;

import io.muster.Replayable;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Beans for {@link DataLossChecksTest}. The name of each method begins with what the deployment must say of it. */
@SuppressWarnings({
    "NullAway",
    "UnusedVariable",
    "JavaUtilDate",
    "StringCaseLocaleUsage",
    "DefaultCharset",
    "ImmutableEnumChecker",
    "JavaTimeDefaultTimeZone",
    "TimeInStaticInitializer"
}) // The mistakes are planted.
final class ForkingBeans {
    private ForkingBeans() {}

    public interface Stamped {
        void setText(String text);

        default void stamp() {
            setText(Instant.now().toString());
        }
    }

    public static class Note implements Stamped {
        String text = "";
        String title = "";
        List<String> tags = new ArrayList<>();

        @Override
        public void setText(String text) {
            this.text = text;
        }

        void shake() {
            text = "" + Math.random();
        }
    }

    enum Ids {
        RANDOM {
            @Override
            String next() {
                return UUID.randomUUID().toString();
            }
        },
        FIXED;

        String next() {
            return "one";
        }
    }

    enum Registry {
        INSTANCE;
        final List<String> names = new ArrayList<>();
    }

    public interface Label {
        String text();
    }

    record Source(Supplier<UUID> ids) {}

    public abstract static class Repository<T extends Stamped> {
        final List<T> all = new ArrayList<>();

        @Replicated
        public T errorInDefaultMethod(T item) {
            item.stamp();
            all.add(item);
            return item;
        }
    }

    @ApplicationScoped
    public static class Flows extends Repository<Note> {
        private static final Source SOURCE = new Source(UUID::randomUUID);
        private static final UUID OF_NODE = Replayable.randomUUID();
        private static final LocalDate STARTED = LocalDate.now(Replayable.clock());

        @DeterminismReviewed("MUSTER-1122, MUSTER-1128: the same on all nodes")
        private static final String REGION = System.getenv("REGION");

        @DeterminismReviewed("MUSTER-1128: it is assigned before each use")
        private static String passed;

        private String text = "";

        @Replicated
        public int errorInArgument(Note note) {
            note.text = UUID.randomUUID().toString();
            all.add(note);
            return 1;
        }

        @Replicated
        public int errorAfterStoring(Note note) {
            all.add(note);
            note.setText(LocalDate.now().toString());
            return 1;
        }

        @Replicated
        public int errorInPart(Note note) {
            note.tags.add("" + System.currentTimeMillis());
            all.add(note);
            return 1;
        }

        @Replicated
        public int errorInElements(List<Note> notes) {
            notes.forEach(Note::shake);
            all.addAll(notes);
            return 1;
        }

        @Replicated
        public Note errorInResult(Note note) {
            note.text = "" + new Random().nextInt();
            return note;
        }

        @Replicated
        public String errorByChoice(String one, String other) {
            if (Math.random() < 0.5) {
                return one;
            }
            return other;
        }

        @Replicated
        public void errorThroughStatic() {
            passed = UUID.randomUUID().toString();
            text = passed;
        }

        @Replicated
        public void errorThroughJoiner() {
            StringJoiner joiner = new StringJoiner(",");
            joiner.add("" + System.nanoTime());
            text = joiner.toString();
        }

        @Replicated
        public void errorThroughComposition() {
            Function<String, String> first = any -> any + Math.random();
            text = first.andThen(String::strip).apply("a");
        }

        @Replicated
        public void errorThroughAnonymousClass() {
            all.forEach(new Consumer<Note>() {
                @Override
                public void accept(Note note) {
                    note.text = "" + Math.random();
                }
            });
        }

        @Replicated
        public void errorThroughEnum() {
            text = Ids.RANDOM.next();
        }

        @Replicated
        public void errorThroughPlainObject() {
            text = SOURCE.ids().get().toString();
        }

        @Replicated
        public void errorThroughOpenInterface(Label label) {
            text = label.text();
        }

        @Replicated
        public void errorDrawnOnce() {
            text = OF_NODE.toString();
        }

        @Replicated
        public void errorReadOnce() {
            text = STARTED.toString();
        }

        public int errorInRead() {
            all.forEach(Flows::blank);
            return 1;
        }

        private static void blank(Stamped stamped) {
            stamped.setText("");
        }

        @Replicated
        public int warningWithoutEffect(Note note) {
            note.text = "" + System.nanoTime();
            text = note.title;
            return 1;
        }

        @Replicated
        public void warningOfLocale(String name) {
            text = name.toLowerCase();
        }

        @Replicated
        public void warningOfFormat(int number) {
            text = String.format("%03d", number);
        }

        @Replicated
        public int warningOfCharset(String name) {
            return name.getBytes().length;
        }

        @Replicated
        public void warningOfZone(Date date) {
            text = date.toString();
        }

        @Replicated
        public void quietFormat(String name) {
            text = String.format("<%s>", name);
        }

        @Replicated
        public void quietConstants() {
            text = Ids.FIXED.next() + REGION;
        }
    }

    @ApplicationScoped
    public static class Statics {
        private static final Map<String, String> PAGES = new HashMap<>();
        private static final AtomicLong HITS = new AtomicLong();
        private static final Map<String, Pattern> PATTERNS = new HashMap<>();
        private static final List<String> SEEN = new ArrayList<>();
        static final List<String> SHARED = new ArrayList<>();
        private static String motto = "";
        private static Pattern lazy;
        private transient long last;

        @Replicated
        public void quietPut(String key) {
            PAGES.put(key, key);
            HITS.incrementAndGet();
            motto = key;
            Registry.INSTANCE.names.add(key);
            SHARED.add(key);
        }

        public String errorFromMap(String key) {
            return PAGES.get(key);
        }

        public long errorFromCounter() {
            return HITS.get();
        }

        public String errorFromVariable() {
            return motto;
        }

        public int errorFromEnum() {
            return Registry.INSTANCE.names.size();
        }

        @Replicated
        public int errorInWrite(String name) {
            SEEN.add(name);
            return SEEN.size();
        }

        @Replicated
        public long errorFromTransient() {
            return ++last;
        }

        @Replicated
        public boolean warningOfCache(String regex) {
            return PATTERNS.computeIfAbsent(regex, Pattern::compile)
                    .matcher("a")
                    .matches();
        }

        @Replicated
        public boolean warningOfLazyConstant(String text) {
            if (lazy == null) {
                lazy = Pattern.compile("a");
            }
            return lazy.matcher(text).matches();
        }
    }

    @ApplicationScoped
    public static class StaticReader {

        public int errorFromOtherBean() {
            return Statics.SHARED.size();
        }
    }

    /** Has each expression that a message prints. */
    @ApplicationScoped
    public static class Remedied {
        private static final Random RANDOM = Replayable.random();
        private static final Clock CLOCK = Replayable.clock();
        private final List<Note> notes = new ArrayList<>();

        @Replicated
        public Note quietSave(Note note) {
            Stream.<Object>of(
                            Replayable.randomUUID(),
                            Replayable.now(),
                            LocalDate.now(Replayable.clock()),
                            Replayable.clock().millis(),
                            Date.from(Replayable.now()).getTime(),
                            Replayable.random().nextDouble(),
                            RANDOM.nextLong(),
                            CLOCK.instant(),
                            GregorianCalendar.from(ZonedDateTime.now(Replayable.clock()))
                                    .getTimeInMillis(),
                            note.title.toLowerCase(Locale.ROOT),
                            String.format(Locale.ROOT, "%03d", 7),
                            note.title.getBytes(StandardCharsets.UTF_8).length)
                    .forEach(value -> note.tags.add(value.toString()));
            Collections.shuffle(note.tags, Replayable.random());
            notes.add(note);
            return note;
        }

        public List<String> quietTags() {
            return notes.getFirst().tags;
        }
    }
}
