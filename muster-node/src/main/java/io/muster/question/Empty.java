package io.muster.question;

/** The type of a question or an answer that has no content. */
public enum Empty {
    VALUE
}
