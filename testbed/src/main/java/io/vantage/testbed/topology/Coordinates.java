package io.vantage.testbed.topology;

import java.time.Duration;
import org.apache.commons.math3.geometry.euclidean.threed.Vector3D;

/** A location on Earth, in degrees. */
public record Coordinates(double latitude, double longitude) {
  private static final double EARTH_RADIUS_KM = 6371;
  private static final double FIBRE_KM_PER_SECOND = 2e5;

  public Coordinates {
    if (!(Math.abs(latitude) <= 90) || !(Math.abs(longitude) <= 360)) {
      throw new IllegalArgumentException(
          "latitude " + latitude + ", longitude " + longitude + " is not a location on Earth");
    }
  }

  /** Returns the one-way delay of light in fibre along the great circle. */
  public Duration delayTo(Coordinates other) {
    double kilometres = EARTH_RADIUS_KM * Vector3D.angle(direction(), other.direction());
    return Duration.ofNanos(Math.round(kilometres / FIBRE_KM_PER_SECOND * 1e9));
  }

  /** Returns the direction from the centre of the Earth. */
  private Vector3D direction() {
    return new Vector3D(Math.toRadians(longitude), Math.toRadians(latitude));
  }
}
