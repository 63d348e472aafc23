package io.muster.service.workflow.internal;

import io.muster.service.internal.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Separates the application's frames and exceptions from those of containers, and stores stack traces as text. */
final class StackTraces {
    /** How many frames are kept: those nearest to the throw, and those nearest to the activity or workflow method. */
    private static final int TOP = 8;

    private static final int BOTTOM = 6;
    private static final int FRAME_MAX = 200;
    private static final String GAP = "...";

    private static final Pattern PLUMBING = Pattern.compile(
            "(org\\.jboss\\.(weld|invocation|as)|io\\.quarkus\\.arc|org\\.apache\\.webbeans|com\\.ibm\\.(ws|ejs)"
                    + "|com\\.sun\\.(ejb|enterprise|proxy)|io\\.smallrye\\.faulttolerance"
                    + "|java\\.lang\\.(reflect|invoke)|jdk\\.(internal\\.reflect|proxy\\d+))\\..*"
                    + "|io\\.muster\\.cdi\\.service\\.(BeanAccess|WorkflowBinding|ActivityInterceptor)"
                    + "|io\\.muster\\.cdi\\.extension\\.model\\.ClassMembers"
                    + "|io\\.muster\\.service\\.(internal\\.InternalCallers|workflow\\.internal\\.WorkflowCatalog)"
                    + "|.*(\\$\\$_Weld|_Subclass|_ClientProxy|\\$Proxy|\\$\\$Owb).*");

    private static final Pattern FRAME = Pattern.compile("(.*)\\.([^.]*)\\((.*):(-?\\d{1,9})\\)");

    private static final Set<String> WRAPPERS = Set.of(
            "java.lang.reflect.InvocationTargetException",
            "java.lang.reflect.UndeclaredThrowableException",
            "io.quarkus.arc.ArcUndeclaredThrowableException",
            "org.jboss.weld.exceptions.WeldException",
            "jakarta.ejb.EJBException",
            "jakarta.ejb.EJBTransactionRolledbackException");

    private StackTraces() {}

    /** Returns whether a class only passes calls on, as a proxy or an interceptor chain does. */
    static boolean isPlumbing(String className) {
        return PLUMBING.matcher(className).matches();
    }

    /** Returns the exception that a container or reflection has wrapped, or the argument. */
    static Throwable unwrap(Throwable thrown) {
        Throwable inner = thrown;
        for (int depth = 0; depth < 10; depth++) {
            Throwable cause = inner.getCause();
            if (cause == null || !WRAPPERS.contains(inner.getClass().getName())) {
                break;
            }
            inner = cause;
        }
        return inner;
    }

    static String encode(StackTraceElement[] trace) {
        List<StackTraceElement> frames = new ArrayList<>();
        for (StackTraceElement frame : trace) {
            String type = frame.getClassName();
            boolean engine = type.equals(Replay.class.getName())
                    || (type.equals(ActivityType.class.getName())
                            && frame.getMethodName().contains("attempt"));
            if (engine) {
                break;
            }
            if (!isPlumbing(type)) {
                frames.add(frame);
            }
        }
        if (frames.size() > TOP + 1 + BOTTOM) {
            frames.subList(TOP, frames.size() - BOTTOM).clear();
            frames.add(TOP, new StackTraceElement(GAP, "", "frames omitted", -1));
        }
        return frames.stream().map(StackTraces::encode).collect(Collectors.joining("\n"));
    }

    private static String encode(StackTraceElement frame) {
        return Names.shown(frame.getClassName() + "." + frame.getMethodName(), FRAME_MAX) + "("
                + Names.shown(String.valueOf(frame.getFileName()), FRAME_MAX / 2) + ":" + frame.getLineNumber() + ")";
    }

    static StackTraceElement[] decode(String stack) {
        return stack.lines()
                .map(FRAME::matcher)
                .filter(Matcher::matches)
                .map(parts -> new StackTraceElement(
                        parts.group(1), parts.group(2), parts.group(3), Integer.parseInt(parts.group(4))))
                .toArray(StackTraceElement[]::new);
    }
}
