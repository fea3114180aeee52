using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Tests.Acceptance.Chaos.Checking;

namespace Orchestrator.Tests.Acceptance.Chaos.Shop;

/// <summary>Clients outside of the cluster, which send HTTPS requests to every host and record each outcome.</summary>
internal sealed class ShopClients : IAsyncDisposable
{
    private readonly ConcurrentQueue<Request> requests = new();
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<string, string> endpoints;
    private readonly LabNetwork network;
    private readonly Task loops;
    private int lastId;

    /// <param name="authority">The routes' CA, in PEM.</param>
    internal ShopClients(LabCluster lab, string authority, RequestKind[] writes)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(authority);
        network = lab.Network() with { Trust = trust, Timeout = TestTimeout.Default / 2 };
        var hosts = lab.Hosts;
        endpoints = hosts.ToDictionary(host => host, host => lab.Endpoint(host, 443));
        loops = Task.WhenAll(
        [
            .. hosts.Select(host => RepeatAsync(n => SendAsync(n % 2 == 0 ? RequestKind.Page : RequestKind.Peer, host), _ => 0.5)),
            .. hosts.SelectMany(_ => writes, (host, kind) => RepeatAsync(_ => SendAsync(kind, host), _ => 0.5)),
            // The pauses are around the cooldown, so that some requests meet the stop of the last task.
            RepeatAsync(n => SendAsync(RequestKind.Wake, hosts[n % hosts.Count]), n => 10 + (n % 6)),
        ]);
    }

    /// <summary>The requests that have ended, in that order.</summary>
    internal IEnumerable<Request> Requests => requests;

    internal async Task SendAsync(RequestKind kind, string host)
    {
        var (id, began) = (Interlocked.Increment(ref lastId), Period.Now);
        var (method, site, path) = kind switch
        {
            RequestKind.Page => (HttpMethod.Get, "shop.test", ""),
            RequestKind.Peer => (HttpMethod.Get, "shop.test", "cgi-bin/peer"),
            RequestKind.Wake => (HttpMethod.Get, "idle.test", ""),
            RequestKind.Write => (HttpMethod.Post, "store.test", $"cgi-bin/write?{id}"),
            RequestKind.Upload => (HttpMethod.Post, "uploads.test", $"cgi-bin/upload?{id}"),
            _ => throw new UnreachableException(),
        };
        using var message = new HttpRequestMessage(method, $"https://{endpoints[host]}/{path}") { Headers = { Host = site } };
        string? response = null;
        var failure = await Wait.FailureAsync(async () =>
        {
            response = await network.SendAsync(message);
            Assert.True(response.Length > 0, "the response ends after its headers");
        });
        requests.Enqueue(new(id, kind, host, new(began, Period.Now)) { Response = response, Failure = failure?.Message });
    }

    /// <summary>Requests that have begun come to their end.</summary>
    internal Task StopAsync()
    {
        stopped.TrySetResult();
        return loops;
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    /// <summary>A request that hangs, as one to a host without power does, holds the next one up only briefly.</summary>
    private async Task RepeatAsync(Func<int, Task> send, Func<int, double> pause)
    {
        List<Task> sent = [];
        while (!stopped.Task.IsCompleted)
        {
            sent.Add(send(sent.Count));
            await Task.WhenAny(sent[^1], Wait.SecondsAsync(3));
            await Task.WhenAny(stopped.Task, Wait.SecondsAsync(pause(sent.Count)));
        }
        await Task.WhenAll(sent);
    }
}
