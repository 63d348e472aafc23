package io.muster.cdi.extension.model;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Collects deployment problems so that they are reported together, in a stable order. Used only by the deploying
 * thread.
 */
public final class Problems {

    private final TreeSet<DeploymentProblem> found = new TreeSet<>();

    /** Reports a problem that stops the deployment. */
    public void error(String code, String where, String what) {
        found.add(new DeploymentProblem(code, false, where, what));
    }

    /** Reports a problem that is only logged. */
    public void warning(String code, String where, String what) {
        found.add(new DeploymentProblem(code, true, where, what));
    }

    /** Adds the errors and warnings of the configuration. */
    public void add(MusterConfig.Reading reading) {
        for (MusterConfig.Problem problem : reading.errors()) {
            error(problem.code(), problem.key(), problem.text());
        }
        for (MusterConfig.Problem problem : reading.warnings()) {
            warning(problem.code(), problem.key(), problem.text());
        }
    }

    /** Returns the number of problems that stop the deployment. */
    public long errorCount() {
        return found.stream().filter(problem -> !problem.warning()).count();
    }

    public List<String> warnings() {
        return found.stream()
                .filter(DeploymentProblem::warning)
                .map(DeploymentProblem::toString)
                .toList();
    }

    /** Returns the exception that lists all errors, or empty if the deployment can continue. */
    public Optional<DeploymentRejectedException> rejection() {
        List<String> errors = found.stream()
                .filter(problem -> !problem.warning())
                .map(DeploymentProblem::toString)
                .toList();
        return errors.isEmpty() ? Optional.empty() : Optional.of(new DeploymentRejectedException(errors));
    }
}
