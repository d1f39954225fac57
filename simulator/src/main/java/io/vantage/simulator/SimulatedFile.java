package io.vantage.simulator;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.Optional;

/**
 * A {@code RandomAccessFile} that uses the simulated {@link Disk} if it is created in a simulation.
 */
public final class SimulatedFile extends RandomAccessFile {
  private final Optional<Disk> disk;

  public SimulatedFile(File file, String mode) throws IOException {
    super(file, mode);
    disk = Simulation.current().map(Simulation::disk);
    if (disk.isPresent()) {
      disk.get().opened(getChannel(), file.toPath());
      disk.get().opened(getFD(), file.toPath());
    }
  }

  public SimulatedFile(String file, String mode) throws FileNotFoundException, IOException {
    this(new File(file), mode);
  }

  private void checkDiskSpace(int length) throws IOException {
    if (disk.isPresent()) {
      disk.get().write(getChannel(), getFilePointer(), length);
    }
  }

  @Override
  public void write(int value) throws IOException {
    checkDiskSpace(1);
    super.write(value);
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    write(bytes, 0, bytes.length);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    checkDiskSpace(length);
    super.write(bytes, from, length);
  }
}
