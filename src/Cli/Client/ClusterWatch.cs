using System.Text.Json;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Client;

/// <summary>
/// Services, tasks and nodes that a command waits for or shows. One request (<c>GET /orch/watch</c>) keeps them up to date. Daemons of
/// release 0.1.0 do not have it, and are asked for the lists again and again.
/// </summary>
/// <param name="client">Sends the request.</param>
/// <param name="services">The filters of <c>GET /services</c>; null: no services.</param>
/// <param name="tasks">The filters of <c>GET /tasks</c>; null: no tasks.</param>
internal sealed class ClusterWatch(
    EngineClient client,
    IReadOnlyDictionary<string, IReadOnlyList<string>>? services,
    IReadOnlyDictionary<string, IReadOnlyList<string>>? tasks) : IAsyncDisposable
{
    /// <summary>The interval at which a daemon without the watch API is polled.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, Service> knownServices = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ServiceTask> knownTasks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Node> knownNodes = new(StringComparer.Ordinal);
    private Answer? answer;
    private bool isOld;

    /// <summary>Whether to watch all nodes too.</summary>
    internal bool WithNodes { get; init; }

    /// <summary>A daemon that has to be polled knows no conditions, and is then not asked for its nodes.</summary>
    internal bool NodesOnlyForConditions { get; init; }

    /// <summary>Tasks come without their specs and networks, which are most of their text.</summary>
    internal bool IsBrief { get; init; }

    internal IReadOnlyCollection<Service> Services => knownServices.Values;

    internal IReadOnlyCollection<ServiceTask> Tasks => knownTasks.Values;

    internal IReadOnlyCollection<Node> Nodes => knownNodes.Values;

    /// <summary>
    /// Returns after a change, and at the latest after <paramref name="patience"/>. The first call returns when everything is known.
    /// </summary>
    /// <exception cref="EngineException">The daemon refuses the request.</exception>
    /// <exception cref="EngineUnreachableException">The daemon does not answer.</exception>
    internal async Task ChangeAsync(TimeSpan patience, TimeProvider time, CancellationToken stop)
    {
        if (isOld)
        {
            await Task.Delay(patience == Timeout.InfiniteTimeSpan || patience > Pause ? Pause : patience, time, stop);
            await AskAsync(stop);
            return;
        }

        if (answer is null)
        {
            await BeginAsync(stop);
            return;
        }

        await Task.WhenAny(answer.Next, Task.Delay(patience, time, stop));
        stop.ThrowIfCancellationRequested();
        while (answer?.Next.IsCompleted == true)
        {
            if (await answer.TakeAsync() is { } changes)
                Apply(changes);
            else
                await BeginAsync(stop); // the daemon was restarted, or its manager was demoted: a new request finds out
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (answer is not null)
            await answer.DisposeAsync();
    }

    private async Task BeginAsync(CancellationToken stop)
    {
        await DisposeAsync();
        answer = null;
        var path = EngineClient.Query(
            "/orch/watch", ("services", Text(services)), ("tasks", Text(tasks)), ("nodes", WithNodes ? "{}" : null),
            ("brief", IsBrief ? "1" : null));
        Answer begun;
        try
        {
            begun = new(await client.OpenAsync(HttpMethod.Get, path, null, stop));
        }
        catch (EngineException e) when (e.Status == 404)
        {
            isOld = true;
            await AskAsync(stop);
            return;
        }

        answer = begun;
        var everything = await begun.TakeAsync() ?? throw new EngineUnreachableException(
            $"the daemon at {client.Address.Url} ended its answer to {path} before it began");
        Replace(everything);
    }

    private async Task AskAsync(CancellationToken stop) => Replace(new()
    {
        Services = services is null ? []
            : await client.GetAsync<IReadOnlyList<Service>>(
                EngineClient.Query("/services", ("status", "true"), ("filters", EngineClient.Filters(services))), stop),
        Tasks = tasks is null ? [] : await client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(tasks))), stop),
        Nodes = WithNodes && !NodesOnlyForConditions ? await client.GetAsync<IReadOnlyList<Node>>("/nodes", stop) : [],
    });

    private void Replace(WatchedChanges everything)
    {
        knownServices.Clear();
        knownTasks.Clear();
        knownNodes.Clear();
        Apply(everything);
    }

    private static string? Text(IReadOnlyDictionary<string, IReadOnlyList<string>>? filters) =>
        filters is null ? null : EngineClient.Filters(filters) ?? "{}";

    private void Apply(WatchedChanges changes)
    {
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
    private sealed class Answer : IAsyncDisposable
    {
        private readonly HttpResponseMessage response;
        private readonly CancellationTokenSource leaving = new();
        private readonly IAsyncEnumerator<JsonElement> lines;

        internal Answer(HttpResponseMessage response)
        {
            this.response = response;
            lines = JsonLines.ReadAsync(response.Content.ReadAsStream(), leaving.Token).GetAsyncEnumerator(leaving.Token);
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

            var changes = lines.Current.Deserialize(ModelJson.Of<WatchedChanges>());
            Next = lines.MoveNextAsync().AsTask();
            return changes;
        }

        public async ValueTask DisposeAsync()
        {
            await leaving.CancelAsync();
            await ((Task)Next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // an enumerator cannot be disposed while it reads
            await lines.DisposeAsync();
            response.Dispose();
            leaving.Dispose();
        }
    }
}
