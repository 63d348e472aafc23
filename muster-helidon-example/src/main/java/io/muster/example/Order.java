package io.muster.example;

/**
 * The input of an order.
 *
 * @param cents the amount to charge
 * @param sleepMs the time between the charge and the wait for the approval
 * @param approvalMs the longest wait for the approval
 */
public record Order(long cents, long sleepMs, long approvalMs) {}
