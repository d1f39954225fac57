package io.vantage.testbed.experiment.run;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.commons.text.StringEscapeUtils;

/**
 * The tables of raw data that an experiment writes. The guide to large studies explains their
 * columns.
 */
public enum DataTable {
  REQUESTS("time_s,source,destination,response_ms,answered"),
  DISTURBANCES("time_s,kind,target,value"),
  MEASUREMENTS("time_s,replica,metric,target,value"),
  PREDICTIONS("time_s,partition,candidate,is_leader,predicted_ms"),
  MOVES("time_s,kind,subject,from,to,pause_ms,reason");

  private final String columns;

  DataTable(String columns) {
    this.columns = columns;
  }

  /** Returns the first line of the file. It begins with the columns that identify a run. */
  public String header() {
    return "topology,replicas,scenario,seed,strategy," + columns + "\n";
  }

  public String fileName() {
    return name().toLowerCase(Locale.ROOT) + ".csv";
  }

  /**
   * Returns one line of CSV. Numbers get up to four decimals, and an empty {@link Optional} is an
   * empty cell.
   */
  public static String row(Object... cells) {
    return Arrays.stream(cells).map(DataTable::cell).collect(Collectors.joining(",", "", "\n"));
  }

  private static String cell(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.map(DataTable::cell).orElse("");
    }
    return value instanceof Double number
        ? Double.toString(Math.round(number * 1e4) / 1e4)
        : StringEscapeUtils.escapeCsv(value.toString().replace('\n', ' ').replace('\r', ' '));
  }
}
