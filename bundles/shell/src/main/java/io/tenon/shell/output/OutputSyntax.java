package io.tenon.shell.output;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.Parser;
import org.apache.felix.gogo.runtime.Parser.Statement;
import org.apache.felix.gogo.runtime.Token;

/**
 * Turns the pipes and the redirections of a line into calls of {@link CommandOutput}. Gogo's parser finds them, so quotes and closures keep their meaning.
 * {@code a | b > f} becomes <code>TO_FILE f { TO_PIPE { a } | b }</code>. One object serves one line.
 */
final class OutputSyntax {
    private static final String OPERATOR = "[1&]?>>?";

    private final List<Edit> edits = new ArrayList<>();

    /** Replaces the characters {@code [from, to)} of the line. */
    private record Edit(int from, int to, String text) {
    }

    private record Redirection(Token operator, Token file) {
        String call() {
            return (operator.toString().endsWith(">>") ? CommandOutput.TO_END_OF_FILE : CommandOutput.TO_FILE) + " " + file;
        }
    }

    private OutputSyntax() {
    }

    /** @throws RuntimeException the line has a mistake, which the message names */
    static String rewrite(String line) {
        var syntax = new OutputSyntax();
        syntax.visit(new Parser(line).program());
        // The sort is stable, so an outer call stays before an inner one that begins at the same place.
        syntax.edits.sort(Comparator.comparingInt(Edit::from));
        var rewritten = new StringBuilder();
        int copied = 0;
        for (Edit edit : syntax.edits) {
            rewritten.append(line, copied, edit.from).append(edit.text);
            copied = edit.to;
        }
        return rewritten.append(line, copied, line.length()).toString();
    }

    private void visit(Token token) {
        switch (token) {
            case Parser.Program program -> program.tokens().forEach(this::visit);
            case Parser.Closure closure -> visit(closure.program());
            case Parser.Sequence sequence -> visit(sequence.program());
            case Parser.Array array -> (array.list() != null ? array.list() : array.map().values()).forEach(this::visit);
            case Parser.Pipeline pipeline -> visitPipeline(pipeline.tokens().stream().filter(Statement.class::isInstance).map(Statement.class::cast).toList());
            case Statement statement -> visitPipeline(List.of(statement));
            default -> { }
        }
    }

    /** A file gets the output of a pipeline only if all commands up to its redirection succeed, so the call encloses them all. */
    private void visitPipeline(List<Statement> statements) {
        List<Optional<Redirection>> redirections = statements.stream().map(OutputSyntax::redirection).toList();
        int first = 0;
        for (int at = 0; at < statements.size(); at++) {
            if (redirections.get(at).isPresent()) {
                Redirection redirection = redirections.get(at).get();
                enclose(redirection.call(), statements.get(first), statements.get(at));
                edits.add(new Edit(redirection.operator.start(), end(redirection.file), " "));
                first = at + 1;
            }
        }
        for (int at = 0; at < statements.size(); at++) {
            if (redirections.get(at).isEmpty() && at < statements.size() - 1) {
                enclose(CommandOutput.TO_PIPE, statements.get(at), statements.get(at));
            }
            statements.get(at).tokens().forEach(this::visit);
        }
    }

    private static Optional<Redirection> redirection(Statement statement) {
        List<Token> words = statement.redirections();
        List<Redirection> found = IntStream.range(0, words.size() - 1).filter(at -> words.get(at).toString().matches(OPERATOR))
                .mapToObj(at -> new Redirection(words.get(at), words.get(at + 1))).toList();
        if (found.size() > 1) {
            throw new IllegalArgumentException("the output of a command can go to only one file");
        }
        return found.stream().findFirst();
    }

    private void enclose(String call, Statement first, Statement last) {
        int from = words(first).mapToInt(Token::start).min().orElse(first.start());
        int to = words(last).mapToInt(OutputSyntax::end).max().orElse(last.start());
        edits.add(new Edit(from, from, " " + call + " { "));
        edits.add(new Edit(to, to, " } "));
    }

    private static Stream<Token> words(Statement statement) {
        return Stream.concat(statement.tokens().stream(), statement.redirections().stream());
    }

    private static int end(Token token) {
        return token.start() + token.length();
    }
}
