using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Lab;

/// <summary>Joins a lab's hosts to one cluster, through the API that every client uses.</summary>
internal sealed class LabClusterJoiner(LabPaths paths, LabState state, Shell shell)
{
    private const int ClusterPort = 2377;
    private const string ListenAddress = "0.0.0.0:2377";
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    /// <summary>
    /// Initializes the cluster on the first host, joins the other managers one by one and then the workers. Waits until all nodes are
    /// ready.
    /// </summary>
    internal async Task FormAsync(CancellationToken stop)
    {
        var first = state.Hosts[0];

        // A lab's public addresses never leave this machine, so its user decides about the encryption.
        var isPublic = state.Hosts.Any(host => AddressText.TryRead(host.Address, out var address) && !AddressScope.IsPrivate(address));
        var request = new SwarmInitRequest
        {
            ListenAddr = ListenAddress, AdvertiseAddr = first.Address, Spec = new() { WireGuard = isPublic ? new() : null },
        };
        await WithAsync(first.Name, client => client.SendAsync<SwarmInitRequest, string>(HttpMethod.Post, "/swarm/init", request, stop));
        await PrintAsync($"{first.Name} initialized a cluster");
        if (state.Hosts.Length == 1)
            return;
        var tokens = await WithAsync(
            first.Name, async client => (await client.GetJsonAsync("/swarm", stop)).TryGetProperty("JoinTokens", out var given)
            ? given
            : throw new CommandException($"{first.Name} returned no join tokens: its version supports only clusters of one host"));
        foreach (var manager in state.Hosts.Skip(1).Where(h => h.Manager))
            await JoinAsync(manager, Text(tokens, "Manager"), stop);
        // All hosts share the CPUs. If dozens joined at once, their TLS handshakes would time out.
        foreach (var workers in state.Hosts.Where(h => !h.Manager).Chunk(4 * Environment.ProcessorCount))
            await Task.WhenAll(workers.Select(worker => JoinAsync(worker, Text(tokens, "Worker"), stop)));
        await ReadyAsync(stop);
    }

    /// <summary>The cluster's nodes by host name, from the first host that can list them; empty if no host can.</summary>
    internal static async Task<IReadOnlyDictionary<string, Node>> NodesAsync(
        LabPaths paths, LabState state, TimeProvider time, CancellationToken stop)
    {
        foreach (var host in state.Hosts.Where(h => h.Daemon?.IsAlive == true).OrderByDescending(h => h.Manager))
        {
            using var deadline = new Deadline(TimeSpan.FromSeconds(2), time, stop);
            using var client = new EngineClient(new EngineAddress(paths.Socket(host.Name), "lab"));
            try
            {
                var nodes = await client.GetAsync<IReadOnlyList<Node>>("/nodes", deadline.Token);
                return nodes.Where(n => n.Description is not null).GroupBy(n => n.Description!.Hostname, StringComparer.Ordinal)
                    .ToDictionary(
                        n => n.Key, n => n.OrderByDescending(o => o.Status.State == NodeState.Ready).First(), StringComparer.Ordinal);
            }
            catch (Exception e) when (e is EngineException or EngineUnreachableException
                || (e is OperationCanceledException && !stop.IsCancellationRequested))
            {
                // This is a worker, or a manager without a majority. Ask the next host.
            }
        }

        return new Dictionary<string, Node>(StringComparer.Ordinal);
    }

    private async Task JoinAsync(LabHostState host, string token, CancellationToken stop)
    {
        var managers = state.Hosts.Where(h => h.Manager && h != host)
            .Select(h => new IPEndPoint(IPAddress.Parse(h.Address), ClusterPort).ToString());
        using var body = new ByteArrayContent(JoinRequest(host.Address, managers, token))
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
        };
        try
        {
            await WithAsync(host.Name, async client =>
            {
                using var response = await client.OpenAsync(HttpMethod.Post, "/swarm/join", body, stop);
                return response.StatusCode;
            });
        }
        catch (EngineException refused)
        {
            // After a timeout its daemon goes on joining. All nodes are waited for at the end.
            if (refused.Status != 503 || !await IsMemberAsync(host.Name, stop))
                throw new CommandException($"{host.Name} could not join: {CommandLine.Message(refused)}");
        }

        await PrintAsync($"{host.Name} joined as a {(host.Manager ? "manager" : "worker")}");
    }

    private Task<bool> IsMemberAsync(string host, CancellationToken stop) => WithAsync(
        host, async client => (await client.GetJsonAsync("/info", stop)).GetProperty("Swarm").GetProperty("LocalNodeState")
            .GetString() != LocalNodeState.Inactive.ToWireName());

    private static byte[] JoinRequest(string address, IEnumerable<string> managers, string token)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            json.WriteString("ListenAddr", ListenAddress);
            json.WriteString("AdvertiseAddr", address);
            json.WriteStartArray("RemoteAddrs");
            foreach (var manager in managers)
                json.WriteStringValue(manager);
            json.WriteEndArray();
            json.WriteString("JoinToken", token);
            json.WriteEndObject();
        }

        return text.WrittenSpan.ToArray();
    }

    private async Task ReadyAsync(CancellationToken stop)
    {
        var began = shell.Time.GetTimestamp();
        while (true)
        {
            var nodes = await NodesAsync(paths, state, shell.Time, stop);
            var waiting = state.Hosts.Where(h => !IsReady(h, nodes.GetValueOrDefault(h.Name))).Select(h => h.Name).ToList();
            if (waiting.Count == 0)
                return;
            if (shell.Time.GetElapsedTime(began) > Timeout)
                throw new CommandException($"{string.Join(", ", waiting)} joined but {(waiting.Count == 1 ? "is" : "are")} not ready after {Timeout.TotalMinutes:F0} minutes");
            await Task.Delay(TimeSpan.FromMilliseconds(50), shell.Time, stop);
        }
    }

    private static bool IsReady(LabHostState host, Node? node) =>
        node is { Status.State: NodeState.Ready } && (!host.Manager || node.ManagerStatus is { Reachability: Reachability.Reachable });

    private async Task<T> WithAsync<T>(string host, Func<EngineClient, Task<T>> act)
    {
        using var client = new EngineClient(new EngineAddress(paths.Socket(host), "lab"));
        return await act(client);
    }

    private async Task PrintAsync(string text)
    {
        await shell.Out.WriteLineAsync(text);
        await shell.Out.FlushAsync(CancellationToken.None);
    }

    private static string Text(JsonElement tokens, string role) =>
        tokens.GetProperty(role).GetString() ?? throw new CommandException($"the cluster has no join token for a {role}");
}
