package io.muster.service.workflow.internal;

import java.util.Objects;

/** Stands for a stored exception, whose class this node may lack. It prints with the name of that class. */
final class RecordedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String type;

    RecordedException(Fault fault) {
        super(fault.message(), fault.cause() == null ? null : new RecordedException(fault.cause()));
        this.type = fault.type();
        setStackTrace(StackTraces.decode(Objects.requireNonNullElse(fault.stack(), "")));
    }

    String type() {
        return type;
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // the class name is what must differ
    public String toString() {
        String message = getMessage();
        return message == null || message.isEmpty() ? type : type + ": " + message;
    }
}
