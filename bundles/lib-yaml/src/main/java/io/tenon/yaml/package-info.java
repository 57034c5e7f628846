/** YAML for the configuration file, for the file of {@code rollout apply}, and for objects of Kubernetes. SnakeYAML Engine parses and emits it. */
package io.tenon.yaml;
