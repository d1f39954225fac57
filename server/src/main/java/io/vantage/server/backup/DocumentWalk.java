package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.InvalidFieldException;
import io.vantage.model.Spelling;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;

/**
 * Traverses a JSON document and collects errors, instead of stopping at the first one. This class
 * is not thread-safe.
 */
final class DocumentWalk {
  private static final int MAX_ERRORS = 20;

  private final List<FieldError> errors = new ArrayList<>();

  /** Returns the first errors. The field of each error is a path in the document. */
  List<FieldError> errors() {
    return errors.stream().limit(MAX_ERRORS).toList();
  }

  static IllegalArgumentException unknown(String what, String name, Collection<String> known) {
    return new IllegalArgumentException("unknown " + what + Spelling.hint(name, known));
  }

  /**
   * Passes each field of an object to a reader. Null counts as an empty object, because that is
   * what remains in YAML when a user deletes the last field.
   */
  void fields(String path, JsonNode object, BiConsumer<String, JsonNode> reader) {
    checkArgument(
        object.isObject() || object.isNull(), "must be an object, got %s", Types.kind(object));
    object.forEachEntry((name, value) ->
        at(path.isEmpty() ? name : path + "." + name, () -> reader.accept(name, value)));
  }

  /** Runs a step. If the step rejects its input, the error is recorded for this path. */
  void at(String path, Runnable step) {
    try {
      if (errors.size() < MAX_ERRORS) {
        step.run();
      }
    } catch (ApiException e) {
      for (FieldError each : e.errors()) {
        String field = each.field().equals("body") ? path : path + "." + each.field();
        errors.add(new FieldError(field, each.rule()));
      }
    } catch (IllegalArgumentException e) {
      String field = e instanceof InvalidFieldException inner ? path + "." + inner.field() : path;
      errors.add(new FieldError(field, String.valueOf(e.getMessage())));
    }
  }
}
