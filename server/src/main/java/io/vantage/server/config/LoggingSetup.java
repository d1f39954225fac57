package io.vantage.server.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAware;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.LifeCycle;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.config.ReplicaSettings.LoggingSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback. Until the settings are applied, warnings go to standard error. The
 * configuration is code instead of a {@code logback.xml}, because parsing that file would load 400
 * more classes at every start.
 */
public final class LoggingSetup extends ContextAwareBase implements Configurator {
  private static final String FILE_LINE =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{36}: %msg%n";
  private static final String SCREEN_LINE = "%d{HH:mm:ss} %-5level %msg%n";

  private static final List<String> LIBRARIES =
      List.of("io.atomix", "io.netty", "org.opendaylight");

  private static final List<String> NOISY =
      List.of(
          "io.atomix.protocols.raft.roles.FollowerRole", // while a replica is down
          "io.netty.util.internal.MacAddressUtil"); // on machines without a network card

  private static final List<String> INTERNALS =
      List.of("io.vantage.cluster", "io.vantage.openflow.connection", "io.vantage.openflow.role");

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    setLevels(loggers, Level.WARN, Level.WARN);
    add(loggers, console(), text(loggers, consoleLine("-")));
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Sends all further log messages, including those of libraries, to standard error.
   *
   * @param layout the layout of the lines, which must not be started yet
   */
  public static void apply(String level, PatternLayout layout) {
    LoggerContext loggers = reset(Level.valueOf(level), Level.valueOf(level));
    add(loggers, console(), text(loggers, layout));
  }

  /**
   * Applies the logging settings of a replica.
   *
   * @param onScreen whether to also print short lines on the screen. At level info, this also turns
   *     off the internal messages of the cluster.
   */
  public static void apply(ReplicaId replica, LoggingSettings settings, boolean onScreen) {
    LoggerContext loggers = reset(Level.convertAnSLF4JLevel(settings.level()), Level.WARN);
    if (onScreen && settings.level() == org.slf4j.event.Level.INFO) {
      INTERNALS.forEach(name -> loggers.getLogger(name).setLevel(Level.WARN));
    }
    Optional<Path> file = settings.directory().map(it -> it.resolve(replica + ".log"));
    boolean json = settings.format() == LoggingSettings.Format.JSON;
    boolean inFile =
        // Logback cannot escape a percent sign in a file name.
        file.filter(path -> !path.toString().contains("%"))
            .map(path -> rolling(loggers, path, settings))
            .filter(appender -> add(loggers, appender, json ? json() : text(loggers, FILE_LINE)))
            .isPresent();
    if (!inFile) {
      add(loggers, console(), json ? json() : text(loggers, consoleLine(replica.name())));
      file.ifPresent(path ->
          LoggerFactory.getLogger(LoggingSetup.class)
              .error(
                  "cannot write to {}{}. Logging to standard error",
                  path,
                  path.toString().contains("%") ? ", which must not contain %" : ""));
    } else if (onScreen) {
      add(loggers, console(), text(loggers, SCREEN_LINE));
    }
  }

  private static String consoleLine(String replica) {
    return "%d{HH:mm:ss.SSS} %-5level " + replica + " %logger{0}: %msg%n";
  }

  private static LoggerContext reset(Level ownLevel, Level libraryLevel) {
    LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    loggers.reset();
    setLevels(loggers, ownLevel, libraryLevel);
    return loggers;
  }

  private static void setLevels(LoggerContext loggers, Level ownLevel, Level libraryLevel) {
    loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(ownLevel);
    LIBRARIES.forEach(name -> loggers.getLogger(name).setLevel(libraryLevel));
    NOISY.forEach(name -> loggers.getLogger(name).setLevel(Level.ERROR));
  }

  /**
   * Adds an appender, and returns whether it has started. Callers must check the result, because
   * Logback would silently drop the messages.
   */
  private static boolean add(
      LoggerContext loggers,
      OutputStreamAppender<ILoggingEvent> appender,
      Encoder<ILoggingEvent> encoder) {
    appender.setEncoder(started(loggers, encoder));
    if (started(loggers, appender).isStarted()) {
      loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    }
    return appender.isStarted();
  }

  private static <T extends ContextAware & LifeCycle> T started(LoggerContext loggers, T part) {
    part.setContext(loggers);
    part.start();
    return part;
  }

  private static OutputStreamAppender<ILoggingEvent> console() {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget("System.err");
    return console;
  }

  private static OutputStreamAppender<ILoggingEvent> rolling(
      LoggerContext loggers, Path path, LoggingSettings settings) {
    RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
    file.setFile(path.toString());
    FixedWindowRollingPolicy rotation = new FixedWindowRollingPolicy();
    rotation.setParent(file);
    rotation.setFileNamePattern(path + ".%i.gz");
    rotation.setMaxIndex(settings.files());
    file.setRollingPolicy(started(loggers, rotation));
    SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
    trigger.setMaxFileSize(new FileSize(settings.maxFileBytes()));
    // Check the size at every message. By default, Logback checks it only once a minute.
    trigger.setCheckIncrement(new Duration(0));
    file.setTriggeringPolicy(started(loggers, trigger));
    return file;
  }

  private static Encoder<ILoggingEvent> text(LoggerContext loggers, String pattern) {
    PatternLayout layout = new PatternLayout();
    layout.setPattern(pattern);
    return text(loggers, layout);
  }

  private static Encoder<ILoggingEvent> text(LoggerContext loggers, PatternLayout layout) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setLayout(started(loggers, layout));
    return encoder;
  }

  private static Encoder<ILoggingEvent> json() {
    JsonEncoder encoder = new JsonEncoder();
    encoder.setWithFormattedMessage(true);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithContext(false);
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    return encoder;
  }
}
