using System.Security.Cryptography;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Api;

/// <summary><c>/services</c>: creates, lists, updates and removes the cluster's services.</summary>
internal sealed class ServiceApi(ClusterAccess access, PinImage pin)
{
    internal static readonly string[] KnownFilters = ["id", "label", "mode", "name", "runtime"];

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/services", ListAsync);
        router.Map("POST", "/services/create", CreateAsync);
        router.Map("GET", "/services/{id}", InspectAsync);
        router.Map("DELETE", "/services/{id}", RemoveAsync);
        router.Map("POST", "/services/{id}/update", UpdateAsync);
    }

    internal static IReadOnlyList<Service> Filter(ClusterState state, ApiFilters filters)
    {
        filters.Check("mode", "replicated", "global", "replicated-job", "global-job");
        filters.Check("runtime", "container", "plugin");
        return [.. ClusterLookup.VisibleServices(state).Where(s =>
            filters.Any("id", id => s.Id.Value.StartsWith(id, StringComparison.Ordinal))
            && filters.Any("name", name => s.Spec.Name.StartsWith(name, StringComparison.Ordinal))
            && filters.Labels("label", s.Spec.Labels)
            && filters.Any("mode", mode => mode == ModeName(s.Spec.Mode))
            && filters.Any("runtime", runtime => runtime == "container"))];
    }

    internal static string ModeName(ServiceMode mode) => mode switch
    {
        { Global: not null } => "global",
        { ReplicatedJob: not null } => "replicated-job",
        { GlobalJob: not null } => "global-job",
        _ => "replicated",
    };

    /// <summary>The counts that <c>GET /services?status=true</c> adds.</summary>
    internal static ServiceStatus Status(ClusterState state, Service service, IEnumerable<ServiceTask> tasks)
    {
        ulong running = 0, wanted = 0, completed = 0;
        tasks = [.. tasks.Where(t => t.JobIteration == service.JobStatus?.JobIteration)];
        foreach (var task in tasks)
        {
            if (task.DesiredState <= TaskState.Running && !IsLost(state, task))
                wanted++;
            if (task.Status.State == TaskState.Running && !IsLost(state, task))
                running++;
            if (task.Status.State == TaskState.Complete)
                completed++;
        }

        var mode = service.Spec.Mode;
        var done = mode.IsJob ? 0 : (ulong)tasks.GroupBy(t => (t.Slot, Node: mode.IsGlobal ? t.NodeId : default)).Count(IsDone);
        var replicas = mode.Replicated?.Replicas ?? 1;
        return new ServiceStatus
        {
            RunningTasks = running,
            DesiredTasks = mode switch
            {
                { Global: not null } => wanted,
                { GlobalJob: not null } => (ulong)tasks.Select(t => t.NodeId).Distinct().Count(),
                { ReplicatedJob: { } job } => job.MaxConcurrent ?? 1,
                _ => replicas - Math.Min(done, replicas),
            },
            CompletedTasks = mode.IsJob ? completed : done,
        };
    }

    /// <summary>The slot's last task did its work and is not restarted, so no task is wanted there.</summary>
    private static bool IsDone(IEnumerable<ServiceTask> slot) =>
        slot.All(t => t.DesiredState > TaskState.Running) && RestartRule.IsDone(slot.OrderBy(t => t.CreatedAt).ThenBy(t => t.Id).Last());

    /// <summary>Tasks on a node that is down do not count as running, although they may still run.</summary>
    private static bool IsLost(ClusterState state, ServiceTask task) =>
        state.Nodes.TryGetValue(task.NodeId, out var node) && node.Status.State == NodeState.Down;

    private Task ListAsync(ApiRequest request)
    {
        var state = access.State;
        var found = Filter(state, request.Filters(KnownFilters));
        if (request.Flag("status"))
        {
            var tasks = state.Tasks.Scan().ToLookup(t => t.ServiceId);
            found = [.. found.Select(s => s with { ServiceStatus = Status(state, s, tasks[s.Id]) })];
        }

        return request.ReplyAsync(found);
    }

    private Task InspectAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.State, request.Argument("id"));
        return request.ReplyAsync(request.Flag("insertDefaults") ? service with { Spec = ServiceDefaults.Fill(service.Spec) } : service);
    }

    private async Task CreateAsync(ApiRequest request)
    {
        _ = access.Manager; // a missing manager is reported before any problem of the body
        var spec = await request.BodyAsync<ServiceSpec>();
        if (spec.Name.Length == 0)
            spec = spec with { Name = FreeName(access.State) };
        var id = new ServiceId(ClusterAccess.NewId());
        await access.ProposeAsync(new CreateService(id, spec) { At = access.Now, Registry = Credentials(request, spec) }, request);
        await request.ReplyAsync(new ServiceCreateReply { Id = id, Warnings = Warnings(spec) }, 201);
    }

    /// <summary>For a service that was given no name, as Docker does it.</summary>
    private static string FreeName(ClusterState state)
    {
        var taken = state.Services.Values.Select(s => s.Spec.Name).ToHashSet(StringComparer.Ordinal);
        return NamePlan.Generate(() => RandomNumberGenerator.GetInt32(int.MaxValue), name => !taken.Contains(name));
    }

    private async Task UpdateAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.State, request.Argument("id"));
        var version = request.Number("version");
        var rollback = request.Query("rollback") switch
        {
            null or "" or "none" => false,
            "previous" => true,
            var other => throw new ApiException(400, $"query parameter 'rollback' must be 'previous', not '{other}'"),
        };
        var isFromPrevious = request.Query("registryAuthFrom") switch
        {
            null or "" or "spec" => false,
            "previous-spec" => true,
            var other => throw new ApiException(
                400, $"query parameter 'registryAuthFrom' must be 'spec' or 'previous-spec', not '{other}'"),
        };
        var spec = await request.BodyAsync<ServiceSpec>();
        var login = access.State.RegistryLogins.GetValueOrDefault(service.Id);
        var credentials = Credentials(request, spec) ?? (isFromPrevious ? login?.PreviousFor(spec.TaskTemplate)?.Credentials : null);
        if (!rollback && spec.TaskTemplate.ForceUpdate != service.Spec.TaskTemplate.ForceUpdate)
            spec = await PinAsync(
                spec, credentials ?? login?.For(service, spec.TaskTemplate)?.Credentials ?? RegistryAuth.Anonymous, request.Stop);
        await access.ProposeAsync(
            new UpdateService(service.Id, version, spec, rollback) { At = access.Now, Registry = credentials }, request);
        await request.ReplyAsync(new ServiceUpdateReply { Warnings = rollback ? [] : Warnings(spec) });
    }

    /// <summary>
    /// A forced update replaces every task, so that all run the same image. Without a digest, each node would run what the tag means there.
    /// If the digest is not known, the tag stays.
    /// </summary>
    private async Task<ServiceSpec> PinAsync(ServiceSpec spec, RegistryAuth credentials, CancellationToken stop) =>
        spec.TaskTemplate.ContainerSpec is { } container && ImageReference.TryParse(container.Image, out var name, out _)
            && name!.Digest is null
        && await pin(container.Image, credentials, stop) is { } pinned
            ? spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container with { Image = pinned } } }
            : spec;

    /// <summary>Names the placement preferences that the cluster accepts and ignores.</summary>
    private static IReadOnlyList<string> Warnings(ServiceSpec spec) =>
        [.. (spec.TaskTemplate.Placement?.Preferences ?? []).Select(p => p.Spread?.Warning()).OfType<string>()];

    /// <summary>The request's credentials, bound to the image's registry; null if it has none: the service then keeps its own.</summary>
    private static RegistryAuth? Credentials(ApiRequest request, ServiceSpec spec) =>
        request.RegistryCredentials() is { IsEmpty: false } given ? given.BoundTo(RegistryLogin.ImageOf(spec.TaskTemplate)) : null;

    private async Task RemoveAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.State, request.Argument("id"));
        await access.ProposeAsync(new RemoveService(service.Id) { At = access.Now }, request);
        await request.ReplyAsync(200);
    }
}
