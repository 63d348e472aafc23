package io.muster.generated;

/** A library's class whose only constructor does not take its fields. */
public final class Span {
    private final int length;

    public Span(int from, int to) {
        this.length = to - from;
    }

    public int length() {
        return length;
    }
}
