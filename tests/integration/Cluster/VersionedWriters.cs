using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Integration.Cluster;

/// <summary>
/// Clients that each add one to a number of their own, and to a common one, in labels of shared configs: always by the version they read,
/// through whichever manager answers. Each knows exactly which of its writes were acknowledged; of one whose outcome is unknown it asks
/// until it knows. So in the end every acknowledged write must be there, and none twice: the common number is the sum of the clients' own.
/// </summary>
internal sealed class VersionedWriters : IAsyncDisposable
{
    private const int WritersPerConfig = 2;
    private readonly IReadOnlyList<HttpClient> managers;
    private readonly CancellationTokenSource stop = new();
    private readonly Lock guard = new();
    private readonly List<string> problems = [];
    private readonly TimeProvider time = TimeProvider.System;
    private readonly long began;
    private Task running = Task.CompletedTask;
    private long acknowledged;
    private long refused;
    private long unknown;
    private TimeSpan maxGap;
    private TimeSpan maxGapAt;
    private long last;

    private VersionedWriters(IEnumerable<string> sockets)
    {
        managers = [.. sockets.Select(Client)];
        began = last = time.GetTimestamp();
    }

    /// <summary>Writes acknowledged so far.</summary>
    internal long Acknowledged => Interlocked.Read(ref acknowledged);

    /// <summary>The longest time in which no client's write was acknowledged.</summary>
    internal TimeSpan MaxGap
    {
        get
        {
            lock (guard)
                return maxGap;
        }
    }

    /// <param name="sockets">The managers' API sockets.</param>
    /// <param name="configs">How many objects are written, two clients to each.</param>
    internal static async Task<VersionedWriters> StartAsync(IEnumerable<string> sockets, int configs)
    {
        var writers = new VersionedWriters(sockets);
        for (var n = 0; n < configs; n++)
        {
            using var made = await writers.managers[0]
                .PostAsync("configs/create", JsonContent.Create(new JsonObject { ["Name"] = Name(n), ["Data"] = "eA==" }));
            made.EnsureSuccessStatusCode();
        }

        writers.running = Task.WhenAll(Enumerable.Range(0, configs * WritersPerConfig).Select(writers.WriteAsync));
        return writers;
    }

    /// <summary>Resets the measurement of gaps.</summary>
    internal void ForgetGaps()
    {
        lock (guard)
        {
            maxGap = TimeSpan.Zero;
            last = time.GetTimestamp();
        }
    }

    /// <summary>
    /// Ends the clients and compares what they know with what each manager holds: all of them have to respond now. Returns a message for
    /// each difference.
    /// </summary>
    internal async Task<IReadOnlyList<string>> EndAsync()
    {
        await stop.CancelAsync();
        await running;
        foreach (var manager in managers)
        {
            foreach (var name in await NamesAsync(manager))
            {
                var (labels, _) = await ReadAsync(manager, name);
                var own = labels.Where(l => l.Key.StartsWith('w')).Sum(l => Number(l.Value));
                if (own != Number(labels["all"]))
                    Problem($"{name}: the clients' own numbers add up to {own}, the common one is {Number(labels["all"])}");
            }
        }

        lock (guard)
            return [.. problems];
    }

