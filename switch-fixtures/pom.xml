<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.vantage</groupId>
    <artifactId>vantage-parent</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>

  <artifactId>switch-fixtures</artifactId>
  <name>Vantage: in-memory switches for tests</name>
  <description>A module of its own, and not a test-jar, because the fault-injection command in
    devtools uses these switches too. It is not shipped.</description>

  <dependencies>
    <dependency>
      <groupId>io.vantage</groupId>
      <artifactId>controller-core</artifactId>
    </dependency>
  </dependencies>
</project>
