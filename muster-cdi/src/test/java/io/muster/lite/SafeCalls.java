package io.muster.lite;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.validation.flow.CallLists;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.text.DateFormat;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.text.MessageFormat;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.FormatStyle;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Scanner;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A program that prints the outcomes of the probes, and of each call of the JDK that is listed as free of inputs. */
@SuppressWarnings({"JavaUtilDate", "UnnecessaryStringBuilder"})
final class SafeCalls {
    private static final Pattern CLASSES =
            Pattern.compile("java/(util|util/regex|text|math|time|time/\\w+|nio/charset)/[\\w$]+"
                    + "|java/lang/(String\\w*|Character|Integer|Long|Double|Float|Boolean|(Strict)?Math)"
                    + "|java/sql/(Date|Time|Timestamp)");

    /** The calls that change the JVM, and those that the data flow judges by their operands. */
    private static final Pattern SKIPPED = Pattern.compile("setDefault|register\\w+|wait|notify(All)?|hashCode|main");

    private SafeCalls() {}

    public static void main(String[] arguments) throws Exception {
        // Shift the sequence of identity hashes.
        Stream.generate(Object::new).limit(Integer.parseInt(arguments[1])).forEach(System::identityHashCode);
        Map<String, String> outcomes = new TreeMap<>(JdkProbes.outcomes());
        for (Class<?> type : classes()) {
            Stream.<Executable>concat(Stream.of(type.getConstructors()), Stream.of(type.getMethods()))
                    .filter(each ->
                            !SKIPPED.matcher(each.getName()).matches() && each.getDeclaringClass() != Object.class)
                    .sorted(Comparator.comparing(Executable::toString))
                    .forEach(each -> run(type, each, outcomes));
        }
        Files.write(
                Path.of(arguments[0]),
                outcomes.entrySet().stream()
                        .map(each -> each.getKey() + " "
                                + Arrays.hashCode(each.getValue().toCharArray()))
                        .toList());
    }

    private static List<Class<?>> classes() throws IOException, ClassNotFoundException {
        List<Class<?>> found = new ArrayList<>();
        for (String module : List.of("java.base", "java.sql")) {
            Path root = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules", module);
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted().toList()) {
                    String name = root.relativize(file).toString().replace(".class", "");
                    if (CLASSES.matcher(name).matches() && Files.isRegularFile(file)) {
                        found.add(Class.forName(name.replace('/', '.'), false, ClassLoader.getPlatformClassLoader()));
                    }
                }
            }
        }
        found.removeIf(type -> !Modifier.isPublic(type.getModifiers()));
        return found;
    }

    /** Returns values that are the same in every JVM. A parameter gets the first that fits. */
    private static List<Object> samples() {
        ZonedDateTime time = Instant.ofEpochSecond(1_600_000_000).atZone(ZoneId.of("Europe/Athens"));
        return List.of(
                "1",
                1,
                1L,
                1.5,
                1.5f,
                'i',
                true,
                new byte[] {49},
                new char[] {'i'},
                new int[] {1},
                new Object[] {1.5},
                new BigDecimal("1.5"),
                Locale.FRANCE,
                time.getZone(),
                time.getOffset(),
                time,
                time.toInstant(),
                time.toLocalDate(),
                time.toLocalTime(),
                time.toLocalDateTime(),
                time.toOffsetDateTime(),
                time.getDayOfWeek(),
                time.getMonth(),
                time.getChronology(),
                Duration.ofHours(1),
                Clock.fixed(time.toInstant(), time.getZone()),
                ChronoField.YEAR,
                ChronoUnit.DAYS,
                TextStyle.FULL,
                FormatStyle.MEDIUM,
                DateTimeFormatter.ISO_DATE_TIME,
                new Date(1),
                new java.sql.Date(1),
                new java.sql.Time(1),
                new Timestamp(1),
                TimeZone.getTimeZone(time.getZone()),
                GregorianCalendar.from(time),
                Currency.getInstance("EUR"),
                StandardCharsets.UTF_8,
                new DecimalFormat("0.0", DecimalFormatSymbols.getInstance(Locale.ROOT)),
                Pattern.compile("1"),
                new UUID(1, 1),
                new StringBuilder("i"),
                new ArrayList<>(List.of("a", "b")),
                new TreeSet<>(List.of("a", "b")),
                new TreeMap<>(Map.of("a", "b")));
    }

    private static Object sample(Class<?> type) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        return samples().stream().filter(boxed::isInstance).findFirst().orElse(null);
    }

    private static void run(Class<?> type, Executable call, Map<String, String> outcomes) {
        String method = Classes.signature(call);
        int parameters = method.indexOf('(');
        ClassFile.Use use = new ClassFile.Use(
                Opcode.INVOKEVIRTUAL,
                type.getName().replace('.', '/'),
                method.substring(0, parameters),
                method.substring(parameters));
        if (!CallLists.isFreeOfInputs(use)) {
            return;
        }
        Object[] arguments =
                Stream.of(call.getParameterTypes()).map(SafeCalls::sample).toArray();
        Object receiver = call instanceof Constructor || Modifier.isStatic(call.getModifiers()) ? "" : sample(type);
        if (receiver == null || Stream.of(arguments).anyMatch(Objects::isNull)) {
            return;
        }
        try {
            Object result = call instanceof Method named
                    ? named.invoke(receiver, arguments)
                    : ((Constructor<?>) call).newInstance(arguments);
            outcomes.put(use.owner() + "." + method, show(result) + show(receiver));
        } catch (InvocationTargetException e) {
            outcomes.put(use.owner() + "." + method, e.getCause().getClass().getName());
        } catch (ReflectiveOperationException closed) {
            // No application can make this call.
        }
    }

    /** Returns the value of an object, without what only its own {@code toString} takes from the JVM. */
    private static String show(Object value) {
        return switch (value) {
            case null -> "";
            case Date date -> "" + date.getTime();
            case Calendar calendar ->
                calendar.getTimeInMillis() + calendar.getTimeZone().getID() + calendar.getFirstDayOfWeek();
            case DateFormat format -> format.format(new Date(1));
            case DecimalFormat format -> format.format(1234.5);
            case MessageFormat format -> format.toPattern();
            case Scanner scanner -> scanner.next();
            case Object statistics when statistics.getClass().getName().endsWith("Statistics") -> "";
            case Object[] array ->
                Stream.of(array).map(SafeCalls::show).toList().toString();
            default -> value.toString().replaceAll("(\\$\\$Lambda|@)[\\w/]+", "");
        };
    }
}
