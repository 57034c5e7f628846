package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.lease.Leases;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:leases}: leases, their remaining time and their keys. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "leases")
public final class LeasesCommand extends Command {
    private static final String LIMIT = "--limit";
    /** Bounded, because a member that is not the leader asks the leader about each lease. */
    private static final int USUAL_LIMIT = 50;
    private static final Help HELP = new Help("leases, their remaining time and their keys", List.of(
            "leases                how many there are; id, TTL, remaining time and number of keys of the first " + USUAL_LIMIT,
            "leases --limit N      the same of the first N",
            "leases ID             one lease with its keys; the first N of them with --limit N"), "leases --limit 10");

    private final Leases leases;

    @Activate
    public LeasesCommand(@Reference(target = Slot.TARGET) Leases leases) {
        super(HELP, LIMIT + " N");
        this.leases = leases;
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        OptionalLong limit = arguments.number(LIMIT);
        Optional<String> id = arguments.next();
        arguments.end();
        return arguments.answer(id.isPresent() ? one(id(arguments, id.get()), limit.orElse(Long.MAX_VALUE)) : all(limit.orElse(USUAL_LIMIT)));
    }

    private static long id(CommandArguments arguments, String hex) {
        try {
            return Long.parseUnsignedLong(hex, 16);
        } catch (NumberFormatException noId) {
            throw arguments.complaint("a lease id is a hexadecimal number, not " + hex);
        }
    }

    private Report one(long id, long limit) throws InterruptedException {
        LeaseTimeToLiveResponse lease = ask(id).await();
        if (lease.getTTL() < 0) {
            throw Refusal.of(StatusCode.NOT_FOUND, "there is no lease " + Long.toHexString(id)).asException();
        }
        Report report = new Report().fact("lease", Cell.lease(id)).fact("ttl", "ttlSeconds", Cell.seconds(lease.getGrantedTTL()))
                .fact("remaining", "remainingSeconds", Cell.seconds(lease.getTTL()));
        Table keys = Table.of("key");
        lease.getKeysList().stream().sorted(ByteString.unsignedLexicographicalComparator()).limit(limit).forEach(key -> keys.row(Cell.key(key)));
        return report.forPrograms("totalKeys", Cell.count(lease.getKeysCount())).table("keys", keys, "no keys");
    }

    private Report all(long limit) throws InterruptedException {
        LeaseLeasesResponse list = ReplyFuture.of(reply -> leases.leases(NodeOwner.READER, reply));
        List<Long> ids = list.getLeasesList().stream().map(LeaseStatus::getID).sorted(Long::compareUnsigned).limit(limit).toList();
        List<ReplyFuture<LeaseTimeToLiveResponse>> questions = new ArrayList<>();
        ids.forEach(id -> questions.add(ask(id)));
        Table table = new Table(Column.of("lease"), new Column("ttl", "ttlSeconds"), new Column("remaining", "remainingSeconds"), Column.of("keys"));
        for (int at = 0; at < ids.size(); at++) {
            row(table, ids.get(at), questions.get(at));
        }
        int there = list.getLeasesCount();
        Report report = new Report().fact("leases", "total", Cell.count(there)).table("leases", table, "");
        return there > ids.size() ? report.remark("the first " + ids.size() + " of " + AmountFormat.count(there) + "; --limit N shows more") : report;
    }

    private ReplyFuture<LeaseTimeToLiveResponse> ask(long id) {
        return ReplyFuture.begin(reply -> leases.timeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(), NodeOwner.READER, reply));
    }

    /** Leaves out a lease that has ended meanwhile. Without a leader, the remaining time is unknown. */
    private static void row(Table table, long id, ReplyFuture<LeaseTimeToLiveResponse> question) throws InterruptedException {
        try {
            LeaseTimeToLiveResponse lease = question.await();
            if (lease.getTTL() >= 0) {
                table.row(Cell.lease(id), Cell.seconds(lease.getGrantedTTL()), Cell.seconds(lease.getTTL()), Cell.count(lease.getKeysCount()));
            }
        } catch (RefusedException unknown) {
            table.row(Cell.lease(id), Cell.none(), Cell.none().reads(unknown.getMessage()), Cell.none());
        }
    }
}
