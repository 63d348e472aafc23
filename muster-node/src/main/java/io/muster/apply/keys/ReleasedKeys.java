package io.muster.apply.keys;

import java.util.List;

/**
 * A notice that a service's command publishes to remove idempotency keys from its group before their window ends. A
 * command publishes at most one, and subscribers do not receive it. The command must require a command level that only
 * Muster versions with this class support.
 *
 * @param keys the keys to remove, which no caller can send again
 */
public record ReleasedKeys(List<String> keys) {}
