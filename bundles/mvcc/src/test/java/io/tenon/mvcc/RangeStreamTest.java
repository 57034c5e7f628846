package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.StatusCode;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangePages.Page;
import io.tenon.api.kv.RangeResult;
import io.tenon.mvcc.read.Ranges;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortOrder;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages of {@code RangeStream} add up to the answer of {@code Range}, for random requests and with writes between the pages. One seed decides all. */
class RangeStreamTest {
    private static final int STEPS = 1500;

    private MvccNode node;
    private RandomRequests requests;
    private int laterPages;
    private int pastReads;
    private int refusals;

    @ParameterizedTest
    @CsvSource({"1, 3.5", "2, 3.6", "3, 3.7", "4, 3.7"})
    void pagesAddUpToTheAnswerOfRange(long seed, String compat) {
        Random random = new Random(seed);
        requests = new RandomRequests(random);
        node = MvccNode.start(new MemoryTables(), Map.of("tenon-compat", compat));
        for (int step = 0; step < STEPS; step++) {
            node.put(requests.put());
            if (random.nextInt(10) == 0) {
                node.delete(requests.delete());
            }
            if (step == STEPS / 2) {
                node.compactNow(revision() / 2);
            }
            RangeRequest request = requests.range(revision());
            compare(request, "seed " + seed + " step " + step + ": " + request);
        }
        assertTrue(laterPages > 0 && pastReads > 0 && refusals > 0, "cases not reached: " + List.of(laterPages, pastReads, refusals));
    }

    private long revision() {
        return node.mvcc.reads.newest().revision();
    }

    private void compare(RangeRequest request, String where) {
        RecordedReply<RangeResult> whole = node.range(request);
        RecordedReply<RangePages> stream = node.ask(reply -> node.mvcc.rangePages(request, MvccNode.CALLER, reply));
        if (Ranges.filters(request) || request.getSortOrder() == SortOrder.DESCEND
                || request.getSortOrder() == SortOrder.ASCEND && request.getSortTarget() != SortTarget.KEY) {
            assertEquals(StatusCode.UNIMPLEMENTED, stream.refusal().code(), where);
        } else if (isRefused(request)) {
            refusals++;
            assertEquals(whole.refusal(), stream.refusal(), where);
        } else {
            pastReads += request.getRevision() > 0 && request.getRevision() < revision() ? 1 : 0;
            assertEquals(MvccNode.message(whole.answer()), MvccNode.message(join(stream.answer())), where);
        }
    }

    /** Range refuses a revision that is compacted or in the future. */
    private boolean isRefused(RangeRequest request) {
        return request.getRevision() > revision() || (request.getRevision() > 0 && request.getRevision() < node.mvcc.reads.newest().compactRevision());
    }

    private RangeResult join(RangePages pages) {
        try (pages) {
            List<ByteString> kvs = new ArrayList<>();
            while (true) {
                switch (node.<Page>ask(pages::next).answer()) {
                    case Page.Part part -> {
                        kvs.addAll(part.kvs());
                        laterPages++;
                        node.put(requests.put());
                    }
                    case Page.End end -> {
                        kvs.addAll(end.kvs());
                        return new RangeResult(end.header(), kvs, end.more(), end.count());
                    }
                }
            }
        }
    }
}
