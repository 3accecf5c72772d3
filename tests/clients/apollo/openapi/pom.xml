<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>muster.clients</groupId>
    <artifactId>apollo</artifactId>
    <version>1</version>
  </parent>
  <artifactId>openapi</artifactId>
  <dependencies>
    <dependency>
      <groupId>com.ctrip.framework.apollo</groupId>
      <artifactId>apollo-openapi</artifactId>
      <version>2.5.0</version>
    </dependency>
  </dependencies>
</project>
