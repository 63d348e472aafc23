package io.muster.apply;

/** A command handler whose state records which versions of Muster all members have reached. */
public interface UpgradedHandler {
    /** Returns whether the state shows that all members have {@code HandshakeInfo.LEVEL_ALL_VALUES}. Thread-safe. */
    boolean allowsAllValues();
}
