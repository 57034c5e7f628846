package io.tenon.console.http;

/**
 * One operation of the API. Only {@code GET} may be asked of a read-only console, so it must change nothing.
 *
 * @param path below {@code /api/}; one that ends in a slash also has all paths below it
 */
public record Route(String method, String path, Right right, Action action) {

    /** Who may call a route. Each includes those after it. */
    public enum Right {
        /** Needs no login. */
        ANYONE,
        /** Any user; the action checks the permission for keys. */
        USER,
        /** The role {@code root}. */
        ROOT,
        /** The owner of the node, by {@code bin/tenon console}. */
        OWNER
    }

    /** Answers a request, on a thread that may block. */
    public interface Action {
        void run(Exchange exchange) throws Exception;
    }

    /** Computes an answer, on a thread that may block. */
    public interface Query {
        /** @return a record or a list */
        Object answer(Exchange exchange) throws Exception;
    }

    /** A route that answers with one JSON value. */
    public static Route json(String method, String path, Right right, Query query) {
        return new Route(method, path, right, exchange -> exchange.sendJson(query.answer(exchange)));
    }

    boolean hasPath(String asked) {
        return path.endsWith("/") ? asked.startsWith(path) : asked.equals(path);
    }
}
