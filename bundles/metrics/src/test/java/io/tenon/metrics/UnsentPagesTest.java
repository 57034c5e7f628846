package io.tenon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnsentPagesTest {

    @Test
    void oldestUnreadPagesLoseTheirConnections() {
        UnsentPages pages = new UnsentPages(100);
        List<String> closed = new ArrayList<>();
        pages.add(40, () -> closed.add("read")).run();
        Runnable endFirst = pages.add(40, () -> closed.add("first"));
        pages.add(40, () -> closed.add("second"));
        assertEquals(List.of(), closed);
        pages.add(40, () -> closed.add("third"));
        endFirst.run();
        pages.add(40, () -> closed.add("fourth"));
        assertEquals(List.of("first", "second"), closed);
    }
}
