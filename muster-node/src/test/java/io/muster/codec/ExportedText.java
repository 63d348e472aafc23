package io.muster.codec;

import io.muster.codec.view.BeanLines;
import io.muster.codec.view.JsonLines;
import io.muster.codec.view.SharedObjects;
import io.muster.codec.view.StateObject;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.function.IntConsumer;

/** Returns the masked lines that an export has for a bean. */
public final class ExportedText {
    private ExportedText() {}

    /** Exports a bean that does not change. */
    public static String of(StateObject bean) throws IOException {
        return of(bean, spooled -> {});
    }

    /** Exports a bean, and passes the number of characters that the capture has written to {@code afterCapture}. */
    public static String of(StateObject bean, IntConsumer afterCapture) throws IOException {
        StringWriter text = new StringWriter();
        JsonLines out = new JsonLines(text, false);
        BeanLines lines = BeanLines.capture(bean, "default", SharedObjects.of(List.of(bean)), out);
        afterCapture.accept(text.getBuffer().length());
        lines.writeTo(out);
        return text.toString();
    }
}
