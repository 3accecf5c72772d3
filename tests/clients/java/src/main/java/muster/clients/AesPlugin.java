package muster.clients;

import com.alibaba.nacos.plugin.encryption.spi.EncryptionPluginService;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What the SDK calls for configs named cipher-aes-*; Nacos' own plug-in is not in Maven Central.
 * Each version has its own data key, so it cannot be read with that of another. For tests only.
 */
public final class AesPlugin implements EncryptionPluginService {
  private static final byte[] MASTER = "known to all test clients alike.".getBytes();
  private static final HexFormat HEX = HexFormat.of();

  @Override
  public String algorithmName() {
    return "aes";
  }

  @Override
  public String generateSecretKey() {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    return HEX.formatHex(key);
  }

  @Override
  public String encrypt(String key, String content) {
    byte[] plain = content.getBytes(StandardCharsets.UTF_8);
    return HEX.formatHex(aes(Cipher.ENCRYPT_MODE, HEX.parseHex(key), plain));
  }

  @Override
  public String decrypt(String key, String content) {
    if (content == null) {
      return null; // there is no such config
    }
    byte[] plain = aes(Cipher.DECRYPT_MODE, HEX.parseHex(key), HEX.parseHex(content));
    return new String(plain, StandardCharsets.UTF_8);
  }

  @Override
  public String encryptSecretKey(String key) {
    return Base64.getEncoder().encodeToString(aes(Cipher.ENCRYPT_MODE, MASTER, HEX.parseHex(key)));
  }

  @Override
  public String decryptSecretKey(String wrapped) {
    if (wrapped == null || wrapped.isEmpty()) {
      return wrapped;
    }
    return HEX.formatHex(aes(Cipher.DECRYPT_MODE, MASTER, Base64.getDecoder().decode(wrapped)));
  }

  private static byte[] aes(int mode, byte[] key, byte[] input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
      cipher.init(mode, new SecretKeySpec(key, "AES"), new IvParameterSpec(new byte[16]));
      return cipher.doFinal(input);
    } catch (GeneralSecurityException problem) {
      throw new IllegalStateException(problem);
    }
  }
}
