package io.muster.service.internal.builds;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;

/** Thrown instead of losing a part that a newer build has written, or misreading a value of another type. */
public final class Unreadable extends ServiceException {

    private static final long serialVersionUID = 1L;

    private final transient Definition need;
    private final String part;
    private final String lacking;

    Unreadable(Definition need, String part) {
        this(
                need,
                part,
                "a newer build that can read its data (" + part + ")",
                "a newer build has written a value that this node cannot read whole (" + part
                        + "): use a node of that build. To discard a field, name it in @Dropped, or after a"
                        + " rollback run 'muster release accept-loss'");
    }

    private Unreadable(Definition need, String part, String lacking, String message) {
        super(ServiceCodes.VALUE_OF_NEWER_BUILD, Reason.UNAVAILABLE, message);
        this.lacking = lacking;
        this.need = need;
        this.part = part;
    }

    /** Returns the exception for a place whose stored values this node would misread because a type has changed. */
    static Unreadable retyped(Definition need, String place, String change) {
        return new Unreadable(
                need,
                change,
                "a build with the stored types of " + place + " (this one changes " + change + ")",
                "this build would misread " + place + ", because it changes " + change
                        + ". Restore the type, or use a new name and convert the values");
    }

    /** Returns the exception for a value with a JSON property that this build ignores, and another build reads. */
    static Unreadable ignored(Definition need, String property) {
        return new Unreadable(need, property, "a build that reads " + property, describeIgnored(property));
    }

    static String describeIgnored(String property) {
        return "this build would lose the JSON property " + property + ". Keep its JSON name, as with @JsonProperty."
                + " To discard it, name it in @Dropped, or set muster.codec.accept-loss=" + property;
    }

    /** Returns the exception for a write to a place whose {@link ValueTrial} this build has failed. */
    static Unreadable failedTrial(StoredPlace place, String message) {
        return new Unreadable(
                place.definition().asTypesNeed(), place.name(), "a build that reads " + place.name(), message);
    }

    /** Returns what a node must have to read the value. */
    public Definition need() {
        return need;
    }

    /** Returns whether the cause is a changed type, and not a newer build. */
    public boolean isRetyped() {
        return need.isTypesNeed();
    }

    /** Returns the member that would be lost, or why the value cannot be decoded. */
    public String part() {
        return part;
    }

    /** Returns a phrase for messages that names the build needed to read the value. */
    public String lacking() {
        return lacking;
    }
}
