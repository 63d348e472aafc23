package io.muster.bytecode;

/** The opcodes of JVMS 6.5 that the checks name, besides those in {@link ClassFile}. */
public final class Opcodes {
    public static final int ACONST_NULL = 1;
    public static final int ICONST_0 = 3;
    public static final int LCONST_0 = 9;
    public static final int POP = 87;
    public static final int ILOAD = 21;
    public static final int ALOAD = 25;
    public static final int ISTORE = 54;
    public static final int ASTORE = 58;
    public static final int IF_ACMPEQ = 165;
    public static final int IF_ACMPNE = 166;

    public static final int INVOKEVIRTUAL = 182;
    public static final int CHECKCAST = 192;
    public static final int IFNONNULL = 199;

    private Opcodes() {}
}
