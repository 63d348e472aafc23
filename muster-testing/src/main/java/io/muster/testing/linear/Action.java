package io.muster.testing.linear;

import java.util.List;

/**
 * A caller's request, in the terms of a {@link Model}.
 *
 * @param verb the operation, for example {@code put}
 * @param key the target object; objects with different keys are independent
 * @param arguments the arguments of the operation
 */
public record Action(String verb, String key, List<String> arguments) {
    /** Makes an immutable copy of {@code arguments}. */
    public Action {
        arguments = List.copyOf(arguments);
    }

    /**
     * Creates the description of a client's request, for recording in a history that is checked for linearizability.
     *
     * @param verb the name of the operation, such as {@code put}
     * @param key the key of the object that the operation acts on
     * @param arguments the arguments of the operation
     * @return the action
     */
    public static Action of(String verb, String key, String... arguments) {
        return new Action(verb, key, List.of(arguments));
    }

    /**
     * Returns one argument.
     *
     * @param number its position, from 0
     * @return its text
     * @throws IllegalArgumentException if there is no such argument
     */
    public String argument(int number) {
        if (number >= arguments.size()) {
            throw new IllegalArgumentException("'" + this + "' needs at least " + (number + 1) + " arguments");
        }
        return arguments.get(number);
    }

    /** Returns the action in the text format of a history. */
    @Override
    public String toString() {
        return HistoryText.of(this);
    }
}
