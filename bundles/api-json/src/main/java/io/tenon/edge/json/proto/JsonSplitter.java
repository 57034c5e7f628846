package io.tenon.edge.json.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Splits a client's input into JSON values. Holds the current value and the input behind it; the caller limits both. Not thread-safe. */
public final class JsonSplitter {
    private static final byte[] NOTHING = {};
    private static final int MIN_BLOCK_BYTES = 16 << 10;

    private JsonScanner scanner = new JsonScanner();
    /** The beginning of the current value. One growing array would take up to twice the bytes that are counted. */
    private final List<ByteString> blocks = new ArrayList<>();
    private int blockBytes;
    /** The part of the current value behind the blocks. */
    private ByteArrayOutputStream value = new ByteArrayOutputStream();
    private byte[] rest = NOTHING;
    private int restAt;

    /** Bytes that are held. */
    public int heldBytes() {
        return blockBytes + value.size() + rest.length - restAt;
    }

    /** Adds input. Called only after {@link #next} has found nothing. */
    public void add(byte[] text) {
        rest = text;
        restAt = 0;
    }

    /** The next value; empty if it is incomplete. */
    public Optional<byte[]> next() throws MalformedJsonException {
        while (!scanner.hasBegun() && restAt < rest.length && isSpace(rest[restAt])) {
            restAt++;
        }
        int end = scanner.scan(rest, restAt, rest.length);
        value.write(rest, restAt, end - restAt);
        restAt = end;
        if (value.size() >= MIN_BLOCK_BYTES) {
            endBlock();
        }
        if (restAt == rest.length) {
            add(NOTHING);
        }
        return ended();
    }

    /** The input has ended. Returns the value that ends with it, if any. */
    public Optional<byte[]> end() throws MalformedJsonException {
        scanner.end();
        return ended();
    }

    private Optional<byte[]> ended() {
        if (!scanner.hasEnded()) {
            return Optional.empty();
        }
        endBlock();
        byte[] whole = ByteString.copyFrom(blocks).toByteArray();
        blocks.clear();
        blockBytes = 0;
        scanner = new JsonScanner();
        return Optional.of(whole);
    }

    private void endBlock() {
        blocks.add(UnsafeByteOperations.unsafeWrap(value.toByteArray()));
        blockBytes += value.size();
        value = new ByteArrayOutputStream();
    }

    private static boolean isSpace(byte letter) {
        return letter == ' ' || letter == '\t' || letter == '\r' || letter == '\n';
    }

    /**
     * Finds the end of a JSON value that arrives in pieces, and checks its syntax. Error texts are those of Go's decoder, which etcd's clients know.
     * Stores only one bit for each open bracket.
     */
    static final class JsonScanner {
        /** Limit of nested objects and arrays: enough for a hundred nested transactions. A thread's stack suffices for more than twice as many. */
        static final int MOST_LEVELS = 300;

        private enum State {
            VALUE, FIRST_KEY, KEY, FIRST_ELEMENT, AFTER_KEY, AFTER_VALUE, STRING, ESCAPE, HEX, WORD, MINUS, ZERO, DIGITS, POINT, FRACTION, EXPONENT,
            EXPONENT_SIGN, EXPONENT_DIGITS
        }

        private static final int HEX_DIGITS = 4;

        private State state = State.VALUE;
        /** One bit for each open bracket: set for an object, clear for an array. */
        private final BitSet objects = new BitSet();
        private int levels;
        /** True if the open string is a key. */
        private boolean inKey;
        private int hexDigits;
        private String word = "";
        private int wordAt;
        private boolean begun;
        private boolean ended;

        /** True if anything but whitespace has come. */
        boolean hasBegun() {
            return begun;
        }

        boolean hasEnded() {
            return ended;
        }

        /** Scans text up to the end of the value. Returns the position where it stopped: before {@code to} only if the value has ended there. */
        int scan(byte[] text, int from, int to) throws MalformedJsonException {
            int at = from;
            while (at < to && !ended) {
                if (state == State.STRING) {
                    at = skipLetters(text, at, to);
                    if (at == to) {
                        return to;
                    }
                }
                // The byte after a number is not part of it, and is scanned again.
                if (step(text[at] & 0xff)) {
                    at++;
                }
            }
            return at;
        }

        private static int skipLetters(byte[] text, int from, int to) {
            int at = from;
            while (at < to && text[at] != '"' && text[at] != '\\' && (text[at] & 0xff) >= ' ') {
                at++;
            }
            return at;
        }

        /** The text has ended: this may end a number. */
        void end() throws MalformedJsonException {
            if (!ended && levels == 0 && endsNumber()) {
                endValue();
            }
            if (begun && !ended) {
                throw new MalformedJsonException("unexpected EOF");
            }
        }

        private boolean endsNumber() {
            return switch (state) {
                case ZERO, DIGITS, FRACTION, EXPONENT_DIGITS -> true;
                case VALUE, FIRST_KEY, KEY, FIRST_ELEMENT, AFTER_KEY, AFTER_VALUE, STRING, ESCAPE, HEX, WORD, MINUS, POINT, EXPONENT, EXPONENT_SIGN -> false;
            };
        }

        /** False if the byte has ended a number and belongs to the next token. */
        private boolean step(int letter) throws MalformedJsonException {
            switch (state) {
                case VALUE, FIRST_KEY, KEY, FIRST_ELEMENT, AFTER_KEY, AFTER_VALUE -> {
                    if (letter != ' ' && letter != '\t' && letter != '\r' && letter != '\n') {
                        begun = true;
                        between(letter);
                    }
                }
                case STRING, ESCAPE, HEX -> inString(letter);
                case WORD -> inWord(letter);
                case MINUS, ZERO, DIGITS, POINT, FRACTION, EXPONENT, EXPONENT_SIGN, EXPONENT_DIGITS -> {
                    return inNumber(letter);
                }
            }
            return true;
        }

