package jakarta.ejb;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stands for the annotation of Enterprise Beans, which Muster recognizes by its name. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Stateless {}
