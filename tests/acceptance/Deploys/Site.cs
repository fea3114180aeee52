namespace Orchestrator.Tests.Acceptance.Deploys;

/// <summary>A version of a stack with one web server. The defaults work.</summary>
internal sealed record Site
{
    internal string Image { get; init; } = "busybox:latest";
    internal string Command { get; init; } = "httpd -f -p 80 -h /etc";
    internal int Target { get; init; } = 80;
    internal string Host { get; init; } = "host1";
    internal string Resources { get; init; } = "{}";
    internal string Keys { get; init; } = "";

    internal string Write(int port, string order, int replicas) => $$"""
        services:
          web:
            image: {{Image}}
            command: {{Command}}
            init: true
            ports: ["{{port}}:{{Target}}"]
            {{Keys}}
            deploy:
              replicas: {{replicas}}
              resources: {{Resources}}
              placement: {constraints: [node.hostname=={{Host}}]}
              update_config: {order: {{order}}}
        """;
}
