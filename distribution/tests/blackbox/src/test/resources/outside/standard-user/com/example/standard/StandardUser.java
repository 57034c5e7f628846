package com.example.standard;

import java.util.Hashtable;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.event.Event;
import org.osgi.service.event.EventAdmin;
import org.osgi.service.event.EventHandler;
import org.osgi.service.log.LogReaderService;
import org.osgi.service.log.LoggerFactory;
import org.osgi.service.metatype.MetaTypeService;

/** Sends an event, whose handler writes to the Log Service, whose listener writes to the node's log. */
public final class StandardUser {
    public StandardUser(BundleContext context, LoggerFactory log, EventAdmin events, MetaTypeService types) {
        long described = Stream.of(context.getBundles()).map(types::getMetaTypeInformation).filter(one -> one != null && one.getPids() != null).count();
        context.getService(context.getServiceReference(LogReaderService.class))
                .addLogListener(entry -> org.slf4j.LoggerFactory.getLogger("standard").info(entry.getMessage()));
        context.registerService(EventHandler.class, _ -> log.getLogger("standard").audit("the standard services work described=" + described),
                new Hashtable<>(Map.of("event.topics", "example")));
        events.sendEvent(new Event("example", Map.of()));
    }
}
