package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.StateMachine;
import io.muster.apply.entry.Fingerprint;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.bytecode.ReleaseFingerprint;
import io.muster.codec.msgpack.Digests;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.LocalRelease;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MachineIdentityTest {
    /** The class file of a state machine with the code version "1", whose signatures name {@code MusterNode}. */
    private static final byte[] TALLY = Base64.getMimeDecoder().decode("""
            yv66vgAAAEEAKwoAAgADBwAEDAAFAAYBABBqYXZhL2xhbmcvT2JqZWN0AQAGPGluaXQ+AQADKClW
            CQAIAAkHAAoMAAsADAEACnNob3AvVGFsbHkBAANzdW0BAAFKCgAOAA8HABAMABEAEgEADmphdmEv
            bGFuZy9Mb25nAQAJbG9uZ1ZhbHVlAQADKClKCgAOABQMABUAFgEAB3ZhbHVlT2YBABMoSilMamF2
            YS9sYW5nL0xvbmc7CAAYAQABMQoACAAaDAAbABwBAAVhcHBseQEAOihMamF2YS9sYW5nL0xvbmc7
            TGlvL211c3Rlci9BcHBseUNvbnRleHQ7KUxqYXZhL2xhbmcvTG9uZzsHAB4BABZpby9tdXN0ZXIv
            U3RhdGVNYWNoaW5lAQAEQ29kZQEAC2NvZGVWZXJzaW9uAQAUKClMamF2YS9sYW5nL1N0cmluZzsB
            AAN1c2UBABkoTGlvL211c3Rlci9NdXN0ZXJOb2RlOylWAQA+KExqYXZhL2xhbmcvT2JqZWN0O0xp
            by9tdXN0ZXIvQXBwbHlDb250ZXh0OylMamF2YS9sYW5nL09iamVjdDsBAApFeGNlcHRpb25zBwAn
            AQATamF2YS9sYW5nL0V4Y2VwdGlvbgEAEE1ldGhvZFBhcmFtZXRlcnMBAAlTaWduYXR1cmUBAExM
            amF2YS9sYW5nL09iamVjdDtMaW8vbXVzdGVyL1N0YXRlTWFjaGluZTxMamF2YS9sYW5nL0xvbmc7
            TGphdmEvbGFuZy9Mb25nOz47ACEACAACAAEAHQABAAAACwAMAAAABQABAAUABgABAB8AAAARAAEA
            AQAAAAUqtwABsQAAAAAAAQAbABwAAQAfAAAAHgAFAAMAAAASKlm0AAcrtgANYV21AAe4ABOwAAAA
            AAABACAAIQABAB8AAAAPAAEAAQAAAAMSF7AAAAAAAAgAIgAjAAEAHwAAAA0AAAABAAAAAbEAAAAA
            EEEAGwAkAAMAHwAAABYAAwADAAAACiorwAAOLLYAGbAAAAAAACUAAAAEAAEAJgAoAAAACQIAABAA
            AAAQAAABACkAAAACACo=
            """);

    /** Its fingerprints under the versions 4539715e, 775dac3b and 6b11f25f. */
    private static final List<Long> RELEASED =
            List.of(5689809108952337074L, -3075869556514018509L, -3777636867046687494L);

    @TempDir
    Path directory;

    private URLClassLoader loader;
    private Class<?> tally;
    private TypedStateMachine machine;
    private ApplicationCode code;

    @BeforeEach
    void load() throws Exception {
        Files.write(Files.createDirectory(directory.resolve("shop")).resolve("Tally.class"), TALLY);
        loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
        tally = loader.loadClass("shop.Tally");
        machine =
                TypedStateMachine.of((StateMachine<?, ?>) tally.getConstructor().newInstance());
        code = HandlerTraits.of(machine).code();
    }

    @AfterEach
    void close() throws IOException {
        loader.close();
    }

    private CodeOutline outline(long fingerprint) {
        CodeOutline outline = CodeOutline.of(machine.traits().build());
        outline.operations().put("", new CodeOutline.Operation(true, "", 0, fingerprint, List.of(), List.of()));
        return outline;
    }

    private boolean recognizes(long fingerprint, long content, CodeOutline recorded) {
        ApplicationCode former = (ApplicationCode) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {ApplicationCode.class},
                (proxy, method, arguments) -> method.getName().equals("content") ? content : fingerprint);
        return new LocalRelease(code, "", () -> 0).wasKnownAs(new LocalRelease(former, "", () -> 0).id(), recorded);
    }

    @Test
    void noClassOfMusterEntersTheFingerprint() {
        CRC32C own = new CRC32C();
        own.update(TALLY);
        assertEquals(own.getValue(), ReleaseFingerprint.of(tally));
    }

    @Test
    void theFingerprintOfEachReleasedVersionIsRecognized() {
        for (long fingerprint : RELEASED) {
            assertEquals(Set.of(""), code.unchangedSince(outline(fingerprint), 0));
            assertEquals(Set.of(), code.unchangedSince(outline(fingerprint + 1), 0));
        }
        assertTrue(recognizes(RELEASED.getFirst(), 0, null));
    }

    @Test
    void equalFilesAndCodeVersionSufficeHoweverMusterWasCompiled() {
        long same = Digests.then(0xCAFEBABEL, Fingerprint.of("1"));
        long other = Digests.then(0xCAFEBABEL, Fingerprint.of("2"));
        assertTrue(recognizes(same, code.content(), outline(same)));
        assertTrue(recognizes(same, code.formerContent(), outline(same)));
        assertFalse(recognizes(same, code.content() + 1, outline(same)));
        assertFalse(recognizes(same, 0, outline(same)));
        assertFalse(recognizes(other, code.content(), outline(other)));
    }
}
