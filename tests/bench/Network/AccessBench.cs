using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Orchestrator.Linux;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>
/// The cost of <c>allow</c>. Three pairs of hosts have no rule, 10 rules and 1,000 rules, and take turns. A rule is a service with one task
/// and <c>allow</c> on the measured network, or an address in the <c>allow</c> of the measured port.
/// </summary>
internal static class AccessBench
{
    private const int Connections = 200, Port = 9000;

    internal static async Task<int> RunAsync(int rounds)
    {
        await using var plain = await HostPair.StartAsync("plain", ServiceStart.OrchDaemon);
        await using var few = await HostPair.StartAsync("few", ServiceStart.OrchDaemon);
        await using var many = await HostPair.StartAsync("many", ServiceStart.OrchDaemon);
        NetworkPath[] paths = [await CreateAsync(plain, 0), await CreateAsync(few, 10), await CreateAsync(many, 1000)];
        await NetworkBench.CompareAsync([(paths[1], paths[0]), (paths[2], paths[0])], rounds, TimeSpan.FromSeconds(0.1), plain.First.Root);
        await CompareConnectionsAsync("a new connection between tasks", paths, rounds);
        var outside = new[] { plain, few, many }.Zip(paths, (pair, path) =>
            path with { Client = pair.First.Pid, Address = HostPair.Addresses[1], Port = Port });
        await CompareConnectionsAsync("a new connection to a published port", [.. outside], rounds);
        return 0;
    }

    /// <summary>The further services wait for a node that does not exist. Their tasks have addresses, and so rules on both hosts.</summary>
    private static async Task<NetworkPath> CreateAsync(HostPair pair, int rules)
    {
        using var api = new EngineDriver(pair.First.Socket);
        await HostPair.RunAsync(pair.First, "network create --driver overlay --subnet 10.64.0.0/16 bench");
        for (var i = 1; i < rules; i++)
            await api.PostAsync("services/create", Spec($"idle-{i}", "node.hostname==none", ["client"]));
        var server = Spec("server", "node.role==worker", rules == 0 ? [] : ["client", "idle-*"]);
        var clients = Enumerable.Range(1, rules).Select(i => i == rules ? HostPair.Addresses[0] : $"203.0.{i / 250}.{1 + (i % 250)}");
        server["EndpointSpec"] = new JsonObject
        {
            ["Ports"] = new JsonArray(new JsonObject { ["TargetPort"] = 80, ["PublishedPort"] = Port, ["Allow"] = Texts(clients) }),
        };
        await api.PostAsync("services/create", server);
        await api.PostAsync("services/create", Spec("client", "node.role==manager", []));
        var (client, task) = (await HostPair.FindTaskAsync(pair.First, "client"), await HostPair.FindTaskAsync(pair.Second, "server"));
        var address = await HostPair.RunAsync(pair.Second, $"inspect --format {{{{.NetworkSettings.Networks.bench.IPAddress}}}} {task}");
        return new($"{rules} rules", await HostPair.PidAsync(pair.First, client), await HostPair.PidAsync(pair.Second, task), address);
    }

    private static async Task CompareConnectionsAsync(string title, NetworkPath[] paths, int rounds)
    {
        using var thread = new NamespaceThread("client");
        var times = paths.Select(_ => new List<double>()).ToArray();
        for (var round = 0; round < rounds; round++)
        {
            foreach (var (at, path) in round % 2 == 0 ? paths.Index() : paths.Index().Reverse())
                times[at].Add(await thread.RunAsync(() => Connect(path)));
        }

        BenchReport.Print(title, paths[1].Title, times[1], paths[0].Title, times[0], "µs");
        BenchReport.Print(title, paths[2].Title, times[2], paths[1].Title, times[1], "µs");
    }

    /// <summary>The median of the microseconds for a handshake. The connections end with a reset, so that they use up no ports.</summary>
    private static double Connect(NetworkPath path)
    {
        Enter(path.Server);
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Any, 80));
        listener.Listen();
        Enter(path.Client);
        var times = new List<double>();
        for (var i = 0; i < Connections; i++)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { LingerState = new(true, 0) };
            var started = Stopwatch.GetTimestamp();
            socket.Connect(IPAddress.Parse(path.Address), path.Port);
            times.Add(Stopwatch.GetElapsedTime(started).TotalMicroseconds);
            using var accepted = listener.Accept();
            accepted.LingerState = new(true, 0);
        }

        return BenchReport.Median(times);

        static void Enter(int pid)
        {
            using var ns = Namespaces.Open($"/proc/{pid}/ns/net");
            Namespaces.EnterNetwork(ns);
        }
    }

    private static JsonArray Texts(IEnumerable<string> texts) => [.. texts.Select(text => (JsonNode)text)];

    private static JsonNode Spec(string name, string constraint, string[] allow) => JsonNode.Parse($$"""
        {
          "Name": "{{name}}", "Orch": { "Allow": {{Texts(allow).ToJsonString()}} },
          "TaskTemplate": {
            "ContainerSpec": { "Image": "busybox:latest", "Command": ["/bin/busybox", "sleep", "100000"], "StopSignal": "SIGKILL" },
            "Networks": [{ "Target": "bench" }], "Placement": { "Constraints": ["{{constraint}}"] }
          }
        }
        """)!;
}
