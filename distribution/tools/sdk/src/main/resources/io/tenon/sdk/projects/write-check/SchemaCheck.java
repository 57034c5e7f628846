package __package__;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import com.networknt.schema.ValidationMessage;
import io.tenon.api.CallContext;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;

/** Refuses a value unless it matches the schema of each prefix of its key. It runs on the threads of clients, so it must not block. */
@Component(immediate = true)
public final class SchemaCheck implements WriteCheck {
    /** Limits the time of a check, during which other clients wait. */
    private static final int MAX_VALUE_BYTES = 64 << 10;

    private final JsonMapper json = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
            DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY).build();
    private final Map<ByteString, JsonSchema> schemas = new LinkedHashMap<>();

    /** If this fails, the node keeps the previous version of the bundle. */
    public SchemaCheck() throws IOException {
        JsonSchemaFactory factory = JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V202012);
        try (InputStream file = SchemaCheck.class.getResourceAsStream("schemas.json")) {
            json.readTree(file).properties().forEach(rule -> schemas.put(ByteString.copyFromUtf8(rule.getKey()), factory.getSchema(rule.getValue())));
        }
        // Resolves references now, and not during a write.
        schemas.values().forEach(JsonSchema::initializeValidators);
    }

    @Override
    public Optional<String> checkPut(PutRequest put, CallContext call) {
        if (put.getIgnoreValue()) {
            // The key keeps its stored value.
            return Optional.empty();
        }
        return schemas.entrySet().stream().filter(rule -> put.getKey().startsWith(rule.getKey()))
                .flatMap(rule -> violation(rule.getValue(), put.getValue()).stream()).findFirst();
    }

    private Optional<String> violation(JsonSchema schema, ByteString value) {
        if (value.size() > MAX_VALUE_BYTES || !value.isValidUtf8()) {
            return Optional.of("the value has to be UTF-8 of at most " + MAX_VALUE_BYTES + " bytes");
        }
        try {
            return schema.validate(json.readValue(value.toStringUtf8(), JsonNode.class)).stream().map(ValidationMessage::getMessage).findFirst();
        } catch (IOException malformed) {
            return Optional.of("the value is not valid JSON");
        }
    }
}
