package io.muster.example;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs the tests of a {@link ReleasedProgram} in the JVM of that program. Only this class file is copied there, so it
 * must have no nested class and use no other class of this module.
 */
public final class ProgramTestRunner extends SummaryGeneratingListener implements PostDiscoveryFilter {
    private final List<String> leftOut;
    private final PrintWriter out = new PrintWriter(System.out, true, Charset.defaultCharset());
    private long startedAt;

    private ProgramTestRunner(List<String> leftOut) {
        this.leftOut = leftOut;
    }

    /**
     * Takes the directory of the test classes, and then the tests to leave out, as {@code Class} or
     * {@code Class#method}. Exits with 0 if a test has passed and none has failed.
     */
    public static void main(String[] arguments) {
        ProgramTestRunner runner =
                new ProgramTestRunner(Arrays.asList(arguments).subList(1, arguments.length));
        System.exit(runner.run(Path.of(arguments[0])) ? 0 : 1);
    }

    private boolean run(Path classes) {
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(classes)))
                                .filters(this)
                                .build(),
                        this);
        TestExecutionSummary summary = getSummary();
        summary.printFailuresTo(out, 12);
        out.println(summary.getTestsSucceededCount() + " passed, " + summary.getTotalFailureCount() + " failed");
        return summary.getTestsSucceededCount() > 0 && summary.getTotalFailureCount() == 0;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.included("not a method");
        }
        String type = method.getJavaClass().getSimpleName();
        List<String> names = List.of(type, type + "#" + method.getMethodName());
        return FilterResult.includedIf(names.stream().noneMatch(leftOut::contains));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        super.executionStarted(test);
        startedAt = System.nanoTime();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        super.executionFinished(test, result);
        if (test.isTest()) {
            long millis = (System.nanoTime() - startedAt) / 1_000_000;
            out.println(result.getStatus() + " in " + millis + " ms: " + test.getUniqueId());
            // The summary is missing if the JVM is ended at its time limit.
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(out));
        }
    }
}
