package io.tenon.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GcmKeyTest {
    private static final MasterKey MASTER = MasterKey.of(HexFormat.of().parseHex("ab".repeat(32)));
    private static final byte[] CONTEXT = "place".getBytes(UTF_8);

    private final GcmKey key = new GcmKey(MASTER);

    private static ByteBuffer text(int repeats) {
        return ByteBuffer.wrap("value ".repeat(repeats).getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 85, 86, 200_000})
    void everyKindOfBufferOpensInAnotherProcess(int repeats) throws IOException {
        byte[] plain = text(repeats).array();
        ByteBuffer inner = ByteBuffer.allocate(plain.length + 9).put(3, plain).slice(1, plain.length + 2).position(2);
        for (ByteBuffer buffer : List.of(text(repeats), inner, inner.asReadOnlyBuffer(), ByteBuffer.allocateDirect(plain.length).put(0, plain))) {
            for (byte[] sealed : List.of(key.seal(buffer, CONTEXT), key.compressAndSeal(buffer, CONTEXT))) {
                assertArrayEquals(plain, new GcmKey(MASTER).open(ByteBuffer.wrap(sealed).asReadOnlyBuffer(), CONTEXT));
                assertTrue(sealed.length <= plain.length + DataKey.MAX_OVERHEAD_BYTES);
            }
        }
    }

    @Test
    void onlyTheCompressingFormSavesSpace() {
        assertEquals(6_036, key.seal(text(1_000), CONTEXT).length);
        assertTrue(key.compressAndSeal(text(1_000), CONTEXT).length < 200);
    }

    @Test
    void eachChangedBitAndEachCutIsFound() {
        byte[] sealed = key.compressAndSeal(text(100), CONTEXT);
        for (int bit = 0; bit < sealed.length * Byte.SIZE; bit++) {
            byte[] changed = sealed.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            ByteBuffer cut = ByteBuffer.wrap(sealed, 0, bit / Byte.SIZE);
            assertThrows(BrokenSealException.class, () -> key.open(ByteBuffer.wrap(changed), CONTEXT));
            assertThrows(BrokenSealException.class, () -> key.open(cut, CONTEXT));
        }
        assertThrows(BrokenSealException.class, () -> key.open(ByteBuffer.wrap(sealed), new byte[0]));
    }

    @Test
    void noNonceRepeatsAmongThreadsSubkeysAndProcesses() {
        List<GcmKey> processes = List.of(new GcmKey(MASTER, 100), new GcmKey(MASTER, 100));
        List<String> headers = IntStream.range(0, 4_000).parallel()
                .mapToObj(number -> HexFormat.of().formatHex(processes.get(number % 2).seal(text(1), CONTEXT), 0, 20)).toList();
        assertEquals(4_000, Set.copyOf(headers).size());
        assertTrue(headers.stream().allMatch(header -> HexFormat.fromHexDigits(header, 34, 40) < 100));
    }

    /** Follows the page of the format, without the code under test. */
    @Test
    void sealedBytesFollowTheDocumentedFormat() throws GeneralSecurityException {
        byte[] sealed = key.seal(text(2), CONTEXT);
        byte[] subkey = KDF.getInstance("HKDF-SHA256").deriveData(HKDFParameterSpec.ofExtract().addIKM(HexFormat.of().parseHex("ab".repeat(32)))
                .addSalt(Arrays.copyOfRange(sealed, 4, 16)).thenExpand("tenon member data".getBytes(UTF_8), 32));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(subkey, "AES"), new GCMParameterSpec(128, Arrays.copyOf(Arrays.copyOfRange(sealed, 16, 20), 12)));
        cipher.updateAAD(CONTEXT);
        assertArrayEquals(text(2).array(), cipher.doFinal(sealed, 20, sealed.length - 20));
        assertEquals(MASTER.id() + " 01000000", HexFormat.of().formatHex(sealed, 0, 4) + " " + HexFormat.of().formatHex(sealed, 16, 20));
    }
}
