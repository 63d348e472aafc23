package io.muster.bytecode;

import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.List;

/** Recognizes the fields that exist only for {@code synchronized}. */
public final class Monitors {
    private Monitors() {}

    /** Returns whether a constructor gives a field a {@code new Object()}. */
    public static boolean isMonitor(Field field) {
        if (field.getType() != Object.class) {
            return false;
        }
        if (field.getName().equals("$lock")) {
            // Lombok's @Synchronized adds this field.
            return true;
        }
        Class<?> owner = field.getDeclaringClass();
        try {
            for (Constructor<?> constructor : owner.getDeclaredConstructors()) {
                List<ClassFile.Use> uses = ClassFile.of(owner).uses(Classes.signature(constructor));
                // Look for three consecutive uses: the instantiation, the constructor call and the assignment.
                for (int i = 2; i < uses.size(); i++) {
                    if (uses.get(i).opcode() == Opcode.PUTFIELD
                            && uses.get(i).name().equals(field.getName())) {
                        return uses.get(i - 2).opcode() == Opcode.NEW
                                && uses.get(i - 2).owner().equals("java/lang/Object");
                    }
                }
            }
            return false;
        } catch (IOException e) {
            // The field then counts as data.
            return false;
        }
    }
}
