package io.muster.bytecode;

import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Annotation;
import java.lang.classfile.AttributeMapper;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.BufWriter;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassReader;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CustomAttribute;
import java.lang.classfile.Label;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.TypeAnnotation;
import java.lang.classfile.TypeAnnotation.TargetInfo;
import java.lang.classfile.TypeAnnotation.TypePathComponent;
import java.lang.classfile.attribute.RuntimeVisibleTypeAnnotationsAttribute;
import java.lang.classfile.instruction.DiscontinuedInstruction.JsrInstruction;
import java.lang.classfile.instruction.DiscontinuedInstruction.RetInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the hashes of unusual code. Nodes have stored such hashes, so the expected values must never change. */
class NormalizedClassTest {
    private static final ClassDesc SAMPLE = ClassDesc.of("app.Sample");
    private static final int JAVA_5 = 49;
    private static final long ANNOTATED = -5128039860535695912L;

    @Test
    void hashesTheEntriesOfATableThatLeadToTheDefault() throws Exception {
        assertEquals(-5602554147115652871L, hash(code -> table(code, -1, 4)));
    }

    @Test
    void hashesATableThatEndsAtTheLargestInteger() throws Exception {
        byte[] file = file(method -> method.withCode(code -> table(code, 0x7ffffff0, 0x7ffffff2)));
        // The JDK cannot write such a table either.
        byte[] moved = replace(file, "7ffffff07ffffff2", "7ffffffd7fffffff");
        assertEquals(5785865545320860327L, hash(load(file, _ -> moved)));
    }

    @Test
    void hashesShortAndWideFormsAndSubroutines() throws Exception {
        assertEquals(-1747281768318956073L, hash(code -> {
            Label subroutine = code.newLabel();
            Label end = code.newLabel();
            code.iload(0).istore(200).iload(200).istore(300).iinc(300, -1000).iinc(0, -1);
            code.bipush(-5).sipush(-300).multianewarray(CD_int.arrayType(2), 2).pop();
            code.with(JsrInstruction.of(subroutine)).iload(300);
            code.lookupswitch(end, List.of(SwitchCase.of(-7, end), SwitchCase.of(9, end)));
            code.labelBinding(subroutine).astore(400).with(RetInstruction.of(400));
            code.labelBinding(end).return_().exceptionCatchAll(code.startLabel(), subroutine, end);
        }));
    }

    @Test
    void hashesTheRawBitsOfNumbers() throws Exception {
        assertEquals(
                2432076693195725619L,
                hash(code -> code.ldc(Float.intBitsToFloat(0x7fc00123))
                        .ldc(Double.longBitsToDouble(0xfff8000000000456L))
                        .ldc(-0f)
                        .ldc(Long.MIN_VALUE)
                        .return_()));
    }

    @Test
    void hashesTheTargetsOfTypeAnnotations() throws Exception {
        assertEquals(ANNOTATED, hash(load(file(method -> annotated(method, _ -> {})), file -> file)));
    }

    /** The JVM loads these files, but the JDK's parser refuses them. */
    @ParameterizedTest
    @CsvSource({
        "RuntimeVisibleTypeAnnotations, 000144ffff0000010000",
        "RuntimeInvisibleTypeAnnotations, 000144ffff0000010000",
        "StackMapTable, 00013f"
    })
    void ignoresStaleOffsetsInCode(String attribute, String content) throws Exception {
        byte[] file = file(method -> annotated(method, code -> code.with(new Raw(attribute, content))));
        assertEquals(ANNOTATED, hash(load(file, same -> same)));
    }

    @Test
    void ignoresATableOfVariablesOutsideCode() throws Exception {
        byte[] file = file(method -> annotated(method.with(new Raw("LocalVariableTable", "0000")), _ -> {}));
        assertEquals(ANNOTATED, hash(load(file, same -> same)));
    }

    @Test
    void reportsAnUnknownInstructionWhenItsMethodIsRead() throws Exception {
        byte[] file = file(method -> method.withCode(code -> code.sipush(0x1234).return_()));
        ClassFile read = ClassFile.of(load(file, same -> replace(same, "111234b1", "ee1234b1")));
        assertThrows(IOException.class, () -> read.body("run(I)V"));
    }

    private static void table(CodeBuilder code, int low, int high) {
        Label found = code.newLabel();
        Label other = code.newLabel();
        code.iload(0).tableswitch(low, high, other, List.of(SwitchCase.of(low, found), SwitchCase.of(high, found)));
        code.labelBinding(found).nop().labelBinding(other).return_();
    }

    private static void annotated(MethodBuilder method, Consumer<CodeBuilder> attributes) {
        Annotation marker = Annotation.of(ClassDesc.of("app.Marker"));
        List<TypePathComponent> path = List.of(TypePathComponent.of(TypePathComponent.Kind.TYPE_ARGUMENT, 200));
        method.with(RuntimeVisibleTypeAnnotationsAttribute.of(
                        TypeAnnotation.of(TargetInfo.ofClassExtends(0xffff), path, marker),
                        TypeAnnotation.of(TargetInfo.ofMethodFormalParameter(130), List.of(), marker)))
                .withCode(code -> attributes.accept(code.return_()));
    }

    /** Returns a class file with one method. Its version needs no stack maps. */
    private static byte[] file(Consumer<MethodBuilder> method) {
        return java.lang.classfile.ClassFile.of(StackMapsOption.DROP_STACK_MAPS)
                .build(
                        SAMPLE,
                        type -> type.withVersion(JAVA_5, 0)
                                .withMethod("run", MethodTypeDesc.of(CD_void, CD_int), ACC_STATIC, method));
    }

    private static byte[] replace(byte[] file, String hex, String replacement) {
        return HexFormat.of().parseHex(HexFormat.of().formatHex(file).replace(hex, replacement));
    }

    private static long hash(Consumer<CodeBuilder> code) throws Exception {
        return hash(load(file(method -> method.withCode(code)), file -> file));
    }

    private static long hash(Class<?> type) throws IOException {
        return NormalizedClass.of(type).methods().get("run(I)V").hash;
    }

    /** Defines a class. Its loader serves the result of {@code resource} as the class file. */
    private static Class<?> load(byte[] file, UnaryOperator<byte[]> resource) throws ClassNotFoundException {
        return new ClassLoader() {
            @Override
            protected Class<?> findClass(String name) {
                return defineClass(name, file, 0, file.length);
            }

            @Override
            public InputStream getResourceAsStream(String name) {
                return new ByteArrayInputStream(resource.apply(file));
            }
        }.loadClass("app.Sample");
    }

    /** An attribute with any content. */
    private static final class Raw extends CustomAttribute<Raw> {
        Raw(String name, String hex) {
            super(new AttributeMapper<>() {
                @Override
                public String name() {
                    return name;
                }

                @Override
                public Raw readAttribute(AttributedElement enclosing, ClassReader reader, int position) {
                    throw new UnsupportedOperationException();
                }

                @Override
                public void writeAttribute(BufWriter out, Raw attribute) {
                    out.writeIndex(out.constantPool().utf8Entry(name));
                    out.writeInt(hex.length() / 2);
                    out.writeBytes(HexFormat.of().parseHex(hex));
                }

                @Override
                public AttributeStability stability() {
                    return AttributeStability.STATELESS;
                }
            });
        }
    }
}
