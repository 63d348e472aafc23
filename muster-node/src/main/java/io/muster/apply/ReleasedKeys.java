package io.muster.apply;

import java.util.List;

/**
 * The notice with which a command of a service removes idempotency keys from its group before their window ends. A
 * command publishes at most one, and subscribers do not receive it. The command needs a level that only releases with
 * this class have.
 *
 * @param keys the keys, which no caller can send again
 */
public record ReleasedKeys(List<String> keys) {}
