package io.tenon.console;

import static com.google.gson.JsonParser.parseString;
import static io.tenon.console.http.Route.Right.ANYONE;
import static io.tenon.console.http.Route.Right.OWNER;
import static io.tenon.console.http.Route.Right.ROOT;
import static io.tenon.console.http.Route.Right.USER;
import static io.tenon.console.http.Route.json;

import com.google.protobuf.ByteString;
import io.tenon.api.auth.Demand;
import io.tenon.api.command.OperatorCommands;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.status.BundleFaults;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Caller;
import io.tenon.console.http.Exchange;
import io.tenon.console.http.KeyRange;
import io.tenon.console.http.Logins;
import io.tenon.console.http.Route;
import io.tenon.console.keys.Accounts;
import io.tenon.console.keys.KeyFolders;
import io.tenon.console.keys.KeyReads;
import io.tenon.console.keys.KeyScans;
import io.tenon.console.keys.KeyWrites;
import io.tenon.console.keys.LiveWatches;
import io.tenon.console.keys.Undeletions;
import io.tenon.console.node.BundleChanges;
import io.tenon.console.node.ClusterOverview;
import io.tenon.console.node.MetricHistory;
import io.tenon.console.node.StorageSwaps;
import io.tenon.spi.console.PageSource;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpStatus;

/** All routes of the JSON API, with the right that each needs. {@code docs/reference/console-api.md} describes them. Thread-safe. */
final class ConsoleApi {
    private static final String GET = "GET";
    private static final String POST = "POST";
    private static final String DELETE = "DELETE";
    /** The shell asks the leader about each one. */
    private static final int MAX_LEASES = 200;
    private static final int MAX_LEASE_KEYS = 500;
    private static final KeyRange REGISTRY = KeyRange.ofPrefix(ByteString.copyFromUtf8("/registry/"));

    private final NodeServices node;
    private final MetricHistory metrics;
    private final Supplier<List<PageSource>> pages;
    private final Accounts accounts;

    /**
     * @param user          empty for the owner, and while authentication is off
     * @param readsRegistry whether the caller may read all objects of Kubernetes
     */
    record Session(String member, String user, Route.Right right, boolean readOnly, List<Page> pages, boolean clientCertificates, boolean readsRegistry) {
    }

    record Page(String name, String title) {
    }

    /** @param login how this port tells who calls: {@code token} or {@code password} */
    record Entrance(String login) {
    }

    ConsoleApi(NodeServices node, MetricHistory metrics, Supplier<List<PageSource>> pages, Logins logins) {
        this.node = node;
        this.metrics = metrics;
        this.pages = pages;
        accounts = new Accounts(node.auth, node.gate, node.proposals, logins);
    }

    List<Route> routes() {
        return Stream.of(accountRoutes(), keyRoutes(), nodeRoutes()).flatMap(List::stream).toList();
    }

    private List<Route> accountRoutes() {
        return List.of(
                json(GET, "login", ANYONE, exchange -> new Entrance(exchange.caller() instanceof Caller.Owner ? "token" : "password")),
                json(POST, "login", ANYONE, accounts::logIn),
                json(POST, "logout", USER, accounts::logOut),
                json(GET, "session", USER, this::session),
                json(GET, "accounts", ROOT, accounts::names),
                json(GET, "user", USER, accounts::user),
                json(GET, "role", USER, accounts::role),
                json(GET, "access", USER, accounts::access),
                json(GET, "allowed", ROOT, accounts::allowed));
    }

    private List<Route> keyRoutes() {
        var folders = new KeyFolders(node.keys);
        var reads = new KeyReads(node.keys, node.recovery);
        var writes = new KeyWrites(node.keys, () -> node.config.limits().maxRequestBytes());
        var undeletions = new Undeletions(node.recovery, node.keys);
        var scans = new KeyScans(node.keys, accounts);
        OperatorCommands commands = node.commands;
        return List.of(
                json(GET, "folder", USER, folders::children),
                json(GET, "search", USER, folders::search),
                json(GET, "find", USER, scans::find),
                json(GET, "sizes", USER, scans::sizes),
                json(GET, "key", USER, reads::key),
                new Route(GET, "value", USER, reads::value),
                json(GET, "decoded", USER, reads::decoded),
                json(GET, "history", USER, reads::versions),
                new Route(GET, "watch", USER, new LiveWatches(node.watches, node.recovery)::watch),
                json("PUT", "key", USER, writes::put),
                json(DELETE, "key", USER, writes::delete),
                json(DELETE, "folder", USER, writes::deletePrefix),
                json(GET, "deleted", ROOT, _ -> parseString(commands.deleted())),
                new Route(GET, "undelete", ROOT, exchange -> undeletions.run(exchange, Mode.DRY_RUN)),
                new Route(POST, "undelete", ROOT, exchange -> undeletions.run(exchange, Mode.WRITE)),
                new Route(GET, "undo", ROOT, exchange -> undeletions.undo(exchange, Mode.DRY_RUN)),
                new Route(POST, "undo", ROOT, exchange -> undeletions.undo(exchange, Mode.WRITE)),
                new Route(GET, "revert", USER, exchange -> undeletions.revert(exchange, Mode.DRY_RUN)),
                new Route(POST, "revert", USER, exchange -> undeletions.revert(exchange, Mode.WRITE)),
                json(GET, "leases", ROOT, _ -> parseString(commands.leases(MAX_LEASES))),
                json(GET, "lease", ROOT, exchange -> parseString(commands.lease(leaseId(exchange), MAX_LEASE_KEYS))));
    }

