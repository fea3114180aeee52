using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Acceptance.Members;

/// <summary>An example whose three replicas are the members of one cluster, and a client that stores numbers in it.</summary>
/// <param name="File">In <c>examples/stacks</c>.</param>
internal abstract record ClusteredProgram(LabCluster Lab, string File, string Service, int Port)
{
    /// <summary>Further keys of the service.</summary>
    internal virtual string Keys => "";

    protected string Endpoint { get; } = Lab.Endpoint("host1", Port);

    protected LabNetwork Outside { get; } = Lab.Network() with { Timeout = TimeSpan.FromSeconds(3) };

    protected CommandRunner FirstMember => Lab.Orch().With($"exec members_{Service}.1");

    internal virtual Task PrepareAsync() => Task.CompletedTask;

    /// <summary>Fails unless the write was acknowledged.</summary>
    internal abstract Task WriteAsync(string number);

    /// <summary>The stored numbers. A queue returns each only once, and not all at a time.</summary>
    internal abstract Task<string[]> ReadAsync();

    /// <summary>The number of members that the program itself counts as working.</summary>
    internal abstract Task<int> CountAsync();
}

internal sealed record Etcd(LabCluster Lab) : ClusteredProgram(Lab, "etcd.yml", "etcd", 2379)
{
    internal override string Keys =>
        "healthcheck: {test: [CMD, etcdctl, endpoint, health], interval: 10s, start_period: 1m, start_interval: 2s}";

    internal override async Task WriteAsync(string number)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{Endpoint}/v3/kv/put");
        request.Content = new StringContent($$"""{"key": "{{Convert.ToBase64String(Encoding.UTF8.GetBytes(number))}}"}""");
        Assert.Contains("\"revision\"", await Outside.SendAsync(request));
    }

    internal override Task<string[]> ReadAsync() => FirstMember.LinesAsync("etcdctl get --from-key --keys-only 0");

    internal override async Task<int> CountAsync() =>
        (await FirstMember.LinesAsync("sh -c 'etcdctl endpoint health --cluster 2>&1'")).Count(line => line.Contains("is healthy"));
}

internal sealed record RabbitMq(LabCluster Lab) : ClusteredProgram(Lab, "rabbitmq.yml", "rabbit", 15672)
{
    internal const string Password = "secret";

    internal override Task PrepareAsync() => Wait.UntilAsync(
        () => CallAsync(HttpMethod.Put, "queues/%2F/numbers", """{"durable": true, "arguments": {"x-queue-type": "quorum"}}"""));

    internal override async Task WriteAsync(string number) => Assert.Contains("\"routed\":true", await CallAsync(
        HttpMethod.Post, "exchanges/%2F/amq.default/publish",
        $$"""{"properties": {"delivery_mode": 2}, "routing_key": "numbers", "payload": "{{number}}", "payload_encoding": "string"}"""));

    /// <summary>The request removes the messages, also if its response comes too late. So each call takes only a few.</summary>
    internal override async Task<string[]> ReadAsync()
    {
        var messages = await CallAsync(
            HttpMethod.Post, "queues/%2F/numbers/get", """{"count": 50, "ackmode": "ack_requeue_false", "encoding": "auto"}""");
        return [.. JsonNode.Parse(messages)!.AsArray().Select(message => (string)message!["payload"]!)];
    }

    internal override async Task<int> CountAsync()
    {
        var status = await FirstMember.LinesAsync("rabbitmqctl cluster_status --formatter json");
        return JsonNode.Parse(status.First(line => line.StartsWith('{')))!["running_nodes"]!.AsArray().Count;
    }

    private async Task<string> CallAsync(HttpMethod method, string path, string body)
    {
        using var request = new HttpRequestMessage(method, $"http://{Endpoint}/api/{path}");
        request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"app:{Password}")));
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        return await (Outside with { Timeout = TimeSpan.FromMinutes(1) }).SendAsync(request);
    }
}

internal sealed record Redis(LabCluster Lab) : ClusteredProgram(Lab, "redis-cluster.yml", "redis", 6379)
{
    /// <summary>The published port leads to any member, and only one has the key. The others name it, so the client tries again.</summary>
    internal override async Task WriteAsync(string number)
    {
        var (command, reply) = (Encoding.UTF8.GetBytes($"SET {number} 1\r\n"), "-MOVED");
        for (var attempt = 0; attempt < 12 && reply.StartsWith("-MOVED"); attempt++)
            reply = Encoding.UTF8.GetString(await Outside.ExchangeAsync(Endpoint, SocketType.Stream, command));
        Assert.StartsWith("+OK", reply);
    }

    internal override Task<string[]> ReadAsync() =>
        FirstMember.LinesAsync("""sh -ec 'for n in 1 2 3; do redis-cli -h redis-$n keys "*"; done'""");

    internal override async Task<int> CountAsync() =>
        (await FirstMember.LinesAsync("redis-cli cluster nodes")).Count(line => line.Contains(" connected") && !line.Contains("fail"));
}