    public override string ToString()
    {
        lock (guard)
        {
            return string.Create(CultureInfo.InvariantCulture,
                $"{acknowledged} writes acknowledged, {refused} refused as out of sequence, {unknown} of unknown outcome found out later; longest gap {maxGap.TotalSeconds:F2} s (at {maxGapAt.TotalSeconds:F1} s)");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await running;
        foreach (var manager in managers)
            manager.Dispose();
        stop.Dispose();
    }

    private async Task WriteAsync(int writer)
    {
        var name = Name(writer / WritersPerConfig);
        var label = $"w{writer}";
        var done = 0L; // the number under the own label that is known to be there
        var at = writer; // where it asks
        try
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    done = await OnceAsync(managers[at % managers.Count], name, label, done);
                }
                catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException or SocketException)
                {
                    at++; // this manager does not answer now: the next one
                    await Task.Delay(TimeSpan.FromMilliseconds(20), time, stop.Token);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // the end
        }
    }

    /// <summary>Reads, checks the value, writes one more; returns the value that is now known to be stored.</summary>
    private async Task<long> OnceAsync(HttpClient manager, string name, string label, long done)
    {
        var (labels, config) = await ReadAsync(manager, name);
        var present = labels.TryGetValue(label, out var text) ? Number(text) : 0;
        if (present < done)
            Problem($"{name}/{label}: {done} was acknowledged, {present} is read");
        if (present > done + 1)
            Problem($"{name}/{label}: {present} is read after {done}: a write was applied twice");
        if (present == done + 1)
        {
            lock (guard)
                unknown++; // the write that was not answered has come through
            return present;
        }

        labels[label] = (done + 1).ToString(CultureInfo.InvariantCulture);
        labels["all"] = ((labels.TryGetValue("all", out var all) ? Number(all) : 0) + 1).ToString(CultureInfo.InvariantCulture);
        var spec = config["Spec"]!.DeepClone().AsObject();
        spec["Labels"] = new JsonObject(labels.Select(l => KeyValuePair.Create(l.Key, (JsonNode?)l.Value)));
        using var response = await manager.PostAsync(
            $"configs/{config["ID"]!.GetValue<string>()}/update?version={config["Version"]!["Index"]!.GetValue<ulong>()}",
            JsonContent.Create(spec));
        if (response.IsSuccessStatusCode)
        {
            Acknowledge();
            return done + 1;
        }

        var responseText = await response.Content.ReadAsStringAsync();
        if (responseText.Contains("out of sequence", StringComparison.Ordinal))
        {
            Interlocked.Increment(ref refused);
            return done;
        }

        throw new HttpRequestException($"{(int)response.StatusCode} {responseText}", null, response.StatusCode);
    }

    private static async Task<(Dictionary<string, string> Labels, JsonObject Config)> ReadAsync(HttpClient manager, string name)
    {
        using var response = await manager.GetAsync($"configs/{name}");
        if (response.StatusCode != HttpStatusCode.OK)
            throw new HttpRequestException($"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}", null, response.StatusCode);
        var config = (await response.Content.ReadFromJsonAsync<JsonObject>())!;
        var labels = config["Spec"]!["Labels"]?.AsObject()
            .ToDictionary(l => l.Key, l => l.Value!.GetValue<string>(), StringComparer.Ordinal) ?? [];
        return (labels, config);
    }

    private static async Task<IReadOnlyList<string>> NamesAsync(HttpClient manager)
    {
        using var response = await manager.GetAsync("configs");
        if (!response.IsSuccessStatusCode)
            throw new HttpRequestException($"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}", null, response.StatusCode);
        var all = await response.Content.ReadFromJsonAsync<JsonArray>();
        return [.. all!.Select(c => c!["Spec"]!["Name"]!.GetValue<string>())
            .Where(n => n.StartsWith("written-", StringComparison.Ordinal))];
    }

    private void Acknowledge()
    {
        Interlocked.Increment(ref acknowledged);
        lock (guard)
        {
            var now = time.GetTimestamp();
            var gap = time.GetElapsedTime(last, now);
            if (gap > maxGap)
            {
                maxGap = gap;
                maxGapAt = time.GetElapsedTime(began, now);
            }

            last = now;
        }
    }

    private void Problem(string sentence)
    {
        lock (guard)
            problems.Add(sentence);
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static string Name(int n) => $"written-{n}";

    private static HttpClient Client(string socket) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, stop) =>
        {
            var unix = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await unix.ConnectAsync(new UnixDomainSocketEndPoint(socket), stop);
                return new NetworkStream(unix, ownsSocket: true);
            }
            catch
            {
                unix.Dispose();
                throw;
            }
        },
        PooledConnectionLifetime = TimeSpan.FromSeconds(30),
    })
    {
        BaseAddress = new Uri("http://engine/"),
        Timeout = TimeSpan.FromSeconds(5),
    };
}
