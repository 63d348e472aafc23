package io.muster.serializer.eclipse;

/** An element of a {@link RingNode}'s ring. */
final class Link {
    int number;
    Link next;
    Link chord;
}
