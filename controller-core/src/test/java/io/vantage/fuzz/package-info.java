/** What the fuzz targets of all modules share; {@code scripts/fuzz} runs them. */
package io.vantage.fuzz;
