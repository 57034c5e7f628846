package __package__;

import com.google.gson.JsonParser;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Component;

/** Reads keys from Vault. It refers to no service, because a start waits for it, and tenon util starts it without a member. */
@Component(immediate = true)
public final class VaultKeys implements KeyProvider {
    /** The version is mandatory, because a name must always give the same key. Vault takes 0 for the latest. */
    private static final Pattern NAME = Pattern.compile("([\\w-]+)/([\\w/-]+)@([1-9][0-9]*)");
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_ANSWER_BYTES = 64 << 10;

    private final Map<String, String> environment;

    public VaultKeys() {
        this(System.getenv());
    }

    VaultKeys(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public String scheme() {
        return "__name__";
    }

    @Override
    public MasterKey key(String name) throws IOException {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IOException("the name of a key has the form MOUNT/PATH@VERSION, such as secret/tenon@1");
        }
        String answer = read(parts.group(1) + "/data/" + parts.group(2) + "?version=" + parts.group(3));
        try {
            String digits = JsonParser.parseString(answer).getAsJsonObject().getAsJsonObject("data").getAsJsonObject("data").get("key").getAsString();
            return MasterKey.of(HexFormat.of().parseHex(digits));
        } catch (RuntimeException malformed) {
            // The cause is left out, because its message may quote the secret.
            throw new IOException("the secret " + name + " needs a field \"key\" with 64 hexadecimal digits");
        }
    }

    private String read(String path) throws IOException {
        String address = variable("VAULT_ADDR", "https?://[\\w.:/\\[\\]-]+").replaceFirst("/$", "");
        HttpURLConnection vault = (HttpURLConnection) URI.create(address + "/v1/" + path).toURL().openConnection();
        vault.setConnectTimeout(TIMEOUT_MILLIS);
        vault.setReadTimeout(TIMEOUT_MILLIS);
        // A redirect would take the token to another host.
        vault.setInstanceFollowRedirects(false);
        vault.setRequestProperty("X-Vault-Token", variable("VAULT_TOKEN", "\\p{Graph}+"));
        try {
            if (vault.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("the status is " + vault.getResponseCode());
            }
            return new String(vault.getInputStream().readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new IOException("cannot read " + vault.getURL() + ": " + failure.getMessage(), failure);
        } finally {
            vault.disconnect();
        }
    }

    private String variable(String name, String form) throws IOException {
        String value = environment.getOrDefault(name, "").strip();
        if (!value.matches(form)) {
            throw new IOException("the variable " + name + " is missing or malformed");
        }
        return value;
    }
}
