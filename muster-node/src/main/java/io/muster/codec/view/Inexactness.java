package io.muster.codec.view;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The reasons for which a line of an export would not return as it was. They ascend by what would be lost. */
enum Inexactness {
    UNTYPED("the exporting node did not know its class", "Export it through a node that uses the class"),
    SHARED(
            "it holds an object that the state also holds elsewhere, and an import would make two of it",
            "Pass it to a write with 'beans call'"),
    ORDER("it holds a container with an order that an import cannot create", "Pass it to a write with 'beans call'"),
    VALUE("its JSON does not read back as an equal value, as for a subclass", "Restore a backup"),
    DEPTH(
            "it is nested more than " + ExportLine.DEPTH_MAX + " levels deep, and its line may lack the deepest",
            "Remove this line to import the others. To get the entry back, restore a backup");

    private final String reason;
    private final String remedy;

    Inexactness(String reason, String remedy) {
        this.reason = reason;
        this.remedy = remedy;
    }

    static @Nullable Inexactness graver(@Nullable Inexactness one, @Nullable Inexactness other) {
        return one == null || (other != null && other.compareTo(one) > 0) ? other : one;
    }

    /** Returns the value of the member {@code inexact}. */
    String mark() {
        return name().toLowerCase(Locale.ROOT);
    }

    String refusal() {
        return this == DEPTH
                ? "this entry cannot be imported: " + reason + ". " + remedy
                : "this entry is marked as inexact: " + reason + ". " + remedy
                        + ", or remove the member 'inexact' to accept the difference";
    }
}
