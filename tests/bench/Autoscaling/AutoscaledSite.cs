using System.Diagnostics;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Autoscaling;

/// <summary>Routed services of a lab, and a client that asks the nodes' proxies in turn. It repeats no request.</summary>
internal sealed class AutoscaledSite(EngineDriver api, string[] nodes) : IDisposable
{
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
    private int sent;
    private int failed;

    internal (int Sent, int Failed) Totals => (Volatile.Read(ref sent), Volatile.Read(ref failed));

    /// <summary>Returns when every node has served the route <c>NAME.test</c>.</summary>
    /// <param name="autoscale">Options as <c>KEY=VALUE</c>.</param>
    internal async Task CreateAsync(string name, params string[] autoscale)
    {
        var labels = new JsonObject { ["orch.routes"] = $"http://{name}.test", ["orch.routes.port"] = "80" };
        foreach (var option in autoscale.Select(option => option.Split('=')))
            labels[$"orch.autoscale.{option[0]}"] = option[1];
        await api.PostAsync("services/create", new JsonObject
        {
            ["Name"] = name,
            ["Labels"] = labels,
            ["TaskTemplate"] = new JsonObject
            {
                ["ContainerSpec"] = new JsonObject
                {
                    ["Image"] = "busybox:latest", ["Init"] = true,
                    ["Command"] = new JsonArray("sh", "-c", "mkdir /www; hostname >/www/index.html; exec busybox httpd -f -p 80 -h /www"),
                },
            },
        });
        foreach (var node in nodes)
            await UntilAsync(async () => await GetAsync(node, name) is null);
    }

    internal async Task ScaleAsync(string name, int replicas)
    {
        var service = await api.GetAsync($"services/{name}");
        var spec = service["Spec"]!.DeepClone();
        spec["Mode"]!["Replicated"]!["Replicas"] = replicas;
        await api.PostAsync($"services/{name}/update?version={service["Version"]!["Index"]}", spec);
    }

    internal async Task RequestAsync(string name)
    {
        if (await GetAsync(nodes[Interlocked.Increment(ref sent) % nodes.Length], name) is not { } failure)
            return;
        Interlocked.Increment(ref failed);
        await Console.Error.WriteLineAsync($"{name}: {failure}");
    }

    internal async Task<int> CountBackendsAsync(string name) => (await api.GetAsync("orch/routes")).AsArray()
        .Single(route => (string?)route!["ServiceName"] == name)!["Backends"]?.AsArray().Count ?? 0;

    internal Task UntilStoppedAsync(string name) => UntilAsync(async () =>
        (await api.GetAsync($"tasks?filters={Uri.EscapeDataString($$"""{"service":["{{name}}"]}""")}")).AsArray().Count == 0);

    /// <exception cref="TimeoutException">The condition does not come true.</exception>
    internal static async Task UntilAsync(Func<Task<bool>> condition)
    {
        for (var began = Stopwatch.GetTimestamp(); !await condition();)
        {
            if (Stopwatch.GetElapsedTime(began) > BenchLab.Timeout)
                throw new TimeoutException($"the service has not followed its load within {BenchLab.Timeout.TotalMinutes} minutes");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        }
    }

    public void Dispose() => http.Dispose();

    /// <summary>Returns the failure; null after a response with the status 200.</summary>
    private async Task<string?> GetAsync(string node, string name)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{node}/") { Headers = { Host = $"{name}.test" } };
            using var response = await http.SendAsync(request);
            return response.IsSuccessStatusCode ? null : $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            return failure.Message;
        }
    }
}
