/** Computes shortest paths, flood trees and constrained paths in an immutable topology. */
package io.vantage.path;
