package io.muster.testing.linear;

/** Models of common objects. Each method lists the verbs of its model with their arguments and results. */
public final class Models {
    private Models() {}

    /**
     * Returns the model of a register to which no value is written twice. The value that a read returns thus identifies
     * one write, so this model finds more linearizability violations than the others.
     *
     * <p>{@code read} returns the value, or null before the first write; {@code write v} returns nothing; {@code cas
     * expected v} returns {@code true} or {@code false}.
     *
     * @return the model; it rejects histories with two writes of the same value
     */
    public static Model<?> register() {
        return new RegisterModel();
    }

    /**
     * Returns the model of a map. {@code get} returns the value, or null if absent; {@code put v} and {@code delete}
     * return nothing; {@code get-and-put v} and {@code get-and-delete} return the previous value; {@code put-if-absent
     * v} and {@code cas expected v} return {@code true} or {@code false}. Unique values let it find more violations.
     *
     * @return the model
     */
    public static Model<?> keyValue() {
        return new KeyValueModel();
    }

    /**
     * Returns the model of a counter that starts at 0. {@code get} returns the value; {@code add n} returns nothing;
     * {@code add-and-get n} returns the new value in decimal. {@code n} may be negative.
     *
     * @return the model
     */
    public static Model<?> counter() {
        return new CounterModel();
    }

    /**
     * Returns the model of an append-only list whose elements are unique and contain no comma. {@code append e} returns
     * nothing; {@code read} returns the elements in order, separated by commas, or the empty string for an empty list.
     *
     * @return the model; it rejects histories that append the same element twice
     */
    public static Model<?> listAppend() {
        return new ListAppendModel();
    }

    /**
     * Returns the exception to throw when a model does not support an action. {@code verbs} lists the supported
     * operation names for the message.
     */
    static IllegalArgumentException unknown(Action action, String verbs) {
        return new IllegalArgumentException(
                "'" + action + "' is not an operation of this model, which supports: " + verbs);
    }
}