    private static long leaseId(Exchange exchange) {
        String id = exchange.text("id");
        if (!id.matches("[0-9a-fA-F]{1,16}")) {
            throw ApiException.badRequest("the id of a lease is a hexadecimal number, not \"" + id + "\"");
        }
        return Long.parseUnsignedLong(id, 16);
    }

    private List<Route> nodeRoutes() {
        var overview = new ClusterOverview(node.overview, node.config);
        OperatorCommands commands = node.commands;
        var bundles = new BundleChanges(node.changes, node.bundles, node.config.dataDirectory());
        var swaps = new StorageSwaps(node.swaps);
        return List.of(
                json(GET, "cluster", USER, exchange -> exchange.caller().isRoot() ? overview.read() : overview.readWithoutDetails()),
                json(GET, "charts", USER, exchange -> metrics.after(exchange.time("after", Instant.EPOCH).toEpochMilli())),
                json(GET, "slow", ROOT, _ -> parseString(commands.slowRequests())),
                json(GET, "compare", ROOT, _ -> parseString(commands.lastComparison())),
                json(POST, "compare", ROOT, _ -> parseString(commands.compareNow())),
                json(GET, "backups", ROOT, _ -> parseString(commands.backups())),
                json(POST, "backups/save", ROOT, _ -> parseString(commands.saveBackup())),
                json(POST, "backups/verify", ROOT, _ -> parseString(commands.verifyBackup())),
                json(GET, "storage", ROOT, _ -> parseString(commands.storage())),
                json(GET, "swap", ROOT, _ -> swaps.progress()),
                json(GET, "swap/check", ROOT, swaps::check),
                json(POST, "swap", ROOT, swaps::begin),
                json(DELETE, "swap", ROOT, _ -> swaps.cancel()),
                json(GET, "bundles", ROOT, _ -> parseString(commands.bundles())),
                json(POST, "bundles/upload", OWNER, bundles::upload),
                json(POST, "bundles/update", OWNER, bundles::update),
                json(POST, "bundles/start", OWNER, bundles::start),
                json(POST, "bundles/stop", OWNER, bundles::stop),
                json(GET, "flags", OWNER, _ -> node.flags.read()),
                json(GET, "pages/", ROOT, this::contributed));
    }

    private Session session(Exchange exchange) throws InterruptedException {
        Caller caller = exchange.caller();
        String user = caller.admit(new Demand.User()).call().caller().getUsername();
        Route.Right right = caller instanceof Caller.Owner ? OWNER : caller.isRoot() ? ROOT : USER;
        List<Page> more = right == USER ? List.of() : pages.get().stream().map(ConsoleApi::navigationEntry).toList();
        return new Session(node.config.name(), user, right, exchange.isReadOnly(), more, node.config.isOn("client-cert-auth"),
                caller.may(REGISTRY.toRead()));
    }

    /** No page of the console opens without the session, so a faulty title must not fail it. */
    private static Page navigationEntry(PageSource page) {
        try {
            return new Page(page.name(), page.title());
        } catch (RuntimeException | Error failure) {
            BundleFaults.report(BundleFaults.Kind.EXCEPTION, page, failure);
            return new Page(page.name(), page.name());
        }
    }

    private Object contributed(Exchange exchange) {
        PageSource source = pages.get().stream().filter(page -> page.name().equals(exchange.name())).findFirst()
                .orElseThrow(() -> new ApiException(HttpStatus.NOT_FOUND_404, "the bundle of this page does not run"));
        try {
            return source.data(exchange.query());
        } catch (IllegalArgumentException refused) {
            // The contract of PageSource names this type for a wrong query.
            throw ApiException.badRequest(refused.getMessage());
        }
    }
}
