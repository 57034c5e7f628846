package io.tenon.bench;

import java.util.LinkedHashMap;
import java.util.Map;

/** The page that {@code tenon-bench report} writes: a head, and sections that can be replaced one by one. */
final class FiguresPage {
    private static final String HEADING = "\n## ";

    private final String head;
    private final Map<String, String> sections = new LinkedHashMap<>();

    FiguresPage(String head) {
        this.head = head.strip() + "\n";
    }

    static FiguresPage parse(String text) {
        String[] parts = text.replace("\r\n", "\n").split(HEADING, -1);
        FiguresPage page = new FiguresPage(parts[0]);
        for (int at = 1; at < parts.length; at++) {
            String[] titleAndBody = parts[at].split("\n", 2);
            page.put(titleAndBody[0].strip(), titleAndBody.length > 1 ? titleAndBody[1] : "");
        }
        return page;
    }

    /** Replaces the section of this title in its place, or appends it. */
    void put(String title, String body) {
        sections.put(title, body.strip());
    }

    String text() {
        StringBuilder text = new StringBuilder(head);
        sections.forEach((title, body) -> text.append(HEADING).append(title).append("\n\n").append(body).append('\n'));
        return text.toString();
    }
}
