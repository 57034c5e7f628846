package com.example.app;

import io.etcd.jetcd.Client;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Knows etcd by its endpoints, and nothing of Tenon. */
@SpringBootApplication
public class ExampleApplication {

    @Bean
    Client etcd(@Value("${etcd.endpoints}") String endpoints) {
        return Client.builder().endpoints(endpoints.split(",")).build();
    }

    @Bean
    JobLocks jobLocks(Client etcd) {
        return new JobLocks(etcd);
    }
}
