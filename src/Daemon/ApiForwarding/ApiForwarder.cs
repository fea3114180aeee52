using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// Proxies calls for containers and execs of tasks on other nodes: it wraps the engine's routes on a manager. This host's own containers
/// come first. A call for a task on another node is forwarded to that node.
/// </summary>
internal sealed class ApiForwarder(
    ISwarmNode node, Func<RemoteEngineClient?> engines, ContainerHost containers, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan ExecTimeout = TimeSpan.FromSeconds(2);

    private readonly ExecNodeCache execs = new();

    internal void Wrap(ApiRouter router)
    {
        foreach (var route in ApiForwardingRoutes.Containers)
            router.Around(route.Method, route.Template, local => request => ContainerAsync(request, local, route));
        foreach (var route in ApiForwardingRoutes.Execs)
            router.Around(route.Method, route.Template, local => request => ExecAsync(request, local, route));
        foreach (var route in ApiForwardingRoutes.Refused)
            router.Around(route.Method, route.Template, local => request => RefuseAsync(request, local));
    }

    private async Task ContainerAsync(ApiRequest request, ApiHandler local, ApiForwardingRoute route)
    {
        var reference = request.Argument("id");
        if (IsHere(reference))
        {
            await local(request);
            return;
        }

        if (node.Manager is not { } manager || engines() is not { } proxy)
        {
            await WithoutManagerAsync(request, local);
            return;
        }

        var naming = route.ShowsTasks ? TaskNaming.NotByTaskId : TaskNaming.Any;
        if (await FindAsync(manager.Cluster, reference, naming, request.Stop) is not { } task)
        {
            if (naming == TaskNaming.NotByTaskId
                && TaskContainers.TryFindExact(manager.Cluster.Current, reference, TaskNaming.Any) is { } meant)
                throw new ApiException(404, $"No such container: {reference}; it is a task, and its container is {TaskText.Name(meant)}");
            await local(request);
            return;
        }

        var id = task.Status.ContainerStatus!.ContainerId;
        request.MaskAs(manager.Cluster.Current.Services.GetValueOrDefault(task.ServiceId)?.Spec.Labels);
        if (task.NodeId == manager.Self)
            await local(request.With("id", id));
        else if (route.ShowsTasks && request.IsRedacted)
            await RedactAsync<ContainerInspect>(request, proxy, manager.Cluster.Current, task, route.PathOf(id));
        else if (route.Template == "/containers/{id}/top" && request.IsMasked)
            await RedactAsync<ContainerTopReply>(request, proxy, manager.Cluster.Current, task, route.PathOf(id));
        else if (route.Template == "/containers/{id}/logs" && request.IsMasked)
            await RedactLogAsync(request, manager.Logs, task);
        else if (route.MakesExec)
            await MakeExecAsync(request, proxy, manager.Cluster.Current, task, id);
        else
            await ForwardAsync(
                request, proxy, manager.Cluster.Current, new(task.NodeId, TaskText.Name(task), route.Hijacks, route.PathOf(id)));
    }

    private async Task ExecAsync(ApiRequest request, ApiHandler local, ApiForwardingRoute route)
    {
        var id = request.Argument("id");
        if (containers.HasExec(id) || node.Manager is not { } manager || engines() is not { } proxy || id.Length != 64
            || !id.All(char.IsAsciiHexDigitLower))
        {
            await local(request);
            return;
        }

        var at = execs.Find(id) ?? await AskForExecAsync(proxy, manager, id, request.Stop);
        if (at is { } there)
            await ForwardAsync(request, proxy, manager.Cluster.Current, new(there, $"exec {id[..12]}", route.Hijacks, route.PathOf(id)));
        else
            await local(request);
    }

    private async Task RefuseAsync(ApiRequest request, ApiHandler local)
    {
        var reference = request.Argument("id");
        if (!IsHere(reference) && node.Manager is { } manager
            && await FindAsync(manager.Cluster, reference, TaskNaming.Any, request.Stop) is { } task && task.NodeId != manager.Self)
        {
            throw new ApiException(409,
                $"{reference} is the container of task {TaskText.Name(task)} on {NodeLinks.Describe(manager.Cluster.Current, task.NodeId)}, which its service controls: use \"orch service update\" or \"orch service scale\"");
        }

        await local(request);
    }

    /// <summary>A worker does not know the cluster's tasks. If the call may be for one, the error says which nodes are managers.</summary>
    private Task WithoutManagerAsync(ApiRequest request, ApiHandler local) =>
        engines() is not null && TaskContainers.HasTaskNameForm(request.Argument("id"))
            ? throw new ApiException(503, node.NoManagerReason)
            : local(request);

    private bool IsHere(string reference)
    {
        try
        {
            return containers.TryFind(reference) is not null;
        }
        catch (InvalidContainerException)
        {
            return true; // the text matches several of this host's containers, which the engine will report
        }
    }

    /// <summary>Asks the nodes for an exec; null if none has it.</summary>
    /// <exception cref="ClusterUnavailableException">No known node has it, but there is no leader, so this manager may not know all
    /// nodes.</exception>
    private async Task<NodeId?> AskForExecAsync(RemoteEngineClient proxy, RunningManager manager, string id, CancellationToken stop)
    {
        var (state, old) = await NewestAsync(manager.Cluster, stop);
        var found = await new NodeFanOut(ExecTimeout, time).FindAsync(
            NodeLookup.WithContainers(state).Where(other => other.Id != manager.Self),
            async (asked, ends) => await proxy.AskAsync(state, asked.Id, HttpMethod.Get, $"/exec/{id}/json", body: null, ends)
                is { Status: StatusCodes.Status200OK },
            stop);
        if (found is not null)
            execs.Add(id, found.Id);
        return found is null && old is not null ? throw old : found?.Id;
    }

    /// <summary>
    /// Finds a task. Ids never change their meaning, so this manager's state is enough for them. A name is looked up in the leader's newest
    /// state, or in this manager's if there is no leader.
    /// </summary>
    private static async Task<ServiceTask?> FindAsync(ICluster cluster, string reference, TaskNaming naming, CancellationToken stop)
    {
        if (TaskContainers.TryFindExact(cluster.Current, reference, naming) is { } exact)
            return exact;
        if (!TaskContainers.MayName(reference))
            return TaskContainers.TryFind(cluster.Current, reference, naming);
        var (state, old) = await NewestAsync(cluster, stop);
        var found = TaskContainers.TryFind(state, reference, naming);
        return found is null && old is not null && TaskContainers.HasTaskNameForm(reference) ? throw old : found;
    }

    /// <summary>The newest state; without a leader, this manager's state, and the error that says so.</summary>
    private static async Task<(ClusterState State, ClusterUnavailableException? Old)> NewestAsync(ICluster cluster, CancellationToken stop)
    {
        try
        {
            return (await cluster.FreshAsync(stop), null);
        }
        catch (ClusterUnavailableException leaderless)
        {
            return (cluster.Current, leaderless);
        }
    }

    /// <summary>Creates an exec on the task's node. Caches its id, so that later calls for the exec find the node.</summary>
    private async Task MakeExecAsync(ApiRequest request, RemoteEngineClient proxy, ClusterState state, ServiceTask task, string container)
    {
        var wanted = await request.BodyAsync<ExecCreateRequest>();
        request.Http.Features.Set(new CallProgram(wanted.Cmd, wanted.Env));
        var created = await AskAsync(request, proxy, state, task, ($"/containers/{container}/exec", ModelJson.Write(wanted)));
        if (created.Status == StatusCodes.Status201Created)
            execs.Add(ModelJson.Read<ContainerCreateReply>(created.Body).Id, task.NodeId);
        await RelayAsync(request, created);
    }

    /// <summary>The other node knows no users, so this manager reads the response and hides what the caller may not see.</summary>
    private static async Task RedactAsync<T>(
        ApiRequest request, RemoteEngineClient proxy, ClusterState state, ServiceTask task, string path)
    {
        var response = await AskAsync(request, proxy, state, task, (path + request.Http.Request.QueryString.Value, null));
        await (response.Status == StatusCodes.Status200OK
            ? request.ReplyAsync(ModelJson.Read<T>(response.Body))
            : RelayAsync(request, response));
    }

    /// <summary>The same for a log, which this manager reads as that of the task.</summary>
    private async Task RedactLogAsync(ApiRequest request, ITaskLogs logs, ServiceTask task)
    {
        var query = request.LogQuery(time.GetUtcNow());
        var frames = await request.LogAsync(task.Spec.ContainerSpec is { Tty: true } ? LogFraming.Raw : LogFraming.Multiplexed, query);
        try
        {
            await frames.WriteAllAsync(logs.ReadAsync(task, query, request.Stop), (record, to) => to.Write(record), request.Stop);
        }
        catch (NodeSilentException silent)
        {
            await frames.WriteErrorAsync($"Error grabbing logs: {silent.Message}", request.Stop);
        }
    }

    private static async Task<NodeResponse> AskAsync(
        ApiRequest request, RemoteEngineClient proxy, ClusterState state, ServiceTask task, (string Path, byte[]? Body) call)
    {
        var (path, body) = call;
        try
        {
            return await proxy.AskAsync(
                state, task.NodeId, body is null ? HttpMethod.Get : HttpMethod.Post, Path(request, path), body, request.Stop);
        }
        catch (NodeUnreachableException silent)
        {
            throw Unreachable(silent, TaskText.Name(task));
        }
    }

    private static async Task RelayAsync(ApiRequest request, NodeResponse nodeResponse)
    {
        var response = request.Http.Response;
        response.StatusCode = nodeResponse.Status;
        response.ContentType = nodeResponse.ContentType;
        response.ContentLength = nodeResponse.Body.Length;
        await response.Body.WriteAsync(nodeResponse.Body, request.Stop);
    }

    /// <summary>
    /// Forwards a call to another node. Every step that can fail comes before the client's connection is taken over, because the router
    /// cannot respond after that.
    /// </summary>
    internal async Task ForwardAsync(ApiRequest request, RemoteEngineClient proxy, ClusterState state, ProxiedCall call)
    {
        var (to, what, _, _, _) = call;
        var hijack = request.Http.Features.Get<IHijackFeature>() ?? throw new ApiException(
            501, $"{request.Http.Request.Path} is not available on this socket, because its connections cannot be taken over");
        await using var connection = await ConnectAsync(proxy, state, call, request.Stop);
        var head = RequestHead.Build(request.Http.Request, Path(request, call.Path));
        var client = hijack.Take();
        try
        {
            await connection.WriteAsync(head, request.Stop);
        }
        catch (IOException)
        {
            // The node has closed the connection. There will be no response, which is handled below.
        }

        var splice = new Splice(client, connection, call.Hijacks ? ClientEofMode.EndsInput : ClientEofMode.Disconnects);
        var responded = await splice.RunAsync(proxy.Stopping);
        if (splice.Error is { } why)
            log.ApiForwardingConnectionBroke(request.Http.Request.Method, request.Http.Request.Path, what, to.Value, why);
        if (!responded)
            await client.Output.WriteAsync(
                ErrorResponse.Encode(503, $"the connection to {NodeLinks.Describe(state, to)} broke: {what} cannot be reached now"),
                CancellationToken.None);
    }

    private static async Task<HalfCloseTlsStream> ConnectAsync(
        RemoteEngineClient proxy, ClusterState state, ProxiedCall call, CancellationToken stop)
    {
        try
        {
            return await proxy.Links.EngineAsync(state, call.To, stop);
        }
        catch (NodeUnreachableException silent)
        {
            throw Unreachable(silent, call.What, call.Verb);
        }
    }

    private static string Path(ApiRequest request, string path) => $"/v{request.Version}{path}";

    private static ApiException Unreachable(NodeUnreachableException silent, string what, string verb = "runs") =>
        new(503, $"{silent.Message}: {what} {verb} there", inner: silent);

    /// <param name="What">The target of the call, for error messages.</param>
    /// <param name="Hijacks">The connection becomes a stream in both directions.</param>
    /// <param name="Verb">Says in error messages that the target is on the node.</param>
    internal sealed record ProxiedCall(NodeId To, string What, bool Hijacks, string Path, string Verb = "runs");
}
