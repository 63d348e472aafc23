package io.muster.codec.type;

/**
 * A location within a signature, for problem reports.
 *
 * @param path names from the outside in, joined by ": "
 * @param declared the type as it is declared there
 */
public record SignaturePath(String path, String declared) {

    /** Returns the location of a member of the type at this location. */
    public SignaturePath into(String name, String type) {
        return new SignaturePath(path.isEmpty() ? name : path + ": " + name, type);
    }

    /** Returns the path, followed by the declared type. */
    public String full() {
        return path.isEmpty() ? declared : path + ": " + declared;
    }
}
