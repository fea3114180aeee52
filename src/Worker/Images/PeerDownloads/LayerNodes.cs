using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>
/// The members of the cluster that one pull gets layers from. They are called over few connections, which end with the pull.
/// </summary>
/// <param name="managers">The managers that are asked for images.</param>
internal sealed class LayerNodes(ImmutableArray<RegistryEndpoint> managers, RegistryClientSettings host) : IDisposable
{
    private readonly ConcurrentDictionary<string, HttpClient> clients = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RegistryEndpoint> endpoints = new(
        managers.ToDictionary(m => m.Address.Authority, StringComparer.Ordinal), StringComparer.Ordinal);

    /// <summary>Their addresses.</summary>
    internal ImmutableArray<string> Managers { get; } = [.. managers.Select(m => m.Address.Authority)];

    public void Dispose()
    {
        foreach (var client in clients.Values)
            client.Dispose();
    }

    /// <summary>Reads the other nodes in a manager's response, and returns their addresses.</summary>
    internal ImmutableArray<string> Learn(HttpResponseMessage response)
    {
        if (host.Members is not { } connect || !response.Headers.TryGetValues(LayerProtocol.Nodes, out var lines))
            return [];
        var found = lines.SelectMany(l => l.Split(',')).Select(n => n.Split('=')).Where(n => n.Length == 2).ToList();
        foreach (var node in found)
            endpoints.TryAdd(node[1], RegistryEndpoint.ForManager(node[1], connect(node[0], node[1])));
        return [.. found.Select(n => n[1])];
    }

    /// <summary>Asks a member for one of the wanted chunks. Returns when it has announced which one it sends.</summary>
    internal async Task<HttpResponseMessage> AskAsync(string member, string digest, string wanted, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Address(member, digest));
        request.Headers.Add(LayerProtocol.Wanted, wanted);
        return await Client(member).SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
    }

    /// <summary>The checksum of a chunk from the first manager that knows it.</summary>
    /// <exception cref="IOException">None of them does.</exception>
    internal async Task<string> SumAsync(string digest, int chunk, CancellationToken stop)
    {
        foreach (var manager in Managers)
        {
            try
            {
                using var response = await Client(manager)
                    .GetAsync(Address(manager, string.Create(CultureInfo.InvariantCulture, $"{digest}/{chunk}")), stop);
                if (response.IsSuccessStatusCode)
                    return await response.Content.ReadAsStringAsync(stop);
            }
            catch (HttpRequestException)
            {
                // The next manager may answer. If none does, the error below says so.
            }
        }

        throw new IOException($"no manager that answers knows the checksum of piece {chunk} of layer {ImageIds.Short(digest)}");
    }

    private HttpClient Client(string member) => clients.GetOrAdd(
        member, _ => new HttpClient(RegistrySession.Handler(endpoints[member], host)) { Timeout = Timeout.InfiniteTimeSpan });

    private Uri Address(string member, string path) => new(endpoints[member].Address, LayerProtocol.Root + path);
}
