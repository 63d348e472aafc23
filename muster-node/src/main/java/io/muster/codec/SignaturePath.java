package io.muster.codec;

/**
 * A location within a signature, for problem reports.
 *
 * @param path names from the outside in, joined by ": "
 * @param declared the type as it is declared there
 */
record SignaturePath(String path, String declared) {

    SignaturePath into(String name, String type) {
        return new SignaturePath(path.isEmpty() ? name : path + ": " + name, type);
    }

    String full() {
        return path.isEmpty() ? declared : path + ": " + declared;
    }
}
