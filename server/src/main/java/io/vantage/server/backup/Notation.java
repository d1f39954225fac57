package io.vantage.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.schema.FieldError;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLReadFeature;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/** The text formats of an export, with the code that reads and writes them. */
enum Notation {
  YAML,
  JSON;

  /**
   * The maximum length of a YAML line. SnakeYAML needs quadratic time for a long word or comment.
   * The limit is well above the 48 KiB that a stored value can have.
   */
  private static final int MAX_LINE_BYTES = 256 << 10;

  /** Matches strings that need no quotes, because no YAML parser reads them as another type. */
  private static final Pattern SAFE_WITHOUT_QUOTES =
      Pattern.compile("[A-Za-z]([\\w=,./ -]|:(?=\\w))*+(?<! )");

  private static final YAMLMapper YAML_MAPPER = new YAMLMapper(yaml());
  private static final JsonMapper JSON_MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private static YAMLFactory yaml() {
    // This schema has no octal numbers, so a datapath ID with leading zeros stays a string.
    LoadSettings limits =
        LoadSettings.builder()
            .setSchema(new JsonSchema())
            .setCodePointLimit(BackupApi.MAX_EXPORT_BYTES)
            .build();
    return YAMLFactory.builder()
        .loadSettings(limits)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .enable(YAMLReadFeature.EMPTY_STRING_AS_NULL)
        .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
        .enable(YAMLWriteFeature.INDENT_ARRAYS_WITH_INDICATOR)
        .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
        .disable(YAMLWriteFeature.SPLIT_LINES)
        .stringQuotingChecker(
            new StringQuotingChecker() {
              @Override
              public boolean needToQuoteName(String name) {
                return needToQuoteValue(name);
              }

              @Override
              public boolean needToQuoteValue(String value) {
                return !SAFE_WITHOUT_QUOTES.matcher(value).matches() || isReservedKeyword(value);
              }
            })
        .build();
  }

  /** Detects the format of a text. */
  static Notation of(byte[] text) {
    String start = new String(text, 0, Math.min(text.length, 100), UTF_8);
    return start.stripLeading().startsWith("{") ? JSON : YAML;
  }

  /** Formats a document, with one value on each line. */
  byte[] write(JsonNode document) {

    if (this == YAML) {
      return YAML_MAPPER.writeValueAsBytes(document);
    }
    DefaultPrettyPrinter lines =
        new DefaultPrettyPrinter(
                Separators.createDefaultInstance()
                    .withObjectNameValueSpacing(Separators.Spacing.AFTER))
            .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
    return Bytes.concat(
        JSON_MAPPER.writer().with(lines).writeValueAsBytes(document), new byte[] {'\n'});
  }

  /**
   * Parses a document.
   *
   * @throws ApiException if the text is invalid. The error names the line.
   */
  JsonNode read(byte[] text) {
    if (this == YAML) {
      requireShortLines(text);
    }
    try (JsonParser parser = strict(parser(text))) {
      JsonNode document = JSON_MAPPER.readTree(parser);
      if (parser.nextToken() != null) {
        throw new StreamReadException(parser, "a second document begins here");
      }
      return document == null ? MissingNode.getInstance() : document;
    } catch (JacksonException e) {
      if (!Utf8.isWellFormed(text)) {
        throw invalid(1, "it is not text in UTF-8. A backup is for 'vantage restore'");
      } else if (e.getCause() instanceof MarkedYamlEngineException yaml) {
        throw invalid(
            yaml.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1), yaml.getProblem());
      }
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw invalid(line, e.getOriginalMessage().replaceFirst(" \\(start marker at .*", ""));
    }
  }

  private void requireShortLines(byte[] text) {
    for (int at = 0, start = 0, line = 1; at < text.length; at++) {
      if (text[at] == '\n') {
        start = at + 1;
        line++;
      } else if (at - start == MAX_LINE_BYTES) {
        throw invalid(line, "a line may have at most " + MAX_LINE_BYTES + " bytes");
      }
    }
  }

  private ApiException invalid(int line, String reason) {
    return ApiException.badRequest("line " + line, "cannot be read as " + this + ": " + reason);
  }

  private JsonParser parser(byte[] text) {
    return (this == YAML ? YAML_MAPPER : JSON_MAPPER).createParser(text);
  }

  /**
   * Wraps a parser so that it rejects YAML aliases, and numbers such as {@code .inf}. Both would
   * silently be read differently than the author intended.
   */
  private static JsonParser strict(JsonParser plain) {
    return new JsonParserDelegate(plain) {
      @Override
      public JsonToken nextToken() {
        JsonToken next = plain.nextToken();
        if (plain instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
          throw new StreamReadException(plain, "aliases are not supported. Write the value out");
        } else if (next != null && next.isNumeric() && plain.isNaN()) {
          throw new StreamReadException(
              plain, "put " + plain.getString() + " in quotes, or write a finite number");
        }
        return next;
      }
    };
  }

  /**
   * Adds line numbers to the errors of a text that {@link #read} has accepted. A missing field gets
   * the line of its parent.
   *
   * @param errors the errors, whose fields are paths such as {@code switches.1.flows[0].match}
   */
  List<FieldError> withLines(byte[] text, List<FieldError> errors) {
    int[] lines = new int[errors.size()];
    try (JsonParser parser = parser(text)) {
      if (parser.nextToken() != null) {
        findLines(parser, 0, IntStream.range(0, lines.length).toArray(), errors, lines);
      }
    }
    return IntStream.range(0, lines.length)
        .boxed()
        .sorted(Comparator.comparingInt(i -> lines[i]))
        .map(i ->
            new FieldError(
                "line " + Math.max(1, lines[i]) + ", " + errors.get(i).field(),
                errors.get(i).rule()))
        .toList();
  }

  /**
   * Reads the value at the parser's position, and stores the line numbers of the errors inside this
   * value.
   *
   * @param length the length of the value's path
   * @param inside the indexes of the errors whose fields begin with that path
   */
  private static void findLines(
      JsonParser parser, int length, int[] inside, List<FieldError> errors, int[] lines) {
    if (inside.length == 0 || !parser.currentToken().isStructStart()) {
      parser.skipChildren();
      return;
    }
    for (int index = 0; !parser.nextToken().isStructEnd(); index++) {
      boolean isField = parser.hasToken(JsonToken.PROPERTY_NAME);
      String step = isField ? (length == 0 ? "" : ".") + parser.currentName() : "[" + index + "]";
      int[] deeper =
          IntStream.of(inside).filter(i -> hasStep(errors.get(i).field(), length, step)).toArray();
      IntStream.of(deeper).forEach(i -> lines[i] = parser.currentTokenLocation().getLineNr());
      if (isField) {
        parser.nextToken();
      }
      findLines(parser, length + step.length(), deeper, errors, lines);
    }
  }

  private static boolean hasStep(String path, int at, String step) {
    int end = at + step.length();
    return path.startsWith(step, at)
        && (end == path.length() || ".[".indexOf(path.charAt(end)) >= 0);
  }
}
