package com.example.storage;

import io.tenon.api.Slot;
import io.tenon.api.status.StatusBoard;
import io.tenon.spi.console.PageSource;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** A page of the web console. The script runs in the browser, and asks for {@link #data} each second. */
@Component(service = PageSource.class)
public final class ExamplePage implements PageSource {
    private final StatusBoard board;

    @Activate
    public ExamplePage(@Reference(target = Slot.TARGET) StatusBoard board) {
        this.board = board;
    }

    @Override
    public String name() {
        return "example";
    }

    @Override
    public String title() {
        return "Example";
    }

    @Override
    public String script() {
        return """
                import {api, facts, format, Page} from 'tenon';

                export default class extends Page {
                  heading = 'The example bundle';
                  pollMillis = 1000;

                  load() {
                    return api.get('pages/example');
                  }

                  view(storage) {
                    return facts({'Engine': storage.engine, 'In use': format.bytes(storage.inUseBytes)});
                  }
                }
                """;
    }

    /** A record becomes a JSON object with its components. */
    @Override
    public Object data(Map<String, String> query) {
        return board.read().running().orElseThrow(() -> new IllegalStateException("the node has not started yet")).storage();
    }
}
