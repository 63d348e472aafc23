package io.muster.runtimes.orders;

/** The purchase of a seat. */
public record Sale(String order, String seat) {}
