package io.vantage.testbed.topology;

import java.util.Collection;
import org.apache.commons.math3.geometry.euclidean.threed.Vector3D;

/** A location on Earth, in degrees. */
public record Coordinates(double latitude, double longitude) {
  private static final double EARTH_RADIUS_KM = 6371;

  /** The speed of light in an optical fibre. */
  static final double FIBRE_KM_PER_MILLI = 200;

  public Coordinates {
    if (!(Math.abs(latitude) <= 90) || !(Math.abs(longitude) <= 360)) {
      throw new IllegalArgumentException(
          "latitude " + latitude + ", longitude " + longitude + " is not a location on Earth");
    }
  }

  /** Returns the one-way delay of light in fibre along the great circle. */
  double millisTo(Coordinates other) {
    return EARTH_RADIUS_KM * Vector3D.angle(direction(), other.direction()) / FIBRE_KM_PER_MILLI;
  }

  /**
   * Returns the centre of some locations on the globe, which is right even across the date line.
   */
  static Coordinates centreOf(Collection<Coordinates> locations) {
    Vector3D sum =
        locations.stream().map(Coordinates::direction).reduce(Vector3D.ZERO, Vector3D::add);
    return new Coordinates(
        Math.toDegrees(Math.atan2(sum.getZ(), Math.hypot(sum.getX(), sum.getY()))),
        Math.toDegrees(sum.getAlpha()));
  }

  /** Returns the direction from the centre of the Earth. */
  private Vector3D direction() {
    return new Vector3D(Math.toRadians(longitude), Math.toRadians(latitude));
  }
}
