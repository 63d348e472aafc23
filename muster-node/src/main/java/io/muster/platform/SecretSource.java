package io.muster.platform;

/** Gives the services their node's secure randomness. The node's {@code SystemTasks} implement it. Thread-safe. */
public interface SecretSource {
    /** Returns 256 new random bits. In a simulation they follow from its seed. */
    byte[] newSecret();
}
