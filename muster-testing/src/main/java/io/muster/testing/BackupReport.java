package io.muster.testing;

import io.muster.Backup;
import java.util.List;

/** What a {@link BackupCheck} has found. The texts are for people, and their wording may change. */
public final class BackupReport {
    private final Backup backup;
    private final long executions;
    private final List<String> problems;
    private final List<String> warnings;

    BackupReport(Backup backup, long executions, List<String> problems, List<String> warnings) {
        this.backup = backup;
        this.executions = executions;
        this.problems = List.copyOf(problems);
        this.warnings = List.copyOf(warnings);
    }

    /** {@return the state that the build cannot take, and the executions that it cannot continue, with the reasons} */
    public List<String> problems() {
        return problems;
    }

    /** {@return what does not stop a deployment, such as changed arguments or executions that are parked already} */
    public List<String> warnings() {
        return warnings;
    }

    /** {@return the number of open executions of workflows and jobs that were checked} */
    public long executions() {
        return executions;
    }

    /**
     * Fails a test if there is a problem.
     *
     * @throws AssertionError with this report as its message
     */
    public void assertPassed() {
        if (!problems.isEmpty()) {
            throw new AssertionError(toString());
        }
    }

    /** Returns a summary, and a line for each problem and warning. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("this build " + (problems.isEmpty() ? "can" : "cannot")
                + " take over the " + backup + "; open executions: " + executions);
        problems.forEach(each -> text.append("\n  problem: ").append(each));
        warnings.forEach(each -> text.append("\n  warning: ").append(each));
        return text.toString();
    }
}