        private void between(int letter) throws MalformedJsonException {
            if (state == State.AFTER_KEY) {
                require(letter == ':', letter, "after object key");
                state = State.VALUE;
            } else if (state == State.AFTER_VALUE) {
                afterValue(letter);
            } else if (state == State.KEY || state == State.FIRST_KEY) {
                if (letter == '}' && state == State.FIRST_KEY) {
                    close();
                } else {
                    require(letter == '"', letter, "looking for beginning of object key string");
                    inKey = true;
                    state = State.STRING;
                }
            } else if (letter == ']' && state == State.FIRST_ELEMENT) {
                close();
            } else {
                beginValue(letter);
            }
        }

        private void afterValue(int letter) throws MalformedJsonException {
            boolean object = objects.get(levels - 1);
            if (letter == ',') {
                state = object ? State.KEY : State.VALUE;
            } else {
                require(letter == (object ? '}' : ']'), letter, object ? "after object key:value pair" : "after array element");
                close();
            }
        }

        private void beginValue(int letter) throws MalformedJsonException {
            switch (letter) {
                case '{' -> open(State.FIRST_KEY);
                case '[' -> open(State.FIRST_ELEMENT);
                case '"' -> state = State.STRING;
                case '-' -> state = State.MINUS;
                case '0' -> state = State.ZERO;
                case 't' -> begin("true");
                case 'f' -> begin("false");
                case 'n' -> begin("null");
                default -> {
                    require(isDigit(letter), letter, "looking for beginning of value");
                    state = State.DIGITS;
                }
            }
        }

        private void begin(String literal) {
            word = literal;
            wordAt = 1;
            state = State.WORD;
        }

        private void open(State inside) throws MalformedJsonException {
            if (levels == MOST_LEVELS) {
                throw new MalformedJsonException("exceeded max depth");
            }
            objects.set(levels, inside == State.FIRST_KEY);
            levels++;
            state = inside;
        }

        private void close() {
            levels--;
            endValue();
        }

        private void endValue() {
            state = State.AFTER_VALUE;
            ended = levels == 0;
        }

        private void inString(int letter) throws MalformedJsonException {
            if (state == State.ESCAPE) {
                require("\"\\/bfnrtu".indexOf(letter) >= 0, letter, "in string escape code");
                hexDigits = 0;
                state = letter == 'u' ? State.HEX : State.STRING;
            } else if (state == State.HEX) {
                require(Character.digit(letter, 16) >= 0, letter, "in \\u hexadecimal character escape");
                state = ++hexDigits == HEX_DIGITS ? State.STRING : State.HEX;
            } else if (letter == '\\') {
                state = State.ESCAPE;
            } else if (letter == '"') {
                endString();
            } else {
                require(letter >= ' ', letter, "in string literal");
            }
        }

        private void endString() {
            if (inKey) {
                inKey = false;
                state = State.AFTER_KEY;
            } else {
                endValue();
            }
        }

        private void inWord(int letter) throws MalformedJsonException {
            char expected = word.charAt(wordAt);
            require(letter == expected, letter, "in literal " + word + " (expecting " + quoted(expected) + ")");
            if (++wordAt == word.length()) {
                endValue();
            }
        }

        private boolean inNumber(int letter) throws MalformedJsonException {
            boolean digit = isDigit(letter);
            switch (state) {
                case MINUS -> {
                    require(digit, letter, "in numeric literal");
                    state = letter == '0' ? State.ZERO : State.DIGITS;
                }
                case POINT -> {
                    require(digit, letter, "after decimal point in numeric literal");
                    state = State.FRACTION;
                }
                case EXPONENT, EXPONENT_SIGN -> {
                    boolean sign = state == State.EXPONENT && (letter == '+' || letter == '-');
                    require(digit || sign, letter, "in exponent of numeric literal");
                    state = sign ? State.EXPONENT_SIGN : State.EXPONENT_DIGITS;
                }
                default -> {
                    return digit && state != State.ZERO || goesOn(letter);
                }
            }
            return true;
        }

        /** After digits: a fraction, an exponent, or the end of the number. */
        private boolean goesOn(int letter) {
            if (letter == '.' && (state == State.ZERO || state == State.DIGITS)) {
                state = State.POINT;
            } else if ((letter == 'e' || letter == 'E') && state != State.EXPONENT_DIGITS) {
                state = State.EXPONENT;
            } else {
                endValue();
                return false;
            }
            return true;
        }

        private static boolean isDigit(int letter) {
            return letter >= '0' && letter <= '9';
        }

        private static void require(boolean fits, int letter, String place) throws MalformedJsonException {
            if (!fits) {
                throw new MalformedJsonException("invalid character " + quoted(letter) + " " + place);
            }
        }

        /** Quotes a byte as Go does. */
        private static String quoted(int letter) {
            return switch (letter) {
                case '\'' -> "'\\''";
                case '\\' -> "'\\\\'";
                case '\t' -> "'\\t'";
                case '\n' -> "'\\n'";
                case '\r' -> "'\\r'";
                default -> letter < ' ' || letter == 0x7f ? String.format("'\\x%02x'", letter) : "'" + (char) letter + "'";
            };
        }
    }
}
