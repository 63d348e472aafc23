package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives a verdict to each call that leaves the application's code. The first matching row decides, and a call without a
 * row is {@link Kind#UNKNOWN}.
 *
 * <p>Only the safe rows must be right for the check to be sound. The rows before them take exceptions out of safe
 * classes, or turn the default warning into an error or a more exact remedy.
 */
public final class CallTable {
    /** Matches {@code owner.name(descriptor)} of a call from its start. */
    private record Rule(Kind kind, Pattern call) {
        Rule(Kind kind, String... calls) {
            this(kind, Pattern.compile(String.join("|", calls)));
        }
    }

    /** The calls that hand work to another thread, and do not wait for it. */
    private static final Rule THREADS = new Rule(
            Kind.THREADS,
            "java/lang/Thread[\\w$]*\\.start(VirtualThread)?\\(",
            "io/smallrye/mutiny/[\\w/]+\\.(emitOn|runSubscriptionOn|delayIt|ifNoItem|withBackOff|ticks)\\(",
            "java/util/concurrent/CompletableFuture\\.\\w+Async\\(",
            "java/util/concurrent/\\w*Executor\\w*\\.(execute\\(|submit|schedule)");

    /** The other calls that use other threads. A write may use them correctly, so they only cause a warning there. */
    private static final Rule PARALLEL = new Rule(
            Kind.UNKNOWN,
            "java/(util/(Collection\\.parallelStream|stream/BaseStream\\.parallel)|net/http/HttpClient\\.sendAsync)\\(",
            "java/util/(Timer\\.schedule|Arrays\\.parallel|stream/Gatherers\\.mapConcurrent\\()",
            "java/util/concurrent/(Executor\\.(invoke|(lazy|external)Submit|\\w+Async\\()"
                    + "|CompletionStage\\.(\\w+Async|orTimeout|completeOnTimeout)\\("
                    + "|CompletionService\\.submit|ForkJoinTask\\.(fork|invokeAll)\\(|StructuredTaskScope\\.fork"
                    + "|SubmissionPublisher\\.(submit|offer|consume|subscribe)\\("
                    + "|ConcurrentHashMap\\.(forEach|search|reduce)\\w*\\(J)",
            "jakarta/(enterprise/event/Event\\.fireAsync|ejb/TimerService\\.create|servlet/AsyncContext\\.start\\("
                    + "|ws/rs/client/Invocation(\\$Builder)?\\.(async|rx|submit)\\()",
            "(reactor/core|io/reactivex)/[\\w/$]+\\.(subscribeOn|publishOn|observeOn|runOn|interval|delay\\w*)\\(",
            "io/helidon/(common/reactive/[\\w/$]+\\.(observeOn|interval|timer)\\(|faulttolerance/Async\\.invoke)",
            "io/vertx/[\\w/$]+\\.(executeBlocking\\w*|runOnContext|setTimer|setPeriodic)\\(");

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
            new Rule(Kind.CALENDAR, "java/util/(Gregorian)?Calendar\\.(getInstance|<init>\\((?!I))"),
            new Rule(
                    Kind.FILES,
                    "java/nio/file/Files\\.",
                    "java/io/(File(InputStream|OutputStream|Reader|Writer)|RandomAccessFile)\\.<init>",
                    "java/io/File\\.(exists|length|list|lastModified)",
                    "java/net/URL\\.open",
                    "javax/naming/\\w+\\.(lookup|doLookup)"),
            new Rule(Kind.HTTP, "java/net/http/HttpClient\\.send"),
            new Rule(
                    Kind.IO,
                    "java/net/Socket\\.<init>",
                    "javax?/sql/(DriverManager|DataSource)\\.getConnection",
                    "java/lang/(ProcessBuilder\\.start|Runtime\\.exec)"),
            THREADS,
            new Rule(
                    Kind.ENVIRONMENT,
                    "io/opentelemetry/api/trace/SpanContext\\.get",
                    "(io/micrometer|io/prometheus|org/eclipse/microprofile/metrics)/[\\w/$]+\\.\\w+\\(\\)[JD]",
                    "java/lang/System\\.(getenv|getProperty|getProperties)\\(",
                    "java/lang/(Integer\\.getInteger|Long\\.getLong|Boolean\\.getBoolean)",
                    "java/lang/(Runtime\\.(availableProcessors|\\w+Memory)|Thread\\.currentThread)",
                    "org/eclipse/microprofile/config/Config\\.get\\w*Value"),
            new Rule(
                    Kind.NODE,
                    "java/lang/ProcessHandle\\.current",
                    "java/net/InetAddress\\.getLocalHost",
                    "io/muster/cdi/(Cluster\\.self|Leadership\\.(isLeader|fencingToken))"),
            new Rule(
                    Kind.DEFAULTS,
                    "java/time/ZoneId\\.systemDefault",
                    "java/util/(TimeZone|Locale)\\.getDefault",
                    "java/nio/charset/Charset\\.defaultCharset"),
            new Rule(Kind.IDENTITY, "java/lang/System\\.identityHashCode"),
            new Rule(Kind.MATH, "java/lang/Math\\.(sin|cos|tan|tanh|exp|log|log10|cbrt)\\("),
            new Rule(Kind.POWER, "java/lang/Math\\.pow\\("),
            new Rule(
                    Kind.REQUEST,
                    "java/security/Principal\\.",
                    "jakarta/(security/enterprise|ws/rs/core)/SecurityContext\\.",
                    "jakarta/ws/rs/core/(HttpHeaders|UriInfo|Request)\\.",
                    "jakarta/servlet/(http/Http)?(ServletRequest|ServletResponse|Session)\\.",
                    "org/eclipse/microprofile/jwt/(JsonWebToken|ClaimValue)\\.",
                    "io/quarkus/security/identity/SecurityIdentity\\.",
                    "io/helidon/security/SecurityContext\\."),
            new Rule(
                    Kind.THREAD_LOCAL,
                    "io/opentelemetry/api/baggage/Baggage\\.(getEntry|asMap)",
                    "java/lang/((Inheritable)?ThreadLocal|ScopedValue)\\.(get|orElse|isBound)",
                    "org/(slf4j|jboss/log\\w+|apache/(logging/)?log4j)/(MDC|NDC|ThreadContext)\\.(get|peek|contains)"),
            new Rule(
                    Kind.SEND,
                    "(jakarta|javax)/(mail/Transport|jms/(JMS|Message)Producer)\\.send",
                    "jakarta/ws/rs/client/(Invocation\\$Builder|\\w+Invoker)\\.(post|put|delete)",
                    "io/quarkus/mailer/Mailer\\.send",
                    "org/eclipse/microprofile/reactive/messaging/Emitter\\.send",
                    "org/apache/kafka/clients/producer/(Kafka)?Producer\\.send"),
            new Rule(Kind.EVENT, "jakarta/enterprise/event/Event\\.fire"),
            new Rule(
                    Kind.GAUGE,
                    "io/micrometer/[\\w/]+/((Time)?Gauge|Function(Counter|Timer))\\.builder",
                    "(io/micrometer|org/eclipse/microprofile/metrics)/[\\w/]+(Registry|/Metrics)\\.gauge",
                    "io/opentelemetry/api/metrics/\\w+\\.buildWithCallback"),
            new Rule(Kind.HINT, "io/muster/service/topic/TransientTopic\\.publish\\("),
            new Rule(Kind.SERVICE, "io/muster/service/\\w+/[\\w$]+\\."),
            // This call uses other threads, but its result is that of a plain sort.
            new Rule(Kind.SAFE, "java/util/Arrays\\.parallelSort"),
            // The exceptions to the safe rows.
            PARALLEL,
            new Rule(
                    Kind.UNKNOWN,
                    "java/util/(ServiceLoader|Timer|\\w*ResourceBundle|WeakHashMap|Observable|zip/ZipFile)\\b",
                    "java/[\\w/]+\\.(parallel(Stream)?|\\w+Async|orTimeout|completeOnTimeout|delayedExecutor)\\(",
                    "java/(io/Print\\w+|util/Formatter)\\.<init>\\(Ljava/lang/String;",
                    "java/(time/[\\w/]+\\.dateNow\\((?!Ljava/time/Clock)|util/Properties\\.store)",
                    "kotlin/[\\w/]+\\.(shuffle|random)",
                    "org/apache/commons/lang3/ArrayUtils\\.shuffle",
                    "[\\w/$]+\\.(goodFastHash|identity\\w*String|toIdentityString)",
                    "(?!java/(nio/file/Path|io/File)\\.)[^(]+\\([^)]*Ljava/(io/File|nio/file/Path|net/URL);"),
            // The parts of the JDK and of the specifications that compute only with their arguments.
            new Rule(
                    Kind.SAFE,
                    "\\[",
                    "(javax?|jakarta|kotlin|io/muster)/[\\w/]*(Exception|Error|Throwable)\\.",
                    "java/lang/(Object|String|StringBuilder|StringBuffer|CharSequence|Appendable|Boolean|Byte"
                            + "|Character[\\w$]*|Short|Integer|Long|Float|Double|Number|Math|StrictMath|Enum|Record"
                            + "|Comparable|Iterable|AutoCloseable|Runnable|\\w*ThreadLocal|ScopedValue[\\w$]*)\\.",
                    "java/lang/Class\\.(get\\w*Name|get\\w+[cC]lass\\(|is\\w+|cast|getEnumConstants"
                            + "|getComponentType|desiredAssertion)",
                    "java/lang/(System\\.(arraycopy|lineSeparator)|Runtime\\.getRuntime|reflect/Array\\.)",
                    "java/(math|time|text|nio/charset)/",
                    "java/util/((function|stream|regex|zip|concurrent/(atomic|locks))/)?[\\w$]+\\.",
                    "java/util/random/RandomGenerator\\.",
                    "java/util/concurrent/(Concurrent[\\w$]+|CopyOnWrite\\w+|\\w*Blocking\\w+|CompletableFuture"
                            + "|CompletionStage|Future|Callable|TimeUnit|ThreadLocalRandom)\\.",
                    "java/io/((ByteArray|Data|Buffered|String|CharArray|Print|InputStream|OutputStream)?"
                            + "(Stream|Input|Output|InputStream|OutputStream|Reader|Writer)|Closeable)\\.",
                    "java/nio/(\\w*Buffer\\.|ByteOrder\\.|file/Paths?\\.(of|get|resolve|normalize|toString|\\w+With))",
                    "java/net/(URI|URLEncoder|URLDecoder|IDN)\\.",
                    "java/sql/(Date|Time|Timestamp)\\.",
                    "java/security/(MessageDigest\\.|SecureRandom\\.next|spec/)",
                    "javax/crypto/(Mac\\.|SecretKey(Factory)?\\.|spec/)",
                    "jakarta/json/",
                    "jakarta/ws/rs/core/(Response|UriBuilder|MediaType|GenericEntity|EntityTag|Link|CacheControl"
                            + "|Multivalued|(New)?Cookie)",
                    "jakarta/(inject/Provider|enterprise/(inject/Instance|event/Event|util/\\w+Literal))\\.",
                    "org/eclipse/microprofile/(config/ConfigProvider\\.getConfig|health/HealthCheckResponse)",
                    "io/muster/(Replayable|ApplyContext|LargeMap|CommandId)\\."),
            // Loggers, meters and spans. Each replica logs and counts.
            new Rule(
                    Kind.SAFE,
                    "java/(util/logging/(Logger|Level|LogRecord)\\.|lang/System(\\$Logger|\\.getLogger))",
                    "org/(slf4j|jboss/log\\w+|apache/(logging|log4j|commons/logging))/",
                    "io/(quarkus/logging|micrometer|opentelemetry|prometheus|helidon/(metrics|tracing))/",
                    "io/github/oshai/kotlinlogging/",
                    "org/eclipse/microprofile/metrics/"),
            // Pure helpers whose code uses reflection, caches or more classes than LibraryCode reads.
            new Rule(
                    Kind.SAFE,
                    "com/google/common/(collect|hash|math|primitives|escape|html|xml)/",
                    "com/google/common/(io/BaseEncoding|net/UrlEscapers|base/(Preconditions|Verify|Strings|Joiner"
                            + "|Splitter|CharMatcher|CaseFormat|Ascii|Utf8|(More)?Objects|Optional|Enums"
                            + "|Predicates?|Functions?|Supplier|Converter))\\b",
                    "org/apache/commons/lang3/(math/|tuple/|mutable/|builder/(Equals|HashCode|CompareTo)Builder\\."
                            + "|((String|Array|Object|Boolean|Char|Enum|RegEx)Utils|Strings|Validate|\\w*Range)\\.)",
                    "(com/fasterxml|tools)/jackson/(core|databind|datatype|module)/",
                    "com/google/gson/",
                    "io/vertx/core/json/",
                    "io/smallrye/mutiny/(tuples/|unchecked/|Uni\\.|groups/Uni(On\\w+|Combine|Zip|AndGroup\\w*|Join)\\b"
                            + "|groups/UniCreate\\.(\\w*[iI]tem|optional|failure|deferred|completionStage)\\()",
                    "kotlin/(jvm|collections|sequences|text|ranges|comparisons|math|enums|internal)/",
                    "kotlin/\\w+(\\$\\w+)?\\.",
                    "lombok/"));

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

    /** The safe calls that take the default zone although they may name a locale. */
    private static final Rule ZONED = new Rule(
            Kind.IMPLICIT,
            "java/text/(SimpleDateFormat\\.<init>|\\w*DateFormat\\.get\\w*Instance)",
            "java/util/(Gregorian)?Calendar(\\$Builder\\.build|\\.(getInstance|<init>)\\((?!Ljava/util/TimeZone))",
            "java/(util|sql)/(Date|Time|Timestamp)\\.(parse|to(Locale|GMT)?String"
                    + "|getTimezoneOffset|UTC|<init>\\((III|Ljava)"
                    + "|[gs]et(Year|Month|Date|Day|Hours|Minutes|Seconds))");

    /** The other safe calls that take the default locale, or something else of their JVM. */
    private static final Rule PLATFORM = new Rule(
            Kind.IMPLICIT,
            "java/(util|text|time|nio/charset)/[\\w/$]+\\.(getDisplay\\w+|getSymbol|toFormatter)\\((?![^)]*Locale)",
            "java/text/\\w+(Format|Symbols)\\.(<init>|get\\w*Instance)\\(\\)",
            "java/util/(Formatter\\.<init>\\((?![^)]*Locale)|Scanner\\.(hasN|n)ext(Float|Double|BigDecimal))",
            "java/io/Print\\w+\\.(printf|format)\\(Ljava/lang/String",
            "java/time/(format/(DecimalStyle\\.ofDefaultLocale|DateTimeFormatter\\.getLocale)"
                    + "|ZoneOffset\\.systemDefault)",
            "java/util/(SimpleTimeZone\\.getDefault|\\w+SummaryStatistics\\.toString)",
            "java/[\\w/]+\\.(getStackTrace|printStackTrace|aliases|getAvailable\\w+|available[A-Z]\\w+)\\(");

    private static final Pattern PASSWORDS =
            Pattern.compile("PBEKeySpec|[BS][Cc]rypt|Argon2|identitystore/.*Hash|PasswordEncoder$");

    private static final Pattern TIME_CONVERSION = Pattern.compile("%[-<\\d$]*[tT]|\\{\\d+, ?(date|time)");

    /** The calls of services that become part of a write. */
    static final Pattern STARTS_WORK = Pattern.compile("io/muster/service/(job/(Jobs|JobType)\\.(enqueue|reschedule)"
            + "|workflow/Workflows\\.start|topic/DurableTopic\\.publish(All)?)");

    /** The calls of services that change their data or start work. */
    static final Pattern CHANGES_SERVICE = Pattern.compile("io/muster/service/\\w+/("
            + "(Replicated(?!Collections)\\w+|ClusterLatch)\\.((put|add|remove|replace|compute|poll|update)\\w*"
            + "|set|merge|clear|retainAll|sort|swap|truncate|take|increment|compareAndSet|countDown|trySetCount)"
            + "|(Jobs|JobType|(Stored|Cluster)Schedules|Workflow(s|Handle|Execution)|\\w*Outbox(Writer)?"
            + "|Entities|EntityRef|\\w+Topic|TopicProducer)\\.((enqueue|start|signal|tell|applyTo|retry)\\w*"
            + "|publish(All)?|send|trySend|execute|request|put|reschedule|backfill|trigger|restart|cancel|terminate"
            + "|pause|resume|delete))");

    /** The descriptors of the services that are collections of the JDK, and of the type that their views have. */
    private static final Set<String> COLLECTIONS = Set.of(
            "Lio/muster/service/collection/ReplicatedMap;",
            "Lio/muster/service/collection/ReplicatedList;",
            "Lio/muster/service/collection/ReplicatedSet;",
            "Lio/muster/service/collection/ReplicatedObject;");

    /** The annotation of an entity's method whose calls are stored. */
    private static final Pattern PERSISTED =
            Pattern.compile("@io\\.muster\\.service\\.entity\\.Rpc\\(.*\\bpersisted=true.*");

    /** The calls of services that only name work, and so need no other node. */
    static final Pattern NAMES_WORK = Pattern.compile(
            "io/muster/service/(job/(Jobs\\.of|JobType\\.name)|topic/(Topics\\.durable|DurableTopic\\.name)"
                    + "|workflow/(Workflows\\.keyOf|Workflow(Handle|Execution)\\.(key|type|runId)))");

    /** Matches the conversions of a format string whose output depends on the locale. */
    private static final Pattern LOCALIZED = Pattern.compile("%[-#+ 0,(<\\d$.]*[dfegEGtTSC]");

    /** Matches the letters of a date pattern whose output depends on the locale. */
    private static final Pattern DATE_WORDS = Pattern.compile("MMM|LLL|\\b[EaGYwWecz]+\\b");

    private CallTable() {}

    /**
     * Returns the verdict of a call.
     *
     * @param owner the binary or internal name of the class
     * @param method the name and descriptor; empty for the verdict that the class has without an exception
     */
    public static Kind verdict(String owner, String method) {
        String text = owner.replace('.', '/') + "." + method;
        for (Rule rule : RULES) {
            if (rule.call().matcher(text).lookingAt()) {
                return rule.kind();
            }
        }
        return Kind.UNKNOWN;
    }

    /** Returns whether a call runs code on another thread. The call may name a subtype of a listed class. */
    public static boolean startsThread(Class<?> owner, ClassFile.Use call) {
        return CopyObjects.supertypes(owner).stream()
                .map(type -> type.getName().replace('.', '/') + "." + call.method())
                .anyMatch(text -> THREADS.call().matcher(text).lookingAt()
                        || PARALLEL.call().matcher(text).lookingAt());
    }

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

    /** Returns whether a safe call uses the default zone. It takes the same as {@link #usesDefaults}. */
    static boolean usesDefaultZone(ClassFile.Use call, List<Instruction> method) {
        String text = call.owner() + "." + call.method();
        return (text.startsWith("java/lang/String.format") || text.startsWith("java/text/MessageFormat.<init>"))
                ? constants(method).anyMatch(TIME_CONVERSION.asPredicate())
                : ZONED.call().matcher(text).lookingAt();
    }

    /** Returns whether a call computes a digest, or belongs to an algorithm for passwords. */
    static boolean hashes(ClassFile.Use call) {
        return call.owner().equals("java/security/MessageDigest")
                || (!call.owner().startsWith("java/") && isForPasswords(call));
    }

    /** Returns whether a call in the code of {@code user} changes the data of a service, or starts work. */
    public static boolean changesService(ClassFile.Use call, Class<?> user) {
        return CHANGES_SERVICE.matcher(call.owner() + "." + call.name()).matches() || isPersisted(call, user);
    }

    /** Returns whether a call in the code of {@code user} is a persisted call of an entity. */
    public static boolean isPersisted(ClassFile.Use call, Class<?> user) {
        return Classes.load(call.owner(), user).filter(Class::isInterface).stream()
                .flatMap(type -> ClassMembers.declared(type::getMethods).stream())
                .filter(method -> Classes.signature(method).equals(call.method()))
                .flatMap(method -> Stream.of(method.getAnnotations()))
                .anyMatch(each -> PERSISTED.matcher(each.toString()).matches());
    }

    /** Returns whether a descriptor names a service that code can change through a type of the JDK. */
    static boolean isReplicatedCollection(String descriptor) {
        return COLLECTIONS.contains(descriptor);
    }

    public static boolean isForPasswords(ClassFile.Use call) {
        return PASSWORDS.matcher(call.owner()).find();
    }

    static boolean usesPlatform(ClassFile.Use call) {
        return PLATFORM.call().matcher(call.owner() + "." + call.method()).lookingAt();
    }

    private static Stream<String> constants(List<Instruction> method) {
        return method.stream()
                .map(Instruction::constant)
                .filter(Objects::nonNull)
                .map(MethodBody.Constant::text);
    }
}
