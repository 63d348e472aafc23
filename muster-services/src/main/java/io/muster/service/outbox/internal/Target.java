package io.muster.service.outbox.internal;

/**
 * The execution, entity or topic that a row addresses.
 *
 * @param kind the {@linkplain RowAction#kind kind} of the row
 * @param name the {@linkplain RowAction#target name} of the target
 */
record Target(String kind, String name) {
    /**
     * Returns the SQL condition for the kinds of rows that address this target. The name is not enough, because an
     * entity and an execution may have the same one.
     */
    String kinds() {
        return switch (kind) {
            case "tell" -> "kind = 'tell'";
            case "publish" -> "kind = 'publish'";
            default -> "kind in ('start', 'job', 'signal')";
        };
    }

    @Override
    public String toString() {
        return kind + " " + name;
    }
}
