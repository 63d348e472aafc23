package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codes.DeploymentWarnings;
import java.time.ZoneId;

/** The remedies that several checks print, and the deterministic expressions that replace calls of the JDK. */
public final class Remedies {
    static final String ARGUMENT = "Obtain the value in the caller and pass it as an argument";
    public static final String IDENTITY = ARGUMENT + ". Take a user or a tenant from the authenticated identity";
    static final String EFFECT =
            "For an effect that must happen once, move it to a @Job method of another bean, inject Jobs, and call"
                    + " jobs.enqueue(Bean::method, argument) in the write";

    public static final String EVERY_NODE =
            "For an effect on every node, such as a push to browsers or the update of a local cache, call"
                    + " ApplyContext.publish(event) and observe the event in a bean that is not replicated. A cache"
                    + " must also reload at the event EventsMissed";

    private Remedies() {}

    /** Returns the remedy for a call: the exact expression if there is one, or else the advice for its kind. */
    static String remedy(Kind kind, Class<?> owner, ClassFile.Use call) {
        String expression = expression(kind, owner.getSimpleName(), call);
        String zone = expression.contains("ZoneId.of") ? ", with the zone in which the application runs" : "";
        String reads = kind == Kind.CLOCK ? ". Do the same in reads, so that a simulated cluster has one clock" : "";
        return expression.isEmpty() ? kind.remedy() : "Write " + expression + " instead" + zone + reads;
    }

    /** Returns the expression for the clock of a write in this JVM's zone, so that local times keep their meaning. */
    public static String localClock() {
        return "Replayable.clock().withZone(" + zone() + ")";
    }

    private static String zone() {
        return "ZoneId.of(\"" + ZoneId.systemDefault() + "\")";
    }

    private static String expression(Kind kind, String owner, ClassFile.Use call) {
        String clock = call.descriptor().contains("ZoneId") ? "Replayable.clock().withZone(zone)" : localClock();
        return switch (owner + "." + call.name()) {
            case "Instant.now" -> "Replayable.now()";
            case "Clock.systemUTC", "InstantSource.system" -> "Replayable.clock()";
            case "ZoneId.systemDefault" -> zone();
            case "System.currentTimeMillis" -> "Replayable.clock().millis()";
            case "System.nanoTime" -> "(Replayable.clock().millis() * 1_000_000)";
            case "Date.<init>" -> kind == Kind.CLOCK ? "Date.from(Replayable.now())" : "";
            case "Math.random", "StrictMath.random" -> "Replayable.random().nextDouble()";
            case "Collections.shuffle" -> "Collections.shuffle(list, Replayable.random())";
            case "SplittableRandom.<init>" -> "new SplittableRandom(Replayable.random().nextLong())";
            case "String.toLowerCase", "String.toUpperCase" -> call.name() + "(Locale.ROOT)";
            case "String.format", "String.formatted" -> "String.format(Locale.ROOT, format, arguments)";
            case "String.getBytes" -> "getBytes(StandardCharsets.UTF_8)";
            case "String.<init>" -> "new String(bytes, StandardCharsets.UTF_8)";
            case "DateTimeFormatter.ofPattern" -> "DateTimeFormatter.ofPattern(pattern, Locale.ROOT)";
            default ->
                switch (kind) {
                    case CLOCK -> call.name().equals("now") ? owner + ".now(" + clock + ")" : clock;
                    case CALENDAR -> "GregorianCalendar.from(ZonedDateTime.now(" + clock + "))";
                    case RANDOM -> "Replayable.random()";
                    case MATH, POWER -> "StrictMath." + call.name();
                    default -> "";
                };
        };
    }

    /** Reports a method of a replicated bean whose analysis has failed. */
    public static void reportUnchecked(Problems problems, String where, Throwable failure) {
        problems.warning(DeploymentWarnings.NOT_ANALYZED, where, unchecked(failure));
    }

    public static String unchecked(Throwable failure) {
        return "is not checked because the analysis failed: " + failure + ". Review it yourself";
    }
}
