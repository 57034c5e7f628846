package io.tenon.api.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManifestClauseTest {

    @Test
    void emptyHeaderHasNoClause() {
        assertEquals(List.of(), ManifestClause.parse(""));
    }

    @Test
    void commaInQuotesBelongsToTheValue() {
        assertEquals(List.of(new ManifestClause(List.of("org.a", "org.b"), Map.of("version", "[1.0,2)"), Map.of("resolution", "optional")),
                new ManifestClause(List.of("org.c"), Map.of(), Map.of("uses", "org.a,org.b"))),
                ManifestClause.parse("org.a; org.b;version=\"[1.0,2)\";resolution:=optional,org.c;uses:=\"org.a,org.b\""));
    }

    @Test
    void attributeTypeIsNotPartOfItsName() {
        assertEquals(Map.of("version", "1.2", "objectClass", "org.A,org.B"),
                ManifestClause.parse("osgi.service;version:Version=\"1.2\";objectClass:List<String>=\"org.A,org.B\"").getFirst().attributes());
    }
}
