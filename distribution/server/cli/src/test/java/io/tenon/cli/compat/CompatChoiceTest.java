package io.tenon.cli.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.config.DataVersions;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompatChoiceTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # flag, played, cluster, downgrade, chosen
            ,    ,    ,      ,      3.5
            3.6, ,    ,      ,      3.6
            ,    ,    3.5.0, ,      3.5
            ,    ,    3.6.0, ,      3.6
            ,    ,    3.7.0, ,      3.7
            ,    ,    3.8.0, ,      3.8
            ,    ,    3.0.0, ,      3.5
            # An upgrade that began with this member goes on without the flag.
            ,    3.6, 3.5.0, ,      3.6
            ,    3.5, 3.6.0, ,      3.6
            3.5, 3.6, 3.5.0, ,      3.5
            3.7, 3.6, 3.6.0, ,      3.7
            # A downgrade goes on with each start.
            ,    3.7, 3.7.0, 3.6.0, 3.6
            ,    3.6, 3.5.0, 3.5.0, 3.5
            3.5, 3.6, 3.6.0, 3.5.0, 3.5
            3.6, 3.6, 3.6.0, 3.5.0, 3.6
            3.5, 3.5, 3.5.0, 3.4.0, 3.5
            ,    ,    3.8.0, 3.7.0, 3.7
            # A newer Tenon may have been here.
            ,    3.9, 3.8.0, ,      3.8
            """)
    void flagOverridesTheVersionOfTheData(String flag, String played, String cluster, String downgrade, String chosen) throws CompatChoice.CompatException {
        assertEquals(chosen, choose(flag, played, cluster, downgrade).minorVersion());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ,    3.9.0, ,      3.9.0, 3.5 to 3.8,         downgrade enable 3.8
            3.7, 3.9.0, ,      3.9.0, 3.5 to 3.8,         newer Tenon
            ,    4.0.0, ,      4.0.0, 3.5 to 3.8,         newer Tenon
            ,    none,  ,      none,  3.5 to 3.8,         newer Tenon
            3.5, 3.6.0, ,      3.6.0, --tenon-compat=3.5, downgrade enable 3.5
            3.6, 3.7.0, ,      3.7.0, --tenon-compat=3.6, leave the flag out
            3.5, 3.7.0, 3.6.0, 3.7.0, --tenon-compat=3.5, downgrade enable 3.5
            ,    3.5.0, 3.4.0, 3.5,   to 3.4.0 is,        downgrade cancel
            """)
    void refusalNamesBothVersionsAndTheRemedy(String flag, String cluster, String downgrade, String theirs, String ours, String way) {
        String text = assertThrows(CompatChoice.CompatException.class, () -> choose(flag, null, cluster, downgrade)).getMessage();
        assertTrue(text.contains("version " + theirs) && text.contains(ours) && text.contains(way), text);
    }

    private static Compat choose(String flag, String played, String cluster, String downgrade) throws CompatChoice.CompatException {
        return CompatChoice.choose(Optional.ofNullable(flag).map(version -> Compat.ofCluster(version).orElseThrow()),
                new DataVersions(Optional.ofNullable(played), Optional.ofNullable(cluster), Optional.ofNullable(downgrade)), Compat.V3_5);
    }
}
