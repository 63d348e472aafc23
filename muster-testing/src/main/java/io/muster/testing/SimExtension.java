package io.muster.testing;

import io.muster.testing.host.Beans;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * The JUnit extension behind {@link MusterTest}: starts a cluster before each test, resolves parameters, and attaches
 * the cluster's state to a failure.
 */
final class SimExtension
        implements BeforeEachCallback,
                AfterEachCallback,
                InvocationInterceptor,
                ParameterResolver,
                TestExecutionExceptionHandler,
                LifecycleMethodExecutionExceptionHandler {
    private static final ExtensionContext.Namespace HERE = ExtensionContext.Namespace.create(SimExtension.class);
    private static final Pattern REPETITION = Pattern.compile("#(\\d+)]$");

    SimExtension() {}

    @Override
    public void beforeEach(ExtensionContext context) {
        context.getStore(HERE).put(Rerun.class, new Rerun(context));
        long seed = seed(annotation(context.getRequiredTestClass()), context);
        context.getStore(HERE).put(Sim.class, open(Replay.asked(seed), context));
    }

    private static Sim open(Replay replay, ExtensionContext context) {
        MusterTest wanted = annotation(context.getRequiredTestClass());
        Beans beans = wanted.beans().length > 0
                ? Beans.named(List.<Class<?>>of(wanted.beans()))
                : Beans.of(context.getRequiredTestClass(), OnNode.class);
        String again = TestCommand.of(context.getRequiredTestClass(), context.getRequiredTestMethod());
        return Sim.open(replay, wanted.nodes(), beans, config(wanted.config()), () -> again);
    }

    /**
     * Returns the {@code MusterTest} annotation of a test class, looking also at its superclasses and enclosing
     * classes.
     */
    private static MusterTest annotation(Class<?> test) {
        for (Class<?> at = test; at != null; at = at.getEnclosingClass()) {
            MusterTest found = at.getAnnotation(MusterTest.class);
            if (found != null) {
                return found;
            }
        }
        throw new IllegalStateException(test.getName() + " has no @MusterTest");
    }

    /**
     * Returns the simulation seed for a test: the annotation's seed, increased by one for each further run of a
     * repeated test. The system property {@code muster.sim.seed} overrides it.
     */
    private static long seed(MusterTest wanted, ExtensionContext context) {
        Long again = Long.getLong("muster.sim.seed");
        if (again != null) {
            return again;
        }
        Matcher repetition = REPETITION.matcher(context.getUniqueId());
        return repetition.find() ? wanted.seed() + Long.parseLong(repetition.group(1)) - 1 : wanted.seed();
    }

    private static Map<String, String> config(String[] lines) {
        Map<String, String> config = new TreeMap<>();
        for (String line : lines) {
            int end = line.indexOf('=');
            if (end < 1) {
                throw new IllegalArgumentException("@MusterTest(config = \"" + line + "\"): expected name=value");
            }
            config.put(line.substring(0, end).strip(), line.substring(end + 1).strip());
        }
        return config;
    }

    private static @Nullable Sim sim(ExtensionContext context) {
        return context.getStore(HERE).get(Sim.class, Sim.class);
    }

    private static Rerun rerun(ExtensionContext context) {
        // JUnit runs the @AfterEach methods even if beforeEach was never called.
        return Objects.requireNonNullElse(context.getStore(HERE).get(Rerun.class, Rerun.class), new Rerun(context));
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        rerun(context).step(call);
        invocation.proceed();
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        rerun(context).step(call);
        invocation.proceed();
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        rerun(context).step(call);
        invocation.proceed();
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        rerun(context).cleanup(call);
        invocation.proceed();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.isAnnotated(OnNode.class) || parameter.getParameter().getType() == Sim.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Sim sim = sim(context);
        if (sim == null) {
            throw new IllegalStateException("a cluster is available only in the methods of a test, not in "
                    + parameter.getDeclaringExecutable());
        }
        Class<?> type = parameter.getParameter().getType();
        return parameter
                .findAnnotation(OnNode.class)
                .<Object>map(node -> sim.bean(node.value(), type))
                .orElse(sim);
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        handleTestExecutionException(context, failure);
    }

    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        handleTestExecutionException(context, failure);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        Sim sim = sim(context);
        if (sim != null && !(failure instanceof SimFailure)) {
            failure.addSuppressed(new SimFailure(sim.report("state of the cluster at the failure"), failure));
        }
        throw failure;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Sim sim = sim(context);
        if (sim == null) {
            return;
        }
        try (sim) {
            if (context.getExecutionException().isEmpty()) {
                sim.finish();
            }
        } catch (SimFailure late) {
            minimise(context, sim, late);
            throw late;
        }
        context.getExecutionException().ifPresent(failure -> minimise(context, sim, failure));
    }

    private static void minimise(ExtensionContext context, Sim sim, Throwable failure) {
        ExtensionContext.Store searched = context.getParent().orElseThrow().getStore(HERE);
        Method test = context.getRequiredTestMethod();
        boolean wanted =
                sim.replay().isWhole() && Minimiser.Budget.DEFAULT.time().isPositive();
        boolean skipped = failure instanceof TestAbortedException;
        // Minimise once per method, so that a hundred failing repetitions do not each use the time budget.
        if (wanted && !skipped && !sim.faults().isEmpty() && searched.get(test) == null) {
            searched.put(test, true);
            String found = new FaultSearch(rerun(context), part -> open(part, context), sim, failure).report();
            AssertionError note = new AssertionError(found);
            note.setStackTrace(new StackTraceElement[0]);
            failure.addSuppressed(note);
        }
    }
}
