package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.PurgeResult.Remainder;
import io.tenon.api.history.PurgeResult.Source;
import io.tenon.api.history.RestoreRequest.Mode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The question and the answer of a purge on the peer port ({@code docs/formats/purge.md}). */
final class PurgeMessages {
    private static final long KEY = 1;
    private static final long PREFIX = 2;
    private static final long LINE = 3;
    private static final long LINE_OF_FAMILY = 4;

    private PurgeMessages() {
    }

    /**
     * Asks one member for its part of a purge.
     *
     * @param id tells the repetition of a question from a new purge of the same values
     */
    record Question(long clusterId, long memberId, long id, Mode mode, PurgeTarget target) {
    }

    static ByteString write(Question question) {
        ByteString head = numbers(question.clusterId, question.memberId, question.id, question.mode == Mode.WRITE ? 1 : 0);
        return head.concat(switch (question.target) {
            case PurgeTarget.OneKey(ByteString key) -> numbers(KEY).concat(sized(key));
            case PurgeTarget.AllKeys(ByteString prefix) -> numbers(PREFIX).concat(sized(prefix));
            case PurgeTarget.Line line -> {
                long[] ends = new long[line.spans().limit()];
                line.spans().get(0, ends);
                yield numbers(line.family().isPresent() ? LINE_OF_FAMILY : LINE).concat(sized(line.first())).concat(sized(line.last()))
                        .concat(line.family().map(PurgeMessages::sized).orElse(ByteString.EMPTY)).concat(sized(numbers(ends)));
            }
        });
    }

    /** @throws IllegalArgumentException the question is malformed */
    static Question readQuestion(ByteString body) {
        return read(body, in -> new Question(in.getLong(), in.getLong(), in.getLong(), mode(in.getLong()), target(in)));
    }

    private static Mode mode(long number) {
        require(number == 0 || number == 1, "an unknown mode");
        return number == 1 ? Mode.WRITE : Mode.DRY_RUN;
    }

    private static PurgeTarget target(ByteBuffer in) {
        long kind = in.getLong();
        require(kind >= KEY && kind <= LINE_OF_FAMILY, "an unknown kind of target");
        ByteString first = bytes(in);
        if (kind == KEY || kind == PREFIX) {
            return kind == KEY ? new PurgeTarget.OneKey(first) : new PurgeTarget.AllKeys(first);
        }
        ByteString last = bytes(in);
        Optional<ByteString> family = kind == LINE_OF_FAMILY ? Optional.of(bytes(in)) : Optional.empty();
        ByteBuffer pairs = field(in);
        require(pairs.hasRemaining() && pairs.remaining() % (2 * Long.BYTES) == 0, "no whole spans");
        LongBuffer spans = pairs.asLongBuffer();
        for (int at = 1; at < spans.limit(); at++) {
            require(spans.get(at - 1) < spans.get(at), "spans that do not ascend");
        }
        return new PurgeTarget.Line(first, last, family, spans);
    }

    static ByteString write(PurgeResult result) {
        ByteString answer = numbers(result.values(), result.bytes(), result.records(), result.notCompacted(), result.compactRevision(), result.remaining().size());
        for (Remainder one : result.remaining()) {
            for (String text : List.of(one.member(), one.source().name().toLowerCase(Locale.ROOT), one.reason(), one.remedy())) {
                answer = answer.concat(sized(ByteString.copyFromUtf8(text)));
            }
        }
        return answer;
    }

    /** @throws IllegalArgumentException the answer is malformed */
    static PurgeResult readAnswer(ByteString body) {
        return read(body, in -> new PurgeResult(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), remaining(in)));
    }

    private static List<Remainder> remaining(ByteBuffer in) {
        List<Remainder> remaining = new ArrayList<>();
        for (long left = in.getLong(); left != 0; left--) {
            remaining.add(new Remainder(text(in), Source.valueOf(text(in).toUpperCase(Locale.ROOT)), text(in), text(in)));
        }
        return List.copyOf(remaining);
    }

    private static <T> T read(ByteString body, Function<ByteBuffer, T> fields) {
        ByteBuffer in = body.asReadOnlyByteBuffer();
        try {
            T message = fields.apply(in);
            require(!in.hasRemaining(), "bytes behind its end");
            return message;
        } catch (BufferUnderflowException cut) {
            throw new IllegalArgumentException("the message ends early", cut);
        }
    }

    private static void require(boolean condition, String fault) {
        if (!condition) {
            throw new IllegalArgumentException("the message has " + fault);
        }
    }

    private static ByteString numbers(long... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
        bytes.asLongBuffer().put(numbers);
        return ByteString.copyFrom(bytes);
    }

    private static ByteString sized(ByteString bytes) {
        return numbers(bytes.size()).concat(bytes);
    }

    /** A view of the next bytes, so that no length in a message allocates memory. */
    private static ByteBuffer field(ByteBuffer in) {
        long length = in.getLong();
        require(length >= 0 && length <= in.remaining(), "a field that is longer than the message");
        ByteBuffer field = in.slice(in.position(), (int) length);
        in.position(in.position() + field.remaining());
        return field;
    }

    private static ByteString bytes(ByteBuffer in) {
        return ByteString.copyFrom(field(in));
    }

    private static String text(ByteBuffer in) {
        return bytes(in).toStringUtf8();
    }
}
