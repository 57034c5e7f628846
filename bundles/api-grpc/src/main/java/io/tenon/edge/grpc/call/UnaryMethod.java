package io.tenon.edge.grpc.call;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.auth.Demand;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A method with one request and one answer.
 *
 * @param demand  the identity or permission that the caller needs
 * @param encoder builds the response from the service's answer
 * @param traits  further properties
 * @param <Q>     the request
 * @param <A>     the service's answer
 */
public record UnaryMethod<Q extends MessageLite, A>(String name, Parser<Q> parser, Function<Q, Demand> demand, Function<A, ResponseWriter> encoder,
                                             Action<Q, A> action, Traits<Q> traits) {

    /** The work of the method. */
    @FunctionalInterface
    public interface Action<Q, A> {
        void call(Q request, CallContext context, Reply<A> reply);
    }

    /**
     * Properties that few methods have.
     *
     * @param learnerMayDo true if a learner answers such a request
     * @param complaint    finds errors in a request, independent of the caller
     * @param length       whether an answer may exceed one piece
     */
    record Traits<Q>(Predicate<Q> learnerMayDo, Function<? super Q, Optional<Refusal>> complaint, Length length) {
    }

    /** The form of answers: one piece, many pieces, or many messages. */
    public enum Length { SHORT, ANY, PAGES }

    /** A method whose answer is the response message itself. */
    public static <Q extends MessageLite, A extends MessageLite> UnaryMethod<Q, A> of(String name, Parser<Q> parser, Function<Q, Demand> demand,
                                                                               Action<Q, A> action) {
        return of(name, parser, demand, ResponseWriter::of, action);
    }

    public static <Q extends MessageLite, A> UnaryMethod<Q, A> of(String name, Parser<Q> parser, Function<Q, Demand> demand,
                                                           Function<A, ResponseWriter> encoder, Action<Q, A> action) {
        return new UnaryMethod<>(name, parser, demand, encoder, action, new Traits<>(request -> false, request -> Optional.empty(), Length.SHORT));
    }

    /** A method with the same requirement for every request. */
    public static <Q extends MessageLite, A extends MessageLite> UnaryMethod<Q, A> of(String name, Parser<Q> parser, Demand demand,
                                                                               Action<Q, A> action) {
        return of(name, parser, request -> demand, action);
    }

    /** A method with an empty request. */
    public static <Q extends MessageLite, A extends MessageLite> UnaryMethod<Q, A> asking(String name, Parser<Q> parser, Demand demand,
                                                                                   BiConsumer<CallContext, Reply<A>> action) {
        return of(name, parser, demand, (request, context, reply) -> action.accept(context, reply));
    }

    public UnaryMethod<Q, A> learnerMay(Predicate<Q> allowed) {
        return new UnaryMethod<>(name, parser, demand, encoder, action, new Traits<>(allowed, traits.complaint, traits.length));
    }

    /** A method that validates the request before it checks the caller. */
    public UnaryMethod<Q, A> complainsFirst(Function<? super Q, Optional<Refusal>> complaint) {
        return new UnaryMethod<>(name, parser, demand, encoder, action, new Traits<>(traits.learnerMayDo, complaint, traits.length));
    }

    /** A method whose answer may have any length. */
    public UnaryMethod<Q, A> answersAtLength() {
        return answers(Length.ANY);
    }

    public UnaryMethod<Q, A> answers(Length length) {
        return new UnaryMethod<>(name, parser, demand, encoder, action, new Traits<>(traits.learnerMayDo, traits.complaint, length));
    }
}
