package io.tenon.shell.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.tenon.shell.text.Table.Column;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportTest {

    private static Table engines() {
        return new Table(Column.of("engine"), new Column("size", "sizeBytes"), Column.of("in use"))
                .row(Cell.of("mvstore"), Cell.bytes(5L << 20), Cell.of("yes"))
                .row(Cell.of("rocksdb-with-a-long-name"), Cell.bytes(17), Cell.none());
    }

    @Test
    void columnsAreAligned() {
        assertEquals("""
                ENGINE                       SIZE  IN USE
                mvstore                   5.0 MiB  yes
                rocksdb-with-a-long-name     17 B  -""", new Report().table("engines", engines(), "none").text());
    }

    @Test
    void reportIsOneJsonObject() {
        Report report = new Report().fact("applied index", Cell.number(1_234_567)).fact("took", "tookMillis", Cell.millis(Duration.ofNanos(1_500_000)))
                .table("engines", engines(), "none").remark("two");
        assertEquals("{\"appliedIndex\":1234567,\"tookMillis\":1.5,\"engines\":[{\"engine\":\"mvstore\",\"sizeBytes\":5242880,\"inUse\":\"yes\"},"
                + "{\"engine\":\"rocksdb-with-a-long-name\",\"sizeBytes\":17,\"inUse\":null}]}", report.json());
        assertEquals("""
                applied index  1234567
                took           1.50 ms

                ENGINE                       SIZE  IN USE
                mvstore                   5.0 MiB  yes
                rocksdb-with-a-long-name     17 B  -

                two""", report.text());
    }

    @Test
    void columnWithoutHeadingIsOnlyInJson() {
        Report report = new Report().table("bundles", new Table(Column.of("id"), Column.forPrograms("name"), Column.of("state"))
                .row(Cell.number(7), Cell.of("raft"), Cell.of("active")), "none");
        assertEquals("ID  STATE\n 7  active", report.text());
        assertEquals("{\"bundles\":[{\"id\":7,\"name\":\"raft\",\"state\":\"active\"}]}", report.json());
    }

    @Test
    void multiLineFactIsIndented() {
        Report report = new Report().fact("a", Cell.of("one\ntwo")).fact("longer", Cell.list(List.of("x", "y"))).fact("none", Cell.of(Optional.empty()));
        assertEquals("""
                a       one
                        two
                longer  x, y
                none    -""", report.text());
        assertEquals("{\"a\":\"one\\ntwo\",\"longer\":[\"x\",\"y\"],\"none\":null}", report.json());
    }

    @Test
    void emptyTablePrintsItsSentence() {
        assertEquals("no engines", new Report().table("engines", Table.of("engine"), "no engines").text());
        assertEquals("{\"engines\":[]}", new Report().table("engines", Table.of("engine"), "no engines").json());
    }

    @Test
    void rowWithWrongNumberOfCellsFails() {
        assertThrows(IllegalArgumentException.class, () -> Table.of("one", "two").row(Cell.of("1")));
    }

    @Test
    void keysArePrintedAsOneWord() {
        Cell odd = Cell.key(ByteString.copyFromUtf8("/a b\\\0ä"));
        assertEquals(List.of("'/a b\\\\x00ä'", "/a b\\\\x00ä"), List.of(odd.text(), odd.json().getAsString()));
        Cell cell = Cell.key(ByteString.copyFromUtf8("k".repeat(100)));
        assertEquals("k".repeat(45) + "...", cell.text());
        assertEquals("k".repeat(100), cell.json().getAsString());
    }

    @Test
    void amountsHaveUnits() {
        assertEquals("0.25 ms", AmountFormat.millis(Duration.ofNanos(250_000)));
        assertEquals("12.3 ms", AmountFormat.millis(Duration.ofNanos(12_300_000)));
        assertEquals("1,250 ms", AmountFormat.millis(Duration.ofMillis(1250)));
        assertEquals("1.2 s", AmountFormat.seconds(Duration.ofMillis(1200)));
        assertEquals("75 s", AmountFormat.seconds(Duration.ofSeconds(75)));
        assertEquals("1.0 KiB", AmountFormat.bytes(1024));
        assertEquals("1,000", AmountFormat.count(1000));
    }
}
