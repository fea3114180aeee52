using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Orchestrator.Linux;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>
/// The time of one change and of one connection beside more and more services. Each has a published port and a virtual address on one
/// network, and no task. The client asks the first host for a task on the second.
/// </summary>
internal static class ServiceCountBench
{
    private const int Changes = 15, Connections = 500, ProbePort = 9000, FirstIdlePort = 10_000;

    internal static async Task<int> RunAsync(string[] sizes)
    {
        await using var pair = await HostPair.StartAsync("orch", ServiceStart.OrchDaemon);
        using var api = new EngineDriver(pair.First.Socket);
        using var client = new NamespaceThread("client");
        await client.RunAsync(() =>
        {
            using var ns = Namespaces.Open($"/proc/{pair.First.Pid}/ns/net");
            Namespaces.EnterNetwork(ns);
        });
        await HostPair.RunAsync(pair.First, "network create --driver overlay --subnet 10.64.0.0/16 bench");
        await api.PostAsync("services/create", Spec("probe", replicas: 1, ProbePort));
        var (count, port) = (0, ProbePort);
        foreach (var size in sizes.Length == 0 ? [10, 1000, 5000] : sizes.Select(text => int.Parse(text, CultureInfo.InvariantCulture)))
        {
            for (; count < size; count++)
                await api.PostAsync("services/create", Spec($"idle-{count}", replicas: 0, FirstIdlePort + count));
            var changes = new List<double>();
            for (var change = 0; change <= Changes; change++)
                changes.Add(await PublishAsync(api, client, ++port));
            var connections = await client.RunAsync(() => Enumerable.Range(0, Connections).Select(_ => Connect(port)!.Value).ToList());
            Console.WriteLine($"{size} services");
            Console.WriteLine($"  a new port, until it answers   {BenchReport.Row(changes[1..], "ms")}");
            Console.WriteLine($"  a connection through the mesh  {BenchReport.Row(connections, "ms")}");
        }

        return 0;
    }

    /// <summary>Milliseconds from the update that gives the probe another port until a connection reaches its task there.</summary>
    private static async Task<double> PublishAsync(EngineDriver api, NamespaceThread client, int port)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System);
        var version = (await api.GetAsync("services/probe"))["Version"]!["Index"]!.GetValue<ulong>();
        var started = Stopwatch.GetTimestamp();
        await api.PostAsync($"services/probe/update?version={version}", Spec("probe", replicas: 1, port));
        while (await client.RunAsync(() => Connect(port)) is null)
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System);
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    /// <summary>Milliseconds for the handshake; null: it was refused, or the request got no response.</summary>
    private static double? Connect(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 1000 };
        var started = Stopwatch.GetTimestamp();
        try
        {
            socket.Connect(IPAddress.Parse(HostPair.Addresses[0]), port);
            var elapsed = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
            socket.Send("GET / HTTP/1.0\r\n\r\n"u8);
            return socket.Receive(new byte[512]) > 0 ? elapsed : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static JsonNode Spec(string name, int replicas, int port) => JsonNode.Parse($$"""
        {
          "Name": "{{name}}", "Mode": { "Replicated": { "Replicas": {{replicas}} } },
          "TaskTemplate": {
            "ContainerSpec": { "Image": "busybox:latest", "Command": ["/bin/busybox", "httpd", "-f"], "StopSignal": "SIGKILL" },
            "Networks": [{ "Target": "bench" }], "Placement": { "Constraints": ["node.role==worker"] }
          },
          "EndpointSpec": { "Ports": [{ "TargetPort": 80, "PublishedPort": {{port}} }] }
        }
        """)!;
}
