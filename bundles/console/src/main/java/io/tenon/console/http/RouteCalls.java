package io.tenon.console.http;

import com.google.protobuf.ByteString;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.KeyAccess.Branch;
import io.tenon.api.call.KeyAccess.Use;
import io.tenon.api.kv.KeyPrefix;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpException;

/** Describes the requests to each route for the filters of calls. A route that is not named here is a probe if its method is GET, and otherwise a command. */
final class RouteCalls {
    /** The parameters that tell what an action is about. Others are left out, such as the text of a search, which may be a part of a value. */
    private static final List<String> SUBJECTS = List.of("user", "name", "id", "bundle", "engine", "key", "revision", "number", "numbers", "since", "until",
            "firstRevision", "lastRevision", "by", "namespace", "kind", "release", "prefix", "only", "except", "keys", "keep");

    private RouteCalls() {
    }

    static String operation(Route route) {
        return route.method() + " " + route.path();
    }

    static Kind kind(Route route) {
        return switch (operation(route)) {
            case "POST login" -> Kind.LOGIN;
            case "GET accounts", "GET user", "GET role", "GET allowed" -> Kind.ADMINISTRATION;
            case "GET key", "GET value", "GET decoded", "GET history", "GET lease" -> Kind.GET;
            case "GET folder", "GET search", "GET find", "GET sizes", "GET leases" -> Kind.LIST;
            case "GET watch" -> Kind.WATCH;
            case "PUT key", "DELETE key", "DELETE folder" -> Kind.WRITE;
            case "GET undelete", "GET undo", "GET revert" -> Kind.COMMAND;
            default -> route.method().equals("GET") ? Kind.PROBE : Kind.COMMAND;
        };
    }

    /** Empty for a malformed query, which the route refuses. */
    static List<KeyAccess> keys(Route route, Exchange exchange) {
        try {
            return switch (operation(route)) {
                case "GET key", "GET value", "GET decoded", "GET history" -> List.of(KeyAccess.of(Use.READ, exchange.key("key"), ByteString.EMPTY));
                case "GET folder", "GET find", "GET sizes" -> List.of(prefix(Use.READ, exchange, Branch.ALWAYS));
                case "GET search" -> List.of(KeyAccess.of(Use.READ, exchange.range().first(), exchange.range().end()));
                case "GET watch" -> List.of(KeyAccess.of(Use.WATCH, exchange.range().first(), exchange.range().end()));
                case "PUT key" -> List.of(new KeyAccess(Use.PUT, exchange.key("key"), ByteString.EMPTY, bodyBytes(exchange), Branch.SUCCESS));
                case "DELETE key" -> List.of(new KeyAccess(Use.DELETE, exchange.key("key"), ByteString.EMPTY, 0, Branch.SUCCESS));
                case "DELETE folder" -> List.of(prefix(Use.DELETE, exchange, Branch.SUCCESS));
                default -> List.of();
            };
        } catch (ApiException | HttpException.RuntimeException | HttpException.IllegalArgumentException | HttpException.IllegalStateException malformed) {
            return List.of();
        }
    }

    private static KeyAccess prefix(Use use, Exchange exchange, Branch branch) {
        ByteString prefix = exchange.key("prefix");
        return new KeyAccess(use, KeyPrefix.first(prefix), KeyPrefix.end(prefix), 0, branch);
    }

    static int bodyBytes(Exchange exchange) {
        return Math.clamp(exchange.bodyBytes(), 0, Integer.MAX_VALUE);
    }

    /** Empty for a malformed query. */
    static String subject(Exchange exchange) {
        try {
            Map<String, String> query = exchange.query();
            return SUBJECTS.stream().filter(name -> !query.getOrDefault(name, "").isEmpty()).map(name -> name + "=" + query.get(name))
                    .collect(Collectors.joining(" "));
        } catch (HttpException.RuntimeException | HttpException.IllegalArgumentException | HttpException.IllegalStateException malformed) {
            return "";
        }
    }
}
