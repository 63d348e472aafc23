package io.muster.testing.mutants;

import io.muster.raft.InvariantViolation;
import io.muster.testing.SwarmRun;
import io.muster.testing.script.Script;
import io.muster.testing.script.ScriptFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs scripts, seeds and tests in a mutant's class loader, exchanging only strings with the gate. */
public final class MutantRunner implements Function<List<String>, String> {
    /** The number of seeds tried before the unit tests. {@code SEEDS} is the total. */
    private static final int SEEDS_FIRST = 8;

    private static final int SEEDS = Integer.getInteger("muster.mutant.seeds", 200);

    /** Called by reflection. */
    public MutantRunner() {}

    /**
     * Runs the checks that killed the mutant before, and then other scripts, seeds and tests, until one fails.
     *
     * @param where the known killers, optionally followed by an empty string and unit test classes for a full search
     * @return the killer, a colon and its failure; empty if the mutant survived
     */
    @Override
    public String apply(List<String> where) {
        int known = where.indexOf("");
        for (String place : known < 0 ? where : where.subList(0, known)) {
            String killer = again(place);
            if (!killer.isEmpty()) {
                return killer;
            }
        }
        String killer = known < 0 ? "" : everywhere(where.subList(known + 1, where.size()));
        // Rerun the killer alone, to rule out interference between tests.
        return killer.isEmpty() ? "" : again(killer.substring(0, killer.indexOf(':')));
    }

    private static String everywhere(List<String> tests) {
        String killer = scripts("");
        if (killer.isEmpty()) {
            killer = seeds(0, SEEDS_FIRST);
        }
        if (killer.isEmpty() && !tests.isEmpty()) {
            killer = tests(tests.stream().map(MutantRunner::test).toList());
        }
        return killer.isEmpty() ? seeds(SEEDS_FIRST, SEEDS) : killer;
    }

    private static String again(String place) {
        String name = place.substring(place.indexOf(' ') + 1);
        return switch (place.substring(0, place.indexOf(' '))) {
            case "script" -> scripts(name);
            case "seed" -> seeds(Integer.parseInt(name), Integer.parseInt(name) + 1);
            case "test" -> tests(List.of(test(name)));
            default -> throw new IllegalArgumentException("neither script nor seed nor test: " + place);
        };
    }

    /** Runs all scripts, or only the named one. */
    private static String scripts(String only) {
        try (Stream<Path> files = Files.walk(Path.of("src/test/resources/scripts"))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = file.getFileName().toString();
                if (!only.isEmpty() && !only.equals(name)) {
                    continue;
                }
                String recorded = Files.readString(file);
                try {
                    Script.parse(name, recorded).run();
                } catch (RuntimeException | AssertionError failure) {
                    if (isVerdict(failure)) {
                        return "script " + name + ": " + firstLine(failure);
                    }
                }
            }
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether a failure kills the mutant. Different output or a stuck script may be harmless, and does not. */
    private static boolean isVerdict(Throwable failure) {
        boolean stuck = failure instanceof ScriptFailure
                && failure.getCause() != null
                && !(failure.getCause() instanceof InvariantViolation);
        return !stuck || firstLine(failure).contains(": expected ");
    }

    private static String firstLine(Throwable failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }

    private static String seeds(int from, int to) {
        for (int seed = from; seed < to; seed++) {
            try {
                SwarmRun.run(seed);
            } catch (AssertionError failure) {
                return "seed " + seed + ": " + firstLine(failure);
            } catch (RuntimeException | StackOverflowError broken) {
                return "seed " + seed + ": broke by " + broken;
            }
        }
        return "";
    }

    /** Returns a JUnit selector for a test method or a whole test class. */
    private static DiscoverySelector test(String name) {
        ClassLoader mutant = MutantRunner.class.getClassLoader();
        return name.contains("#")
                ? DiscoverySelectors.selectMethod(mutant, name)
                : DiscoverySelectors.selectClass(mutant, name);
    }

    private static String tests(List<DiscoverySelector> tests) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(tests)
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        TestExecutionSummary summary = listener.getSummary();
        if (summary.getTestsFoundCount() == 0) {
            throw new IllegalStateException(
                    "no such test, or its class needs a library that is not on this class path; see killers.txt,"
                            + " mutants.txt and service-mutants.txt: " + tests);
        }
        return summary.getFailures().stream()
                .findFirst()
                .map(MutantRunner::failure)
                .orElse("");
    }

    private static String failure(TestExecutionSummary.Failure failure) {
        TestSource source = failure.getTestIdentifier().getSource().orElseThrow();
        String name = source instanceof MethodSource method
                ? method.getClassName() + "#" + method.getMethodName() + "(" + method.getMethodParameterTypes() + ")"
                : ((ClassSource) source).getClassName();
        return "test " + name + ": " + firstLine(failure.getException());
    }
}
