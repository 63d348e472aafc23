package io.muster.cdi.extension.validation;

import java.util.ArrayList;
import java.util.List;

/**
 * A parsed method descriptor (JVMS 4.3.3).
 *
 * @param parameters the descriptors of the parameters, without the receiver
 * @param result the descriptor of the return type
 */
record Descriptor(List<String> parameters, String result) {
    static final String OBJECT = "Ljava/lang/Object;";

    static Descriptor of(String text) {
        List<String> parameters = new ArrayList<>();
        int at = 1;
        while (text.charAt(at) != ')') {
            int end = at;
            while (text.charAt(end) == '[') {
                end++;
            }
            end = (text.charAt(end) == 'L' ? text.indexOf(';', end) : end) + 1;
            parameters.add(text.substring(at, end));
            at = end;
        }
        return new Descriptor(parameters, text.substring(at + 1));
    }

    /** Returns how many stack or variable slots a value of a type takes. */
    static int slots(String type) {
        return switch (type) {
            case "V" -> 0;
            case "J", "D" -> 2;
            default -> 1;
        };
    }

    static boolean isReference(String type) {
        return type.length() > 1;
    }
}
