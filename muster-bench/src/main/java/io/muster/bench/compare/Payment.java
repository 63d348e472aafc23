package io.muster.bench.compare;

/** The argument of a typical write. Its result is the same payment with the new balance as its amount. */
record Payment(int account, long cents, String reference, String text) {}
