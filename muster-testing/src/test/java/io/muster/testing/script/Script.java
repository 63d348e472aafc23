package io.muster.testing.script;

import io.muster.raft.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Raft scenario in text form. An unindented line is a command, and a line indented by two spaces is the recorded
 * output of the command above it. Empty lines and {@code #} comments are ignored.
 */
public final class Script {
    private static final String INDENT = "  ";

    private final String name;
    private final List<String> lines;

    private Script(String name, List<String> lines) {
        this.name = name;
        this.lines = lines;
    }

    /** Parses a script without running it. {@code name} identifies the file in error messages. */
    public static Script parse(String name, String text) {
        return new Script(name, text.lines().toList());
    }

    /**
     * Runs every command on a new cluster.
     *
     * @return the script with its actual output, which equals the original text if the output matches the recording
     * @throws ScriptFailure if a command is wrong, an expectation does not hold or an invariant is broken
     */
    public String run() {
        ScriptWorld world = new ScriptWorld();
        Verb.Runner runner = new Verb.Runner(world);
        List<String> out = new ArrayList<>();
        boolean answered = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith(INDENT) && !line.isBlank()) {
                if (!answered) {
                    throw failure(i, "output without a preceding command", null);
                }
                continue;
            }
            out.add(line);
            answered = !line.isBlank() && !line.startsWith("#");
            if (answered) {
                command(i, line, runner, world);
                world.takeAnswer().forEach(answer -> out.add(INDENT + answer));
            }
        }
        List<String> unexpected = world.unexpectedHalts();
        if (!unexpected.isEmpty()) {
            throw failure(lines.size() - 1, "a replica halted and no expect command covers it: " + unexpected, null);
        }
        return String.join("\n", out) + "\n";
    }

    private void command(int index, String line, Verb.Runner runner, ScriptWorld world) {
        try {
            runner.run(new Words(line));
        } catch (CommandException mistake) {
            if (!world.unexpectedHalts().isEmpty()) {
                throw failure(index, mistake.getMessage() + "; halted before: " + world.unexpectedHalts(), null);
            }
            throw failure(index, String.valueOf(mistake.getMessage()), mistake);
        } catch (InvariantViolation violation) {
            throw failure(index, line + ": " + violation.getMessage(), violation);
        }
    }

    private ScriptFailure failure(int index, String what, @Nullable Throwable cause) {
        return new ScriptFailure(name + ":" + (index + 1), what, cause);
    }
}
