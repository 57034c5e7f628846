package io.tenon.browser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.openqa.selenium.Alert;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.remote.RemoteWebDriver;

/** A headless Chromium, used as a person uses it: by the texts on the page. */
final class Browser implements AutoCloseable {
    private static final String MISSING = "there is no browser: chromium and chromedriver are not on the PATH (apt-get install chromium chromium-driver)";

    private final ServerProcess chromedriver;
    private final RemoteWebDriver driver;

    /** The colours that the user prefers. */
    enum Scheme { DARK, LIGHT }

    /** Skips the test if there is no browser, unless the build requires one. */
    Browser(Path folder, Scheme scheme) throws IOException {
        Optional<Path> chromium = onPath("chromium");
        Optional<Path> program = onPath("chromedriver");
        if (System.getProperty("tenon.test.programs.need", "").equals("required") && (chromium.isEmpty() || program.isEmpty())) {
            throw new IllegalStateException(MISSING);
        }
        assumeTrue(chromium.isPresent() && program.isPresent(), MISSING);
        int port = FreePorts.next();
        chromedriver = new ServerProcess(List.of(program.get().toString(), "--port=" + port), Map.of(), folder.resolve("chromedriver-" + port + ".log"));
        chromedriver.launch();
        chromedriver.awaitPrinted("started successfully");
        // With a pipe the browser ends when its driver does. It resolves no name, so it reaches nothing but loopback.
        List<String> options = new ArrayList<>(List.of("--headless", "--disable-gpu", "--remote-debugging-pipe", "--no-first-run", "--disable-quic",
                "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--hide-scrollbars",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--blink-settings=preferredColorScheme=" + scheme.ordinal()));
        if (System.getProperty("user.name").equals("root")) {
            options.add("--no-sandbox");
        }
        driver = new RemoteWebDriver(URI.create("http://127.0.0.1:" + port).toURL(), new ImmutableCapabilities("browserName", "chrome",
                "goog:chromeOptions", Map.of("binary", chromium.get().toString(), "args", options), "goog:loggingPrefs", Map.of("browser", "SEVERE"),
                "acceptInsecureCerts", true), false);
        resize(1280, 900);
    }

    private static Optional<Path> onPath(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(folder -> Path.of(folder, name)).filter(Files::isExecutable).findFirst();
    }

    void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    /** Loads the console anew, and waits for a text. */
    void open(String url, String text) {
        driver.get("about:blank");
        driver.get(url);
        awaitText(text);
    }

    /** Goes to a page, as by a link, and waits until it has its data. */
    void go(String page) {
        run("window.former = document.querySelector('main > *'); history.replaceState(null, '', '#'); location.hash = arguments[0]", "#/" + page);
        Await.until("the page " + page, () -> (Boolean) run("return !window.former?.isConnected && !!document.querySelector('main .loaded, main .notice')"));
    }

    /** All text that a person sees, with single spaces. */
    String text() {
        return ((String) run("return document.body.innerText")).replaceAll("\\s+", " ");
    }

    void awaitText(String part) {
        Await.value("the text " + part, this::text, text -> text.contains(part));
    }

    /** Clicks the first button or link with this text or label, in the dialog if one is open. */
    void click(String text) {
        String named = "[not(@disabled) and (normalize-space()='" + text + "' or @aria-label='" + text + "' or span[1]='" + text + "')]";
        Await.until("a button or link " + text, () -> {
            try {
                String scope = count("dialog[open]") > 0 ? "//dialog" : "";
                Optional<WebElement> found = driver.findElements(By.xpath(scope + "//*[self::button or self::a]" + named)).stream().findFirst();
                found.ifPresent(WebElement::click);
                return found.isPresent();
            } catch (StaleElementReferenceException renderedAgain) {
                return false;
            }
        });
    }

    WebElement find(String selector) {
        return Await.value("an element " + selector, () -> driver.findElements(By.cssSelector(selector)), found -> !found.isEmpty()).getFirst();
    }

    /** Replaces the content of a field. */
    void type(String selector, CharSequence... keys) {
        find(selector).clear();
        find(selector).sendKeys(keys);
    }

    /** Drags the pointer over an element, from its middle to its right edge. */
    void dragToRightEdge(String selector) {
        WebElement element = find(selector);
        new Actions(driver).clickAndHold(element).moveByOffset(element.getSize().getWidth() / 2, 0).release().perform();
    }

    /** Types wherever the focus is. */
    void press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    /** Opens a copy of the tab, with its storage, and stays in the first one. */
    void copyTab() {
        run("window.copy = window.open(location.href)");
        Await.until("the page in the second tab", () -> (Boolean) run("return !!window.copy.document.querySelector('main .loaded')"));
        driver.switchTo().window(driver.getWindowHandle());
    }

    /** Closes this tab, and reloads its copy. */
    void reloadCopy() {
        driver.close();
        driver.switchTo().window(driver.getWindowHandles().iterator().next());
        driver.navigate().refresh();
    }

    /** The question of the browser's own dialog. */
    Alert question() {
        return driver.switchTo().alert();
    }

    /** Sets the content of a field at once. The driver cannot type every character. */
    void paste(String selector, String text) {
        run("arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new Event('input', {bubbles: true}))", find(selector), text);
    }

    /** The texts of these elements, with all their white space. */
    List<?> texts(String selector) {
        return (List<?>) run("return [...document.querySelectorAll(arguments[0])].map(element => element.textContent)", selector);
    }

    long count(String selector) {
        return (Long) run("return document.querySelectorAll(arguments[0]).length", selector);
    }

    /** Runs the body of a function in the page, and waits for a promise that it returns. */
    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** Exceptions and violations of the content security policy since the last call. Refused requests are part of many tests. */
    List<String> errors() {
        return driver.manage().logs().get("browser").getAll().stream().map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource")).toList();
    }

    /** Saves the window in {@code target/screenshots}. */
    void screenshot(String name) throws IOException {
        screenshot(Path.of("target/screenshots", name + ".png"));
    }

    void screenshot(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    @Override
    public void close() {
        try (chromedriver) {
            driver.quit();
        }
    }
}
