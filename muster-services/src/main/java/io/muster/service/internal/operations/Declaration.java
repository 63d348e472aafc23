package io.muster.service.internal.operations;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The definition of an {@link Operation}.
 *
 * @param parameters the names of its parameters; a required one ends with {@code !}
 * @param role the lowest role that may call it
 * @param done the format of the message that the command line prints on success, if the operation is also a command
 *     that takes just the required parameters; otherwise null
 */
public record Declaration(
        String method,
        String path,
        List<String> parameters,
        String summary,
        Role role,
        @Nullable String done) {
    /** The parameters that a start and the occurrences of a stored schedule have in common. */
    static final String OCCURRENCE = "input delay deadline attribute queue queueKey priority";

    static final String START = OCCURRENCE + " startAt ifClosed";
    static final String FILTER = "type state attribute since before after limit";
    static final String MESSAGE = "type! key! name! value! valueType idempotencyKey runId";

    /** The parameters that set the limits of a queue. */
    public static final String LIMITS = "concurrency rate keyConcurrency keyRate capacity";

    /** The parameters that set the times of a stored schedule. */
    public static final String TIMES = "cron every zone start end overlap catchUp";

    /** The roles of callers. Each includes the previous ones. */
    public enum Role {
        MONITOR,
        OPERATOR,
        ADMIN
    }

    static Declaration read(String path, String parameters, String summary) {
        return new Declaration("GET", path, names(parameters), summary, Role.MONITOR, null);
    }

    static Declaration change(String path, String parameters, String summary) {
        return new Declaration("POST", path, names(parameters), summary, Role.ADMIN, null);
    }

    private static List<String> names(String parameters) {
        return List.of((parameters + " timeout").strip().split(" ", -1));
    }

    Declaration needs(Role lowest) {
        return new Declaration(method, path, parameters, summary, lowest, done);
    }

    Declaration verb(String answer) {
        return new Declaration(method, path, parameters, summary, role, answer);
    }

    /** Returns whether the operation has a parameter. */
    public boolean takes(String name) {
        return parameters.contains(name) || parameters.contains(name + "!");
    }

    /** Returns the names of the required parameters. */
    public List<String> required() {
        return parameters.stream()
                .filter(name -> name.endsWith("!"))
                .map(name -> name.replace("!", ""))
                .toList();
    }
}
