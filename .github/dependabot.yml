# docs/adr/0001-dependencies.md has the reason for each version, and the steps that follow an update.
version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/distribution/example-app"]
    schedule:
      interval: weekly
    groups:
      # These are packed into one bundle, or generate code for one another.
      grpc:
        patterns: ["io.grpc:*", "io.netty:*", "com.google.protobuf:*", "com.google.guava:*"]
      plugins:
        patterns: ["*:maven-*-plugin", "*:*-maven-plugin"]
    ignore:
      # The testkit and the embedded library are made for JUnit 5.
      - dependency-name: org.junit*
        update-types: ["version-update:semver-major"]
      # Tests need certificates with an empty issuer, which version 1.87 refuses to write.
      - dependency-name: org.bouncycastle:*
      - dependency-name: io.tenon:*

  - package-ecosystem: npm
    directory: /distribution/tests/tidy/lint
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
