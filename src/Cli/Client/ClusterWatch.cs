using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Client;

/// <summary>Services, tasks and nodes that a command waits for or shows. <c>GET /orch/watch</c> keeps them up to date.</summary>
/// <param name="client">Sends the request.</param>
/// <param name="services">The filters of <c>GET /services</c>; null: no services.</param>
/// <param name="tasks">The filters of <c>GET /tasks</c>; null: no tasks.</param>
internal sealed class ClusterWatch(
    EngineClient client,
    IReadOnlyDictionary<string, IReadOnlyList<string>>? services,
    IReadOnlyDictionary<string, IReadOnlyList<string>>? tasks) : IAsyncDisposable
{
    private readonly Dictionary<string, Service> knownServices = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ServiceTask> knownTasks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Node> knownNodes = new(StringComparer.Ordinal);
    private WatchStream? stream;

    /// <summary>Whether to watch all nodes too.</summary>
    internal bool WithNodes { get; init; }

    /// <summary>Nodes without a condition may be left out, unless they restrict published ports.</summary>
    internal bool NodesOnlyForConditions { get; init; }

    /// <summary>Tasks come without their specs and networks, which are most of their text.</summary>
    internal bool IsBrief { get; init; }

    internal bool WithProblems { get; init; }

    /// <summary>The change whose verdicts the services are to have.</summary>
    internal ChangeScope? Change { get; init; }

    /// <summary>Null unless they are watched.</summary>
    internal IReadOnlyList<ClusterProblem>? Problems { get; private set; }

    /// <summary>The stack whose deploys are watched too. Set it before the first wait.</summary>
    internal string? DeploysOf { get; set; }

    /// <summary>Newest first, and from the same state as the services. Null unless they are watched.</summary>
    internal IReadOnlyList<DeployStatus>? Deploys { get; private set; }

    internal IReadOnlyCollection<Service> Services => knownServices.Values;

    internal IReadOnlyCollection<ServiceTask> Tasks => knownTasks.Values;

    internal IReadOnlyCollection<Node> Nodes => knownNodes.Values;

    /// <summary>
    /// Returns after a change, and at the latest after <paramref name="timeout"/>. The first call returns when everything is known.
    /// </summary>
    /// <exception cref="EngineException">The daemon refuses the request.</exception>
    /// <exception cref="EngineUnreachableException">The daemon does not answer.</exception>
    internal async Task WaitForChangeAsync(TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        if (stream is null)
        {
            await ConnectAsync(stop);
            return;
        }

        await Task.WhenAny(stream.Next, Task.Delay(timeout, time, stop));
        stop.ThrowIfCancellationRequested();
        while (stream?.Next.IsCompleted == true)
        {
            if (await stream.TakeAsync() is { } changes)
                Apply(changes);
            else
                await ConnectAsync(stop); // the daemon was restarted, or its manager was demoted: a new request finds out
        }
    }

    /// <summary>A period as the value of a query parameter.</summary>
    internal static string? Milliseconds(TimeSpan? period) =>
        period is { } stated ? FormattableString.Invariant($"{(long)stated.TotalMilliseconds}ms") : null;

    public async ValueTask DisposeAsync()
    {
        if (stream is not null)
            await stream.DisposeAsync();
    }

    private async Task ConnectAsync(CancellationToken stop)
    {
        await DisposeAsync();
        stream = null;
        var path = EngineClient.Query(
            "/orch/watch", ("services", Text(services)), ("tasks", Text(tasks)), ("nodes", WithNodes ? "{}" : null),
            ("brief", IsBrief ? "1" : null), ("conditions", NodesOnlyForConditions ? "1" : null), ("problems", WithProblems ? "1" : null),
            ("change", Change switch { null => null, { IsRollback: true } => "rollback", { IsScaling: true } => "scale", _ => "update" }),
            ("since", Change?.Since?.ToString(CultureInfo.InvariantCulture)),
            ("monitor", Milliseconds(Change?.Monitor)), ("deploys", DeploysOf));
        stream = new(await client.OpenAsync(HttpMethod.Get, path, null, stop));
        var everything = await stream.TakeAsync() ?? throw new EngineUnreachableException(
            $"the daemon at {client.Address.Url} closed its response to {path} before sending any data");
        knownServices.Clear();
        knownTasks.Clear();
        knownNodes.Clear();
        Problems = null;
        Deploys = null;
        Apply(everything);
    }

    private static string? Text(IReadOnlyDictionary<string, IReadOnlyList<string>>? filters) =>
        filters is null ? null : EngineClient.Filters(filters) ?? "{}";

    private void Apply(WatchedChanges changes)
    {
        Problems = changes.Problems ?? Problems;
        Deploys = changes.Deploys ?? Deploys;
        foreach (var service in changes.Services)
            knownServices[service.Id.Value] = service;
        foreach (var task in changes.Tasks)
            knownTasks[task.Id.Value] = task;
        foreach (var node in changes.Nodes)
            knownNodes[node.Id.Value] = node;
        foreach (var id in changes.Gone)
        {
            knownServices.Remove(id);
            knownTasks.Remove(id);
            knownNodes.Remove(id);
        }
    }

    /// <summary>The response stream of one watch request. A read of its next line is always pending.</summary>
    private sealed class WatchStream : IAsyncDisposable
    {
        private readonly HttpResponseMessage response;
        private readonly CancellationTokenSource cancellation = new();
        private readonly IAsyncEnumerator<JsonElement> lines;

        internal WatchStream(HttpResponseMessage response)
        {
            this.response = response;
            lines = JsonStreamReader.ReadAsync(response.Content.ReadAsStream(), cancellation.Token).GetAsyncEnumerator(cancellation.Token);
            Next = lines.MoveNextAsync().AsTask();
        }

        internal Task<bool> Next { get; private set; }

        /// <summary>The next line; null at the end of the response, also when the connection broke.</summary>
        internal async Task<WatchedChanges?> TakeAsync()
        {
            try
            {
                if (!await Next)
                    return null;
            }
            catch (Exception broken) when (broken is IOException or InvalidDataException)
            {
                return null;
            }

            var changes = ModelJson.Type<WatchedChanges>().Read(lines.Current);
            Next = lines.MoveNextAsync().AsTask();
            return changes;
        }

        public async ValueTask DisposeAsync()
        {
            await cancellation.CancelAsync();
            await ((Task)Next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // an enumerator cannot be disposed while it reads
            await lines.DisposeAsync();
            response.Dispose();
            cancellation.Dispose();
        }
    }
}
