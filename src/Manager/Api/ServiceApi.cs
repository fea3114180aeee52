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
        router.Map("POST", "/orch/services/{id}/pause", request => ControlAsync(request, UpdateAction.Pause));
        router.Map("POST", "/orch/services/{id}/resume", request => ControlAsync(request, UpdateAction.Resume));
        router.Map("POST", "/orch/services/{id}/promote", request => ControlAsync(request, UpdateAction.Promote));
    }

    /// <exception cref="ApiException">A filter has an unknown value.</exception>
    internal static IEnumerable<Service> Filter(ClusterState state, ApiFilters filters)
    {
        filters.Check("mode", "replicated", "global", "replicated-job", "global-job");
        filters.Check("runtime", "container", "plugin");
        var candidates = filters.Has("id") ? filters["id"].SelectMany(id => ClusterLookup.ServicesWithIdPrefix(state, id))
            : filters.Has("name") ? filters["name"].SelectMany(state.ServiceIndex.WithNamePrefix)
            : null;
        return (candidates?.DistinctBy(s => s.Id).OrderBy(s => s.Id) ?? state.Services.Values).Where(s => Matches(s, filters));
    }

    internal static bool Matches(Service service, ApiFilters filters) => !service.PendingDelete
        && filters.Any("id", id => service.Id.Value.StartsWith(id, StringComparison.Ordinal))
        && filters.Any("name", name => service.Spec.Name.StartsWith(name, StringComparison.Ordinal))
        && filters.Labels("label", service.Spec.Labels)
        && filters.Any("mode", mode => mode == ModeName(service.Spec.Mode))
        && filters.Any("runtime", runtime => runtime == "container");

    internal static string ModeName(ServiceMode mode) => mode switch
    {
        { Global: not null } => "global",
        { ReplicatedJob: not null } => "replicated-job",
        { GlobalJob: not null } => "global-job",
        _ => "replicated",
    };

    private Task ListAsync(ApiRequest request)
    {
        var state = access.State;
        var found = Filter(state, request.Filters(KnownFilters));
        var statuses = request.Flag("status") ? new ServiceStatuses(state) : null;
        return request.ReplyListAsync(statuses is null ? found : found.Select(s => s with { ServiceStatus = statuses.For(s) }));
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
    private static string FreeName(ClusterState state) =>
        NamePlan.Generate(() => RandomNumberGenerator.GetInt32(int.MaxValue), name => state.ServiceIndex.Named(name) is null);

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

    private async Task ControlAsync(ApiRequest request, UpdateAction action)
    {
        var service = ClusterLookup.Service(access.State, request.Argument("id"));
        await access.ProposeAsync(new ControlUpdate(service.Id, action) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.State, request.Argument("id"));
        await access.ProposeAsync(new RemoveService(service.Id) { At = access.Now }, request);
        await request.ReplyAsync(200);
    }
}
