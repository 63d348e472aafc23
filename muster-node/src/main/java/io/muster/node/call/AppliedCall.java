package io.muster.node.call;

import io.muster.apply.Applied;

/**
 * An entry that somebody waits for has been applied, and the loop has to do something about it.
 *
 * @param waiter who waits
 * @param index position of the entry
 * @param result what applying it gave
 */
public record AppliedCall(Waiter waiter, long index, Applied result) {}
