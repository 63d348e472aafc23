package io.muster.example;

import io.muster.Sensitive;

/**
 * The answer of an order to its approval.
 *
 * @param cents the amount that was charged
 * @param pickupCode what the customer shows to get the goods; operators see it masked
 */
public record Confirmation(long cents, @Sensitive String pickupCode) {}
