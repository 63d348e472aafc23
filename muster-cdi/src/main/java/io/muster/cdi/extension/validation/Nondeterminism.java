package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One place where code obtains a value that can differ between replicas.
 *
 * @param kind the kind of value
 * @param what the call or field, such as {@code Instant.now()}
 * @param chain the calls that lead there
 */
public record Nondeterminism(Kind kind, String what, CallChain chain) {
    private static final String RANDOM_REMEDY = "Inject a @Deterministic RandomGenerator, or use ApplyContext.random()";
    private static final String ARGUMENT_REMEDY = "Obtain the value in the caller and pass it as an argument";

    /** The kinds of non-determinism, each with its remedy. */
    public enum Kind {
        CLOCK("Inject a @Deterministic Clock, or use ApplyContext.time()"),
        CALENDAR("Set its time from ApplyContext.time() or a @Deterministic Clock"),
        RANDOM(RANDOM_REMEDY),
        RANDOM_FIELD(RANDOM_REMEDY),
        UUID("Use ApplyContext.nextUuid()"),
        IO("Do the I/O in the caller and pass the data as an argument"),
        THREADS("Do the work on the thread that runs the write"),
        ENVIRONMENT(ARGUMENT_REMEDY),
        DEFAULTS("Name the zone, locale or charset, such as ZoneOffset.UTC"),
        IDENTITY("Derive the value from the object's fields"),
        STATIC_FIELD("Keep the value in a state field of the bean"),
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
            new Rule(Kind.UUID, "java/util/UUID\\.randomUUID"),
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
