package io.muster.testing.script;

/** An error in a script command, before its file and line are attached. */
final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CommandException(String what) {
        super(what);
    }
}
