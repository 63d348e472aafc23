package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One place where code obtains a value that can differ between replicas.
 *
 * @param kind the kind of value
 * @param what the call or field, such as {@code Instant.now()}
 * @param chain the calls that lead there
 * @param fix where and how to change the code
 * @param field the unreplicated field that the value is loaded from, or null
 */
public record Nondeterminism(
        Kind kind,
        String what,
        CallChain chain,
        Fix fix,
        @Nullable Field field) {
    private static final String ARGUMENT_REMEDY = "Obtain the value in the caller and pass it as an argument";

    /**
     * The change that removes an input.
     *
     * @param place the file and line, or empty if they are unknown
     * @param cause a text that is equal for all inputs that this change removes
     */
    record Fix(String remedy, String place, String cause) {}

    /** The kinds of non-determinism, each with its remedy. */
    public enum Kind {
        CLOCK("Use Replayable.clock(), or inject a @Deterministic Clock"),
        CALENDAR("Write GregorianCalendar.from(ZonedDateTime.now(Replayable.clock())) instead"),
        RANDOM("Use Replayable.random(), or inject a @Deterministic RandomGenerator"),
        RANDOM_FIELD("Declare the field as a Random, and initialize it with Replayable.random()"),
        UUID("Write Replayable.randomUUID() instead"),
        IO("Do the I/O in the caller and pass the data as an argument"),
        THREADS("Do the work on the thread that runs the write"),
        ENVIRONMENT(ARGUMENT_REMEDY),
        DEFAULTS("Name the zone, locale or charset, such as ZoneOffset.UTC"),
        IMPLICIT_DEFAULTS("Name the locale, zone or charset, such as Locale.ROOT"),
        IDENTITY("Derive the value from the object's fields"),
        STATIC_FIELD("Keep the value in a state field of the bean: remove static"),
        LOCAL_STATE("Keep the value in a state field of a replicated bean"),
        LIBRARY(ARGUMENT_REMEDY),
        MATH("Use StrictMath"),
        POWER("Use StrictMath");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        String remedy() {
            return remedy;
        }

        /** Returns whether replicas get different values even if their machines and settings are the same. */
        boolean alwaysDiffers() {
            return switch (this) {
                case CLOCK, CALENDAR, RANDOM, RANDOM_FIELD, UUID, IDENTITY -> true;
                default -> false;
            };
        }

        /** Returns whether a use deserves a warning even if its value reaches neither state nor result. */
        public boolean alwaysReported() {
            return this == CLOCK || this == RANDOM || this == UUID || this == IO || this == THREADS;
        }
    }

    /** Matches {@code owner.name(descriptor)} of a call from its start. */
    private record Rule(Kind kind, Pattern call) {
        Rule(Kind kind, String... calls) {
            this(kind, Pattern.compile(String.join("|", calls)));
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule(
                    Kind.CLOCK,
                    "java/time/[\\w/]+\\.now\\((Ljava/time/ZoneId;)?\\)",
                    "java/time/(Clock|InstantSource)\\.(system|tick(Millis|Seconds|Minutes))",
                    "java/lang/System\\.(currentTimeMillis|nanoTime)",
                    "java/util/Date\\.<init>\\(\\)"),
            new Rule(Kind.UUID, "java/util/UUID\\.(randomUUID|ofEpochMillis)"),
            new Rule(
                    Kind.RANDOM,
                    "java/util/(Splittable)?Random\\.<init>\\(\\)",
                    "java/lang/(Strict)?Math\\.random",
                    "java/security/SecureRandom\\.(<init>|getInstanceStrong)",
                    "java/util/concurrent/ThreadLocalRandom\\.current",
                    "java/util/random/RandomGenerator\\.(getDefault|of)\\(",
                    "java/util/Collections\\.shuffle\\(Ljava/util/List;\\)"),
            new Rule(
                    Kind.IO,
                    "java/nio/file/Files\\.",
                    "java/io/(File(InputStream|OutputStream|Reader|Writer)|RandomAccessFile)\\.<init>",
                    "java/io/File\\.(exists|length|list|lastModified)",
                    "java/net/(Socket\\.<init>|URL\\.open|http/HttpClient\\.send)",
                    "javax?/sql/(DriverManager|DataSource)\\.getConnection",
                    "javax/naming/\\w+\\.(lookup|doLookup)",
                    "java/lang/(ProcessBuilder\\.start|Runtime\\.exec)"),
            new Rule(
                    Kind.THREADS,
                    "java/lang/Thread[\\w$]*\\.start",
                    "java/util/concurrent/CompletableFuture\\.\\w+Async\\(",
                    "java/util/concurrent/\\w*Executor\\w*\\.(execute|submit|schedule)"),
            new Rule(
                    Kind.ENVIRONMENT,
                    "java/lang/System\\.(getenv|getProperty|getProperties)\\(",
                    "java/lang/(Integer\\.getInteger|Long\\.getLong|Boolean\\.getBoolean)",
                    "java/lang/Runtime\\.(availableProcessors|\\w+Memory)",
                    "java/lang/(Thread\\.currentThread|ProcessHandle\\.current)",
                    "java/net/InetAddress\\.getLocalHost",
                    "org/eclipse/microprofile/config/Config\\.get\\w*Value",
                    "io/muster/cdi/(Cluster\\.self|Leadership\\.(isLeader|fencingToken))"),
            new Rule(
                    Kind.DEFAULTS,
                    "java/time/ZoneId\\.systemDefault",
                    "java/util/(TimeZone|Locale)\\.getDefault",
                    "java/nio/charset/Charset\\.defaultCharset"),
            new Rule(Kind.IDENTITY, "java/lang/System\\.identityHashCode"),
            new Rule(Kind.MATH, "java/lang/Math\\.(sin|cos|tan|tanh|exp|log|log10|cbrt)\\("),
            new Rule(Kind.POWER, "java/lang/Math\\.pow\\("));

    private static final Rule IMPLICIT = new Rule(
            Kind.IMPLICIT_DEFAULTS,
            "java/lang/String\\.(to(Lower|Upper)Case\\(\\)|getBytes\\(\\)|<init>\\(\\[B(II)?\\))",
            "java/text/(Simple(?=Date)|Decimal|Message)\\w*Format\\.<init>\\((Ljava/lang/String;)?\\)",
            "java/text/(\\w+Format|Collator|BreakIterator)\\.get\\w*Instance\\(I*\\)",
            "java/text/MessageFormat\\.format\\(Ljava/lang/String;",
            "java/time/format/DateTimeFormatter\\.ofLocalized",
            "java/util/Currency\\.get(Symbol|DisplayName)\\(\\)",
            "java/util/Date\\.(toString|[gs]et(Year|Month|Date|Day|Hours|Minutes)|<init>\\(III)",
            "java/sql/(Date|Time|Timestamp)\\.(valueOf|toLocal|toString)",
            "java/io/(InputStreamReader|OutputStreamWriter)\\.<init>\\([\\w/]+;\\)",
            "java/io/ByteArrayOutputStream\\.toString\\(\\)",
            "java/net/URL(En|De)coder\\.\\w+\\(Ljava/lang/String;\\)");

    /** Matches the conversions of a format string whose output depends on the locale. */
    private static final Pattern LOCALIZED = Pattern.compile("%[-#+ 0,(<\\d$.]*[dfegEGtTSC]");

    /** Matches the letters of a date pattern whose output depends on the locale. */
    private static final Pattern DATE_WORDS = Pattern.compile("MMM|LLL|\\b[EaGYwWecz]+\\b");

    /**
     * Returns whether a call uses the default locale, zone or charset without naming it.
     *
     * @param method the code of the calling method, whose string constants may include the call's format
     */
    static boolean usesDefaults(ClassFile.Use call, List<Instruction> method) {
        String text = call.owner() + "." + call.method();
        if (text.startsWith("java/lang/String.format") && !text.contains("Locale")) {
            List<String> formats =
                    constants(method).filter(each -> each.contains("%")).toList();
            return formats.isEmpty() || formats.stream().anyMatch(LOCALIZED.asPredicate());
        }
        if (text.startsWith("java/time/format/DateTimeFormatter.ofPattern") && !text.contains("Locale")) {
            return constants(method).anyMatch(DATE_WORDS.asPredicate());
        }
        return IMPLICIT.call().matcher(text).lookingAt();
    }

    private static Stream<String> constants(List<Instruction> method) {
        return method.stream()
                .map(Instruction::constant)
                .filter(Objects::nonNull)
                .map(MethodBody.Constant::text);
    }

    /** Returns whether a call creates a calendar that starts at the current time. */
    static boolean createsCalendar(ClassFile.Use call) {
        return call.owner().matches("java/util/(Gregorian)?Calendar")
                && (call.name().equals("getInstance")
                        || (call.name().equals("<init>") && !call.descriptor().startsWith("(I")));
    }

    /** Returns the kind of non-determinism that a call introduces, or null. */
    public static @Nullable Kind of(ClassFile.Use call) {
        String text = call.owner() + "." + call.method();
        for (Rule rule : RULES) {
            if (rule.call().matcher(text).lookingAt()) {
                return rule.kind();
            }
        }
        return null;
    }
}
