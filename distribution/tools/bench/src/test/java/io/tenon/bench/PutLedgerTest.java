package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.wire.mvccpb.KeyValue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PutLedgerTest {
    private final PutLedger ledger = new PutLedger();

    /** Put 0 is acknowledged at revision 5, and put 1 has no answer. */
    @BeforeEach
    void put() {
        ledger.acknowledge(ledger.next(), 5);
        ledger.next();
    }

    private static KeyValue stored(int number, long revision, long version) {
        return KeyValue.newBuilder().setKey(PutLedger.key(number)).setModRevision(revision).setVersion(version).build();
    }

    private void memberHolds(KeyValue... keys) {
        Stream.of(keys).forEach(ledger::compare);
        ledger.finishMember();
    }

    @Test
    void putWithoutAnswerMayBeAppliedOrNot() {
        memberHolds(stored(0, 5, 1));
        memberHolds(stored(0, 5, 1), stored(1, 6, 1));
        assertEquals(new PutLedger.Result(1, 0, 0), ledger.result());
    }

    @Test
    void putThatOneMemberLacksIsLost() {
        memberHolds(stored(0, 5, 1));
        memberHolds();
        assertEquals(new PutLedger.Result(1, 1, 0), ledger.result());
    }

    @Test
    void putAtAnotherRevisionIsLost() {
        memberHolds(stored(0, 6, 1));
        assertEquals(new PutLedger.Result(1, 1, 0), ledger.result());
    }

    @Test
    void secondVersionMeansThatAPutWasRepeated() {
        memberHolds(stored(0, 7, 2), stored(1, 8, 2));
        assertEquals(new PutLedger.Result(1, 0, 2), ledger.result());
    }
}
